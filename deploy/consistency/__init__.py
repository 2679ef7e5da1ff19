"""Compares the databases of the services, to find events that one of them has lost or missed."""

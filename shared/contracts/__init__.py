"""Pydantic models of the events that the services exchange. This package does no I/O."""

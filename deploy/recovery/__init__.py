"""Repairs the databases of the services after one has gone back in time: ``gongyue recover``."""

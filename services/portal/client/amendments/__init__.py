"""The calls to the amendments service."""

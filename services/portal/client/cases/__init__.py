"""The calls to the cases service."""

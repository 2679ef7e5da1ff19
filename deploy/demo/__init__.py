"""Scenarios for ``gongyue demo`` and for the example association. They use only the HTTP API."""

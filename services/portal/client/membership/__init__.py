"""The calls to the membership service."""

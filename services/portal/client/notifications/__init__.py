"""The calls to the notifications service."""

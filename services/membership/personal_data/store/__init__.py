"""Queries that find and erase personal data, and that store deletion requests and the deletion list."""

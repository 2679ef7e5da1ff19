"""Helpers for tests of the cases service."""

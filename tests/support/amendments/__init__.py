"""Helpers for tests of the amendments service, and sample conventions."""

"""Helpers for tests of the register and of personal data."""

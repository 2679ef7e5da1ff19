"""Whole installations and releases, run as processes."""

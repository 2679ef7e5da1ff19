"""Helpers for tests of events: relays, consumers and their processes."""

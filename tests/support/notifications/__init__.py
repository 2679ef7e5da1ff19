"""Helpers for tests of the notifications service, and its counterparts, such as mail servers and webhook receivers."""

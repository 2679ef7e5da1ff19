"""Requests that wait for a second officer's approval."""

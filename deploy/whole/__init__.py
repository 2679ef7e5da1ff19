"""Runs all services in a single process, for small servers, trials and tests."""

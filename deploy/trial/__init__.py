"""Runs the suite for trials and tests, with embedded PostgreSQL, a test issuer and a test clock."""

"""Runs all services for trials and tests, with an embedded PostgreSQL, a development token issuer and a test clock."""

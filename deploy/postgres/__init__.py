"""The embedded PostgreSQL server of trials and tests."""

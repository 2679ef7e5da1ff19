"""The embedded PostgreSQL server used by trial installations and tests."""

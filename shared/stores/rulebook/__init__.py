"""A service's local copy of the rulebook and of the non-working days."""

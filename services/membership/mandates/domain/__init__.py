"""Rules for mandates and one-time codes."""

"""Blocked texts and files, petitions entered in error and stopped webhooks, which a restore must not bring back."""

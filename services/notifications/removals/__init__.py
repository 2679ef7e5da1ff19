"""Blocked texts and files, and stopped webhooks, which a restore must not bring back."""

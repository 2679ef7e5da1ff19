"""Backup and restore, and the list of personal data deletions that is stored next to the backups."""

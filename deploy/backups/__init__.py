"""Backup and restore, and the list of deleted personal data that is kept beside the backups."""

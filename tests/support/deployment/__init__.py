"""Whole installations and releases, with their commands, backups and gateways."""

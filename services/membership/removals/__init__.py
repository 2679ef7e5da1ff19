"""Ended or reduced access, rejected names and deleted documents, which a restore must not bring back."""

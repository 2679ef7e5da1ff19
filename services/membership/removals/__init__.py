"""Ended mandates, removed officers, void codes and rejected names, which a restore must not bring back."""

"""Blocked results and erased documents, which a restore must not bring back."""

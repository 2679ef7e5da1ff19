"""Blocked results, erased documents, recusals and challenges to mediators, which a restore must not undo."""

"""Checks that many tests share: responses, statements and costs."""

"""The association's officers, their roles and their disclaimers."""

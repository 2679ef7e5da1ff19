"""The background tasks for all kinds of matter."""

"""Domain logic of the public log, without database or network access."""

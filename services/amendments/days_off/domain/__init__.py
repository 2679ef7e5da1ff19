"""Domain logic for the holiday calendar, and the parser of holiday notices."""

"""Effects of a membership termination, or its reversal, on the unit's matters."""

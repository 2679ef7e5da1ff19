"""What the end of a membership, or its reversal, means for the unit's matters."""

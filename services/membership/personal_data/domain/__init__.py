"""Rules for finding and deleting personal data (PIPL, Art. 45 and 47)."""

"""Rules for the published results of violation cases (Art. 22)."""

"""Rules for bulletins, the periodic lists of register changes."""

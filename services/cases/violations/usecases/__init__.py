"""Use cases for violation cases, from opening to reconsideration (Art. 22, 23)."""

"""The single checks that ``gongyue check`` runs. Each returns a sentence, or raises."""

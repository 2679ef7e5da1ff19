"""``gongyue check``. Each single check returns a sentence, or raises."""

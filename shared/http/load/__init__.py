"""Protection from load: rate limits, shared transactions for concurrent writes, and cached exports."""

"""The whole suite as one process: for a small server, and for trials and tests."""

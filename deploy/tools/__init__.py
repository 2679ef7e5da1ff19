"""Client-side commands: forward webhooks to a local program, and verify a proof of the public log."""

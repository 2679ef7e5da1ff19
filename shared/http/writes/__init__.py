"""What surrounds a write request: idempotency keys and two-person approval."""

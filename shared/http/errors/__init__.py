"""Error responses (RFC 9457), with the validation errors of each field."""

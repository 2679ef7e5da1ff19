"""Parsing of secret keys in settings. A setting can hold several keys, so that keys can be rotated."""

import base64
from contextlib import suppress

KEY_BYTES = 32


def parse_keys(text: str) -> list[bytes]:
    """Parse a comma-separated list of 32-byte keys in base64 or hexadecimal. Raise ``ValueError`` if it is invalid."""
    if not text:
        return []
    with suppress(ValueError):  # the original message could reveal a key
        keys = [_decode_key(key) for key in "".join(text.split()).split(",")]
        if all(len(key) == KEY_BYTES for key in keys):
            return keys
    raise ValueError("must be keys of 32 bytes in base64 or hexadecimal, separated by commas")


def _decode_key(key: str) -> bytes:
    is_hexadecimal = len(key) == 2 * KEY_BYTES  # a base64 key has 44 characters
    return bytes.fromhex(key) if is_hexadecimal else base64.b64decode(key, validate=True)

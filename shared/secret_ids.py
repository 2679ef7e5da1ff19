"""Identifiers that act as access tokens. They have the format of ``shared.kernel.ids``."""

import secrets

from shared.kernel.ids import new_id

_AFTER_TIME_AND_VERSION = 19
_VARIANT = 0b10 << 62


def new_secret_id(prefix: str) -> str:
    """Generate an id whose 74 random bits are independent of all other ids.

    ``new_id`` is not suitable, because its ids of the same millisecond share a counter and differ in only 32 random
    bits. Secret ids sort by their millisecond, and in random order within it.
    """
    start = new_id(prefix)[:-_AFTER_TIME_AND_VERSION]
    return f"{start}{secrets.randbits(12):03x}{_VARIANT | secrets.randbits(62):016x}"

"""Hash chains over canonical JSON. Changing any earlier entry changes the head (the latest hash) of the chain."""

import hashlib
import json
from collections.abc import Iterable, Mapping

EMPTY_HEAD = "0" * 64


def canonical(value: Mapping[str, object]) -> bytes:
    """Serialize ``value`` to canonical JSON: UTF-8, with sorted keys and no whitespace.

    ``value`` must not contain floating-point numbers.
    """
    return json.dumps(
        value, ensure_ascii=False, sort_keys=True, separators=(",", ":"), allow_nan=False
    ).encode()


def link(head: str, change: Mapping[str, object]) -> bytes:
    """Return the bytes to hash for the next chain head: the 32 bytes of ``head``, then ``change`` as canonical JSON."""
    return bytes.fromhex(head) + canonical(change)


def next_head(head: str, change: Mapping[str, object]) -> str:
    """Return the new head of a hash chain (a SHA-256 in hex) after appending ``change``."""
    return hashlib.sha256(link(head, change)).hexdigest()


def roll_digest(member_ids: Iterable[str]) -> str:
    """Return the checksum of a voter roll: the SHA-256 (hex) of the sorted member ids, each followed by a line feed."""
    lines = "".join(f"{member_id}\n" for member_id in sorted(member_ids))
    return hashlib.sha256(lines.encode()).hexdigest()

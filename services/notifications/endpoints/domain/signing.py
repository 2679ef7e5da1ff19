"""Webhook signing according to the Standard Webhooks specification (symmetric ``v1`` signatures)."""

import base64
import hashlib
import hmac
from collections.abc import Iterable

SECRET_PREFIX = "whsec_"  # noqa: S105 - a prefix, not a secret
SECRET_BYTES = 32


def format_secret(key: bytes) -> str:
    """Format a signing key as the ``whsec_`` string that is shown to the endpoint's owner."""
    return SECRET_PREFIX + base64.b64encode(key).decode()


def webhook_id(message_id: str, member_id: str) -> str:
    """Return the ``webhook-id`` of a message, which receivers use to detect duplicates.

    The id is the same for all of a member's endpoints and for all attempts.
    """
    digest = hashlib.sha256(f"{message_id} {member_id}".encode()).hexdigest()
    return f"msg_{digest[:32]}"


def signed_headers(
    message_id: str, timestamp: int, body: bytes, keys: Iterable[bytes]
) -> list[tuple[str, str]]:
    """Return the ``webhook-id``, ``webhook-timestamp`` and ``webhook-signature`` headers, with one signature per key.

    ``timestamp`` is Unix time in seconds.
    """
    signed = b"%s.%d.%s" % (message_id.encode(), timestamp, body)
    signatures = (
        "v1," + base64.b64encode(hmac.digest(key, signed, hashlib.sha256)).decode() for key in keys
    )
    return [
        ("webhook-id", message_id),
        ("webhook-timestamp", str(timestamp)),
        ("webhook-signature", " ".join(signatures)),
    ]

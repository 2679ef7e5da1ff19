"""The headers of a webhook according to the Standard Webhooks specification (symmetric signatures, ``v1``)."""

import base64
import hashlib
import hmac
from collections.abc import Iterable

SECRET_PREFIX = "whsec_"  # noqa: S105 - a prefix, not a secret
SECRET_BYTES = 32


def shown_secret(key: bytes) -> str:
    """The secret in the format that the endpoint's owner gets."""
    return SECRET_PREFIX + base64.b64encode(key).decode()


def webhook_id(message_id: str, member_id: str) -> str:
    """The id by which a receiver recognises duplicates. It is the same for all endpoints of a member and all attempts."""
    digest = hashlib.sha256(f"{message_id} {member_id}".encode()).hexdigest()
    return f"msg_{digest[:32]}"


def signed_headers(
    message_id: str, timestamp: int, body: bytes, keys: Iterable[bytes]
) -> list[tuple[str, str]]:
    """``webhook-id``, ``webhook-timestamp`` (Unix time in seconds) and ``webhook-signature``, with a signature per key."""
    signed = b"%s.%d.%s" % (message_id.encode(), timestamp, body)
    signatures = (
        "v1," + base64.b64encode(hmac.digest(key, signed, hashlib.sha256)).decode() for key in keys
    )
    return [
        ("webhook-id", message_id),
        ("webhook-timestamp", str(timestamp)),
        ("webhook-signature", " ".join(signatures)),
    ]

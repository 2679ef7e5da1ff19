"""Idempotency keys: a POST that is repeated with the same key takes effect only once.

The key is inserted at the start of the request's transaction, so a second request with the same key waits for the
first. The response is stored in the same transaction. A rejected request is rolled back together with its key, so it
can be retried.

A response that contains a secret is not stored. Its route is called again, with a reference to the first result.
"""

import hashlib
import json
import re
from typing import Any

from fastapi import Request, Response
from sqlalchemy.exc import DBAPIError

from shared.db.errors import LOCK_NOT_AVAILABLE, sqlstate_of
from shared.db.event_tables import idempotency_keys
from shared.db.transaction import Transaction
from shared.http.errors.problems import KeyMalformed, KeyUsedDifferently, StillRunning
from shared.http.state import ClaimedKey, state_of
from shared.kernel.headers import cache_directives

HEADER = "Idempotency-Key"
REPLAYED = "Idempotency-Replayed"
REPEATED = "Idempotency-Repeated"
"""Marks a response with a secret if its key has been used before. Unlike a replay, it can differ from the first."""
WAIT_MILLISECONDS = 2000
STORED_HEADERS = ("content-type", "content-language", "etag", "location", "cache-control")

_WELL_FORMED = re.compile(r"^[\x21-\x7e]{1,255}$")


class IdempotentReplay(Exception):
    """Raised when an idempotency key already has a stored ``response``, which is then resent without running the
    handler.
    """

    def __init__(self, response: Response) -> None:
        super().__init__()
        self.response = response


def claimed_key(request: Request) -> ClaimedKey | None:
    """Return the key that ``claim_key`` has inserted for this request, if any."""
    return state_of(request).claimed_key


async def claim_key(request: Request) -> None:
    """Insert the request's idempotency key, if it has one. This is a dependency of every POST route.

    It follows the access rule, which has begun the transaction and identified the caller.

    Raises IdempotentReplay, KeyMalformed, KeyUsedDifferently, or StillRunning if the first request with the key has not
    finished.
    """
    # An ``unrecorded`` request must leave no trace, so its key is ignored.
    if HEADER not in request.headers or request.scope["gongyue.record"].unrecorded:
        return

    key = request.headers[HEADER]
    tx = state_of(request).transaction
    actor = state_of(request).actor
    if not _WELL_FORMED.match(key):
        raise KeyMalformed

    path = request.url.path
    query = request.url.query
    subject = str(actor.subject or "public")
    key_row = {
        # The member id comes first, because a subject can contain anything, including a member id.
        "principal": f"{actor.member_id or '-'} {subject}",
        "operation": f"POST {path}?{query}"[:200],
        "key": key,
        "fingerprint": hashlib.sha256(
            b"\0".join([path.encode(), query.encode(), await _fingerprinted_content(request)])
        ).hexdigest(),
    }

    try:
        # Insert the key, or return the existing row. The status is 0 unless a response is stored.
        claimed = await tx.one(
            """
            INSERT INTO idempotency_keys (principal, operation, key, fingerprint, status, headers, body)
            SELECT :principal, :operation, :key, :fingerprint, 0, '{}', ''
            FROM set_config('lock_timeout', :wait, true)
            ON CONFLICT (principal, operation, key) DO UPDATE SET status = idempotency_keys.status
            RETURNING fingerprint, status, headers, body, set_config('lock_timeout', NULL, true)
            """,
            **key_row,
            wait=str(WAIT_MILLISECONDS),
        )
    except DBAPIError as error:
        if sqlstate_of(error) == LOCK_NOT_AVAILABLE:
            raise StillRunning from None
        raise

    if claimed.fingerprint != key_row["fingerprint"]:
        raise KeyUsedDifferently(first_url=_first_url(claimed) if actor.subject else None)
    if claimed.status:
        headers = {**claimed.headers, REPLAYED: "true"}
        raise IdempotentReplay(Response(claimed.body, status_code=claimed.status, headers=headers))

    # For a `no-store` response, only a reference to what it created is stored, so a retry runs the route again.
    reference = claimed.headers.get("reference")
    state_of(request).claimed_key = ClaimedKey(
        key_row, reference, is_repeated=reference is not None
    )


def _first_url(stored: Any) -> str | None:
    """Return the URL of the resource in a stored response, if it has one."""
    body = json.loads(stored.body) if stored.body.startswith(b"{") else {}
    url: str | None = stored.headers.get("location") or body.get("url")
    return url


async def _fingerprinted_content(request: Request) -> bytes:
    """Return the bytes to fingerprint: the request body, or the checksum of a spooled upload."""
    upload = state_of(request).upload
    if upload is None:
        return await request.body()
    return str(upload.sha256).encode() if upload.size else b""


async def store_response(tx: Transaction, request: Request, response: Response) -> None:
    """Store the response under the request's idempotency key, if it has one.

    A ``Cache-Control: no-store`` response may hold a secret, so only a reference to what it created is stored.
    """
    key = claimed_key(request)
    if key is None:
        return

    if "no-store" in cache_directives(response.headers.get("cache-control")):
        if key.is_repeated:
            response.headers[REPEATED] = "true"
        stored = _reference_only_row(key)
    else:
        stored = {
            "status": response.status_code,
            "headers": {
                name: value for name, value in response.headers.items() if name in STORED_HEADERS
            },
            "body": bytes(response.body),
        }

    await tx.save(idempotency_keys, {**key.row, **stored})


def _reference_only_row(key: ClaimedKey) -> dict[str, Any]:
    """Return the values that ``idempotency_keys`` stores in place of a response with a secret.

    The status stays 0, so that a retry runs the request again instead of replaying an empty response.
    """
    return {"status": 0, "headers": {"reference": key.reference}, "body": b""}

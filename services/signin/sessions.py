"""Sign-in sessions, and the refresh tokens that clients on other origins use to renew access tokens.

A session is a signed cookie. All other state is in memory: after a restart, a client redirects the user to the
provider, where the user is still signed in.
"""

import secrets
import time
from hashlib import sha256
from typing import NamedTuple

import jwt

from services.signin.signer import Signer

SESSION_SECONDS = 12 * 3600
MAX_REFRESH_TOKENS = 20
"""Maximum number of refresh tokens per session, one for each browser window.

Beyond this limit, the least recently used token is revoked.
"""


class Renewal(NamedTuple):
    """The grant behind a refresh token: ``client`` may obtain tokens for as long as ``session`` is valid."""

    session: str
    client: str


class Sessions:
    """Validates and revokes the sessions signed by ``signer``, and manages their refresh tokens."""

    def __init__(self, signer: Signer) -> None:
        self._signer = signer
        self._ended: dict[str, int] = {}
        self._renewals: dict[str, dict[str, tuple[str, Renewal]]] = {}
        self._ends: dict[str, int] = {}

    def name_in(self, session: str, late_seconds: int = 0) -> str:
        """Return the user name in a session token, or an empty string if the session is invalid, expired or revoked.

        A session that expired up to ``late_seconds`` ago is still accepted.
        """
        name = self._signer.verify_proof(session, late_seconds)
        return name if name and _id_of(session) not in self._ended else ""

    def revoke(self, session: str) -> None:
        """Revoke a session and its refresh tokens, including any copies of the cookie."""
        # Ignore client secrets, which are signed the same way and would stay in memory forever.
        if self.name_in(session) and session_expiry(session) <= time.time() + SESSION_SECONDS:
            self._ended = _unexpired(self._ended) | {_id_of(session): session_expiry(session)}

    def refresh_token(self, renewal: Renewal, after: str = "") -> str:
        """Issue a refresh token. ``after`` is the token that it replaces in a rotation."""
        id = _id_of(renewal.session)
        if id not in self._ends:
            self._ends = _unexpired(self._ends) | {id: session_expiry(renewal.session)}
            self._renewals = {one: self._renewals.get(one, {}) for one in self._ends}
        windows = self._renewals[id]
        window = after.split(".")[1] if after else secrets.token_urlsafe(16)
        token = f"{id}.{window}.{secrets.token_urlsafe(24)}"
        windows[window] = (token, renewal)
        if len(windows) > MAX_REFRESH_TOKENS:
            del windows[next(iter(windows))]
        return token

    def redeem(self, token: str) -> Renewal | None:
        """Consume a refresh token and return its grant, or None if the token is invalid.

        A token that is used twice must have been copied, so its successor is revoked too (RFC 9700, section 4.14.2).
        """
        id, _, rest = token.partition(".")
        newest, renewal = self._renewals.get(id, {}).pop(rest.partition(".")[0], ("", None))
        return renewal if secrets.compare_digest(token.encode(), newest.encode()) else None


def session_expiry(session: str) -> int:
    """Return a session's expiry as Unix time. The caller must have verified the session's signature."""
    return int(jwt.decode(session, options={"verify_signature": False})["exp"])


def _id_of(session: str) -> str:
    """Return a session's id: a hash of the JWT without its signature, because a signature has several valid
    encodings.
    """
    return sha256(session.rpartition(".")[0].encode()).hexdigest()[:32]


def _unexpired(ends: dict[str, int]) -> dict[str, int]:
    now = time.time()
    return {id: end for id, end in ends.items() if end > now}

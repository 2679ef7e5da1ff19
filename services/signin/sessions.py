"""Sign-in sessions, remembered devices, and the refresh tokens with which clients on other origins renew access tokens.

Sessions and devices are signed cookies, so those that have been ended are listed in a file. Refresh tokens are in
memory: after a restart, a client redirects the user to the provider, where the user is still signed in.
"""

import secrets
import time
from hashlib import sha256
from typing import NamedTuple

import jwt

from services.signin.signer import DEVICE_PROOF, PROOF, Signer
from services.signin.state_files import StateFile

REVOKED_FILE = "ended-sessions.json"
SESSION_SECONDS = 12 * 3600
DEVICE_SECONDS = 30 * 24 * 3600
MAX_REFRESH_TOKENS = 20
"""Maximum number of refresh tokens per session, one for each browser window.

Beyond this limit, the least recently used token is revoked.
"""


class RefreshGrant(NamedTuple):
    """The grant behind a refresh token: ``client`` may obtain tokens for as long as ``session`` is valid."""

    session: str
    client: str


class Sessions:
    """Validates and revokes the sessions signed by ``signer``, and manages their refresh tokens."""

    def __init__(self, signer: Signer) -> None:
        self._signer = signer
        self._revoked_file = StateFile(signer.folder, REVOKED_FILE)
        self._revoked_until: dict[str, int] = self._revoked_file.load()
        # By session id and browser window: the newest refresh token and its grant.
        self._renewals: dict[str, dict[str, tuple[str, RefreshGrant]]] = {}
        self._renewable_until: dict[str, int] = {}

    def name_in(self, session: str, type: str = PROOF) -> str:
        """Return the user name in a session token, or an empty string if the session is invalid, expired or revoked."""
        name = self._signer.verify_proof(session, type)
        return name if name and _id_of(session) not in self._revoked_until else ""

    def revoke(self, session: str) -> None:
        """Revoke a session and its refresh tokens, including any copies of the cookie."""
        # Ignore client secrets, which are signed the same way and would stay in memory forever.
        if self.name_in(session) and session_expiry(session) <= time.time() + SESSION_SECONDS:
            self._add_revoked(session)

    def owner_of(self, device: str) -> str:
        """Return the user name in a remembered device's cookie, or an empty string if it is not valid any more."""
        return self.name_in(device, DEVICE_PROOF)

    def forget(self, device: str) -> None:
        """Revoke a remembered device's cookie, including any copies."""
        if self.owner_of(device):
            self._add_revoked(device)

    def _add_revoked(self, proof: str) -> None:
        revoked = {_id_of(proof): session_expiry(proof)}
        self._revoked_until = _unexpired(self._revoked_until) | revoked
        self._revoked_file.save(self._revoked_until)

    def refresh_token(self, renewal: RefreshGrant, after: str = "") -> str:
        """Issue a refresh token of the form ``session_id.window.secret``.

        ``window`` is a random id for one browser window, of which only the newest token is valid. ``after`` is the
        token that the new one replaces in a rotation.
        """
        session_id = _id_of(renewal.session)
        # When a session gets its first token, drop the tokens of expired sessions.
        if session_id not in self._renewable_until:
            self._renewable_until = _unexpired(self._renewable_until) | {
                session_id: session_expiry(renewal.session)
            }
            self._renewals = {
                live_id: self._renewals.get(live_id, {}) for live_id in self._renewable_until
            }

        windows = self._renewals[session_id]
        window = after.split(".")[1] if after else secrets.token_urlsafe(16)
        token = f"{session_id}.{window}.{secrets.token_urlsafe(24)}"
        windows[window] = (token, renewal)

        if len(windows) > MAX_REFRESH_TOKENS:
            least_recently_used = next(iter(windows))
            del windows[least_recently_used]
        return token

    def redeem(self, token: str) -> RefreshGrant | None:
        """Consume a refresh token and return its grant, or None if the token is invalid.

        A token that is used twice must have been copied, so its successor is revoked too (RFC 9700, section 4.14.2).
        """
        session_id, _, rest = token.partition(".")
        window, _, _ = rest.partition(".")
        windows = self._renewals.get(session_id, {})
        newest_token, renewal = windows.pop(window, ("", None))
        return renewal if secrets.compare_digest(token.encode(), newest_token.encode()) else None


def session_expiry(session: str) -> int:
    """Return a session's expiry as Unix time. The caller must have verified the session's signature."""
    return int(jwt.decode(session, options={"verify_signature": False})["exp"])


def _id_of(session: str) -> str:
    """Return a session's id: a hash of the JWT without its signature, because a signature has several valid
    encodings.
    """
    unsigned, _, _ = session.rpartition(".")
    return sha256(unsigned.encode()).hexdigest()[:32]


def _unexpired(expiry_by_id: dict[str, int]) -> dict[str, int]:
    now = time.time()
    return {id: expiry for id, expiry in expiry_by_id.items() if expiry > now}

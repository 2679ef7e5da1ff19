"""The sign-in attempts that a browser has under way. Each is in a cookie, until the provider sends the visitor back.

Several tabs can sign in at once. Any site can send a visitor to ``/sign-in``, and a request's headers are limited, so
there are only four cookies, and they are small.
"""

import base64
import secrets
import time
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum

ATTEMPT_COOKIES = tuple(f"gongyue_sign_in{number}" for number in range(1, 5))

ATTEMPT_SECONDS = 2 * 3_600
"""How long an attempt is kept. It covers several expired codes, and the setup of an authenticator app."""

MAX_BYTES_IN_COOKIE = 500
MAX_BYTES_IN_STATE = 1_500
"""The limits of a wanted page's address. By default, an nginx proxy takes 4 KiB of a response's headers."""


class Purpose(Enum):
    """Why the provider is asked. The value is the start of the ``state`` parameter."""

    RENEWAL = "silent-"
    """A new token for the same person, who has not asked for it. The provider must show no page."""

    RECOVERY = "again-"
    """Replaces an interactive attempt that was lost. The provider must show no page."""

    INTERACTIVE = ""
    """The visitor wants to sign in."""

    @classmethod
    def of(cls, state_id: str) -> Purpose:
        return next(purpose for purpose in cls if state_id.startswith(purpose.value))


@dataclass(frozen=True)
class State:
    """The ``state`` parameter, which the provider returns unchanged. Anybody can forge one.

    ``to`` is the wanted page, or empty. It survives a bookmark or a change of browser, but the provider can read it.
    """

    nonce: str
    purpose: Purpose = Purpose.INTERACTIVE
    to: str = ""

    @classmethod
    def parse(cls, text: str) -> State:
        id, _, to = text.partition(".")
        purpose = Purpose.of(id)
        return cls(id.removeprefix(purpose.value), purpose, decode_address(to))

    @property
    def id(self) -> str:
        """The part that must match an attempt."""
        return self.purpose.value + self.nonce

    def __str__(self) -> str:
        return f"{self.id}.{encode_address(self.to, MAX_BYTES_IN_STATE)}" if self.to else self.id


@dataclass(frozen=True)
class Attempt:
    """An authorization request that awaits its response. ``started_at`` is in nanoseconds."""

    state_id: str
    verifier: str
    to: str
    started_at: int

    @classmethod
    def start(cls, state: State, to: str) -> Attempt:
        return cls(state.id, secrets.token_urlsafe(48), to, time.time_ns())

    @property
    def is_renewal(self) -> bool:
        return Purpose.of(self.state_id) is Purpose.RENEWAL

    def __str__(self) -> str:
        to = encode_address(self.to)
        return f"{self.state_id}.{self.verifier}.{to}.{self.started_at}"


def attempts_in(cookies: Mapping[str, str]) -> dict[str, Attempt]:
    """Return a request's attempts by the name of their cookie. Damaged ones are left out."""
    attempts = {}
    for name in ATTEMPT_COOKIES:
        try:
            state_id, verifier, to, started_at = cookies.get(name, "").split(".")
            attempts[name] = Attempt(state_id, verifier, decode_address(to), int(started_at))
        except ValueError:
            continue
    return attempts


def find_attempt(cookies: Mapping[str, str], state: State) -> tuple[str, Attempt] | None:
    """Return the attempt that a state belongs to, with the name of its cookie."""
    for name, attempt in attempts_in(cookies).items():
        if state.nonce and secrets.compare_digest(attempt.state_id.encode(), state.id.encode()):
            return name, attempt
    return None


def cookie_for(cookies: Mapping[str, str], state: State) -> str | None:
    """Return the name of the cookie for a new attempt: a free one, else that of the oldest renewal or attempt.

    A renewal never displaces an interactive attempt, and gets None instead.
    """
    attempts = attempts_in(cookies)
    if free := [name for name in ATTEMPT_COOKIES if name not in attempts]:
        return secrets.choice(free)  # tabs that start together see the same free cookies

    name = min(
        attempts, key=lambda name: (not attempts[name].is_renewal, attempts[name].started_at)
    )
    return name if attempts[name].is_renewal or state.purpose is not Purpose.RENEWAL else None


def encode_address(address: str, max_bytes: int = MAX_BYTES_IN_COOKIE) -> str:
    """Encode an address. If it is too long, its query is left out, or else it is replaced by the home page."""
    choices = (address.encode(), address.partition("?")[0].encode())
    fitting = next((choice for choice in choices if len(choice) <= max_bytes), b"/")
    return base64.urlsafe_b64encode(fitting).decode().rstrip("=")


def decode_address(text: str) -> str:
    """Reverse ``encode_address``. Return an empty string if the text is damaged."""
    try:
        return base64.b64decode(text, altchars=b"-_", padded=False, ignorechars=b"=").decode()
    except ValueError:
        return ""

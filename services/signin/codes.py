"""One-time codes that prove an e-mail address.

They are in the memory of one process: after a restart, people ask for new ones.
"""

import secrets
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import takewhile

from shared.http.throttling import Limits
from shared.kernel.errors import TooOften
from shared.kernel.text import normal_form

DIGITS = 8
"""With the limits below, somebody who guesses all year finds a code with a chance of 1 in 95."""

LIFE_SECONDS = 10 * 60
TRIES = 5
HOUR = 3600
MAILS_TO_ONE_ADDRESS = 24
MAILS_FROM_ONE_PLACE = 12
"""How many of those somebody can ask for at one place. So a stranger cannot use up what another person needs to sign in."""

MAILS = 600
"""E-mails in an hour whose code nobody types. Without a limit, strangers could use the association's name to send e-mail to others."""

ANYBODY = ""
"""The name under which the e-mail to all addresses is counted."""


class TooManyCodes(Exception):
    """The limit of e-mails to an address is reached."""


class WrongCode(Exception):
    """The code is wrong, and can be typed again."""


class CodeOver(Exception):
    """There is no code to type: it was used, is too old, was wrong too often, or belongs to another browser."""


def digits_in(typed: str) -> str:
    """The digits, also of a Chinese keyboard, without spaces and hyphens."""
    return "".join(filter(str.isdecimal, normal_form("NFKC", typed)))


@dataclass
class _Attempt:
    """``counted``: the limits against which its e-mails count until somebody types the code."""

    address: str
    code: str
    ends_at: float
    tries: int = TRIES
    counted: list[tuple[str, int]] = field(default_factory=list)


class Codes:
    """The codes that are valid now. ``clock`` returns seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._attempts: dict[str, _Attempt] = {}
        self._limits = Limits(clock)

    def issue(self, address: str, former: str = "") -> tuple[str, str]:
        """The id of an attempt, which only the browser gets, and the code for the e-mail.

        ``former``: the last id of this browser. If its code is still valid for ``address``, it is the same one again. So
        whoever asks several times, because e-mail is slow, can type the code that arrives first.
        """
        now = self._clock()
        for old in list(takewhile(lambda one: self._attempts[one].ends_at <= now, self._attempts)):
            del self._attempts[old]
        attempt = self._attempts.get(former)
        if attempt is None or attempt.address != address:
            code = f"{secrets.randbelow(10**DIGITS):0{DIGITS}}"
            former, attempt = secrets.token_urlsafe(24), _Attempt(address, code, now)
        self._attempts.pop(former, None)  # the dictionary is in the order of the ends
        attempt.ends_at = now + LIFE_SECONDS
        self._attempts[former] = attempt
        return former, attempt.code

    def count(self, id: str, place: str = "") -> bool:
        """Count an e-mail with the code of this attempt. False if too many were sent for it to go to a stranger.

        ``place``: the network of the browser. Raises TooManyCodes if too many were sent to its address, whoever that is.
        """
        attempt = self._attempts[id]
        try:
            self._count(attempt, f"{attempt.address} {place}", MAILS_FROM_ONE_PLACE)
            self._count(attempt, attempt.address, MAILS_TO_ONE_ADDRESS)
        except TooOften:
            raise TooManyCodes from None
        try:
            self._count(attempt, ANYBODY, MAILS)
        except TooOften:
            return False
        return True

    def address_of(self, id: str) -> str:
        """The address that an attempt is to prove. Raises CodeOver."""
        return self._valid(id).address

    def redeem(self, id: str, typed: str, is_printed: Callable[[str], bool] | None = None) -> str:
        """The address that the code proves. A code is valid once. Raises WrongCode and CodeOver.

        ``is_printed``: decides instead of the code that was sent. Such guesses count like others.
        """
        attempt = self._valid(id)
        is_sent = secrets.compare_digest(digits_in(typed).encode(), attempt.code.encode())
        is_right = is_printed(typed) if is_printed else is_sent
        attempt.tries -= 1
        if is_right or attempt.tries == 0:
            del self._attempts[id]
        if is_right:
            for name, most in attempt.counted:
                self._limits.give_back(name, most, HOUR)
            return attempt.address
        raise WrongCode if attempt.tries else CodeOver

    def _valid(self, id: str) -> _Attempt:
        attempt = self._attempts.get(id)
        if attempt is None or attempt.ends_at <= self._clock():
            raise CodeOver
        return attempt

    def _count(self, attempt: _Attempt, name: str, most: int) -> None:
        self._limits.check(name, most, HOUR)
        attempt.counted.append((name, most))

"""One-time sign-in codes that prove control of an e-mail address.

The codes are held in the memory of one process, so after a restart people must request new ones.
"""

import secrets
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import takewhile

from shared.http.load.throttling import RateLimiter
from shared.kernel.errors import TooOften
from shared.kernel.text import normal_form

DIGITS = 8
"""Number of digits in a sign-in code.

With the rate limits below, an attacker who guesses for a whole year has a 1 in 95 chance of success.
"""

CODE_LIFETIME_SECONDS = 10 * 60
MAX_CODE_TRIES = 5
HOUR = 3600
MAX_EMAILS_PER_ADDRESS = 24
MAX_EMAILS_PER_NETWORK = 12
"""Maximum number of sign-in e-mails per hour to one address that can be requested from one network.

It is below the limit per address, so that a third party cannot use up another person's quota.
"""

MAX_EMAILS_PER_KNOWN_BROWSER = 12
"""Maximum number of sign-in e-mails per hour to one address from a browser in which its owner has signed in.

They count against no other limit. Without this one, the next user of a shared computer could guess without end. Each
browser is counted separately, so that this user cannot lock the owner out of another.
"""

MAX_EMAILS_TOTAL = 600
"""Maximum total number of sign-in e-mails per hour whose code is never entered.

Without this limit, anyone could send unsolicited e-mail in the association's name.
"""

GLOBAL_LIMIT_KEY = ""
"""The rate limit key under which e-mails to all addresses are counted."""


class TooManyCodes(Exception):
    """Raised when the rate limit for sign-in e-mails to an address is exceeded."""


class WrongCode(Exception):
    """Raised when a sign-in code is wrong but the user may try again."""


class CodeExpired(Exception):
    """Raised when a sign-in attempt has no valid code.

    The code was already used, has expired, was entered wrongly too often, or belongs to another browser.
    """


def digits_in(typed: str) -> str:
    """Return only the digits of user input, converting the full-width digits of Chinese keyboards."""
    return "".join(filter(str.isdecimal, normal_form("NFKC", typed)))


@dataclass
class _EmailCodeAttempt:
    """A pending sign-in attempt.

    ``counted`` lists the rate limits charged for its e-mails. They are refunded when the correct code is entered.
    """

    address: str
    code: str
    ends_at: float
    tries: int = MAX_CODE_TRIES
    counted: list[tuple[str, int]] = field(default_factory=list)


class SignInCodeStore:
    """An in-memory store of the valid sign-in codes, with rate limits. ``clock`` returns the time in seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._attempts: dict[str, _EmailCodeAttempt] = {}
        self._limits = RateLimiter(clock)

    def issue(self, address: str, previous_id: str = "") -> tuple[str, str]:
        """Start a sign-in attempt and return its id, for the browser only, and its code, for the e-mail.

        ``previous_id`` is the browser's previous attempt id. If that attempt is still valid for ``address``, it is extended
        and its code is reused. A user who requests several e-mails because delivery is slow can then enter whichever
        arrives first.
        """
        now = self._clock()
        expired_ids = list(
            takewhile(lambda key: self._attempts[key].ends_at <= now, self._attempts)
        )
        for expired_id in expired_ids:
            del self._attempts[expired_id]

        attempt_id = previous_id
        attempt = self._attempts.get(attempt_id)
        if attempt is None or attempt.address != address:
            code = f"{secrets.randbelow(10**DIGITS):0{DIGITS}}"
            attempt_id = secrets.token_urlsafe(24)
            attempt = _EmailCodeAttempt(address, code, ends_at=now)

        self._attempts.pop(attempt_id, None)  # reinsert, so that the dict stays ordered by expiry
        attempt.ends_at = now + CODE_LIFETIME_SECONDS
        self._attempts[attempt_id] = attempt
        return attempt_id, attempt.code

    def count(self, id: str, network: str = "") -> bool:
        """Charge one sign-in e-mail for this attempt against the rate limits.

        Return False if the global limit is exceeded, in which case only known addresses may get the e-mail. Raise
        ``TooManyCodes`` if the limit for the address is exceeded, whether it is known or not. ``network`` is the
        browser's IP network.
        """
        attempt = self._attempts[id]
        try:
            self._charge_limit(attempt, f"{attempt.address} {network}", MAX_EMAILS_PER_NETWORK)
            self._charge_limit(attempt, attempt.address, MAX_EMAILS_PER_ADDRESS)
        except TooOften:
            raise TooManyCodes from None

        try:
            self._charge_limit(attempt, GLOBAL_LIMIT_KEY, MAX_EMAILS_TOTAL)
        except TooOften:
            return False
        return True

    def count_for_known_browser(self, id: str, mark: str) -> None:
        """Charge one sign-in e-mail against the limit of the browser with ``mark``. Raise ``TooManyCodes`` if it is exceeded."""
        attempt = self._attempts[id]
        try:
            self._charge_limit(attempt, f"known {mark}", MAX_EMAILS_PER_KNOWN_BROWSER)
        except TooOften:
            raise TooManyCodes from None

    def address_of(self, id: str) -> str:
        """Return the e-mail address that a sign-in attempt is for. Raise ``CodeExpired`` if the attempt is not
        valid.
        """
        return self._valid_attempt(id).address

    def redeem(
        self, id: str, typed: str, check_recovery_code: Callable[[str], bool] | None = None
    ) -> str:
        """Verify and consume a sign-in code, and return the verified address. Raise ``WrongCode`` or ``CodeExpired`` on
        failure.

        If ``check_recovery_code`` is given, it checks the input in place of the comparison with the e-mailed
        code. Such guesses count against the same limit of tries.
        """
        attempt = self._valid_attempt(id)
        matches_emailed_code = secrets.compare_digest(
            digits_in(typed).encode(), attempt.code.encode()
        )
        is_right = check_recovery_code(typed) if check_recovery_code else matches_emailed_code

        attempt.tries -= 1
        if is_right or attempt.tries == 0:
            del self._attempts[id]

        if is_right:
            # E-mails that led to a correct code do not count against the rate limits.
            for limit_key, limit in attempt.counted:
                self._limits.give_back(limit_key, limit, HOUR)
            return attempt.address
        raise WrongCode if attempt.tries else CodeExpired

    def _valid_attempt(self, id: str) -> _EmailCodeAttempt:
        attempt = self._attempts.get(id)
        if attempt is None or attempt.ends_at <= self._clock():
            raise CodeExpired
        return attempt

    def _charge_limit(self, attempt: _EmailCodeAttempt, limit_key: str, limit: int) -> None:
        self._limits.check(limit_key, limit, HOUR)
        attempt.counted.append((limit_key, limit))

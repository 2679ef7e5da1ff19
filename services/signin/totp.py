"""Verification of authenticator app codes (TOTP, RFC 6238) and of the recovery and reset codes that replace them.

Officers need this second factor because other people might be able to read their e-mail.
"""

from dataclasses import dataclass, replace
from typing import Self

from pyotp import TOTP
from pyotp.exceptions import OTPVerificationError

DAY = 24 * 3600
MAX_FAILURES_PER_DAY = 10
"""Maximum number of wrong TOTP codes within a day.

An attacker who can read an officer's e-mail and guesses for a year has a 1 in 90 chance of success.
"""

MAX_DRIFT_STEPS = 1
"""Allowed clock drift of an authenticator app, in time steps of 30 seconds."""


class WrongTotpCode(Exception):
    """Raised when a TOTP or recovery code is wrong or was already used. The user may try again."""


class TooManyTotpFailures(Exception):
    """Raised when too many wrong TOTP codes were entered within a day. Even a correct code is then rejected."""


@dataclass(frozen=True, slots=True)
class Authenticator:
    """The stored state of an officer's authenticator app (TOTP).

    - ``key``, ``salt``: the id of the signing key, and a random salt. The TOTP secret is derived from that key and the
      salt.
    - ``step``: the time step of the last TOTP code used.
    - ``wrong``: the Unix times of the wrong codes entered within the last day.
    - ``printed``, ``given``: the hashes of the officer's recovery codes and of a reset code from a colleague. They are
      valid only for this app.
    - ``given_by``: the address of that colleague, or empty if it was not recorded.
    - ``account``, ``departures``: the values of ``AuthenticatorOwner`` when the app was last used.
    """

    key: str
    salt: str
    step: int = 0
    wrong: tuple[float, ...] = ()
    printed: tuple[str, ...] = ()
    given: str = ""
    given_at: float = 0
    given_by: str = ""
    account: str = ""
    departures: int = 0

    def with_totp_used(self, number: str, secret: str, now: float) -> Self:
        """Verify the TOTP code ``number`` and return a copy of the app with the code marked as used.

        Raise ``WrongTotpCode`` or ``TooManyTotpFailures`` if the code is rejected.
        """
        self.check_not_blocked(now)
        try:
            step = TOTP(secret).verify_and_get_timecode(
                number, for_time=now, valid_window=MAX_DRIFT_STEPS
            )
        except OTPVerificationError:
            raise WrongTotpCode from None

        # Prevent replays: ``self.step`` is the time step of the last code used.
        if step <= self.step:
            raise WrongTotpCode
        return replace(self, step=step)

    def check_not_blocked(self, now: float) -> None:
        """Raise ``TooManyTotpFailures`` if too many wrong codes were entered within the last day."""
        if len(self._recent_failures(now)) >= MAX_FAILURES_PER_DAY:
            raise TooManyTotpFailures

    def with_recovery_code_used(self, digest: str) -> Self:
        """Return a copy of the app with a recovery code used up. Raise ``WrongTotpCode`` if ``digest`` matches none."""
        if digest not in self.printed:
            raise WrongTotpCode
        return replace(self, printed=tuple(stored for stored in self.printed if stored != digest))

    def with_reset_code(self, digest: str, now: float, given_by: str) -> Self:
        """Return a copy of the app with a colleague's reset code, which replaces any earlier one.

        This also clears the failed attempts, so it unblocks an officer who has entered too many wrong codes.
        """
        return replace(self, given=digest, given_at=now, given_by=given_by, wrong=())

    def matches_reset_code(self, digest: str, now: float) -> bool:
        """Check whether ``digest`` matches the reset code that a colleague issued within the last day."""
        return digest == self.given and now < self.given_at + DAY

    def with_failed_attempt(self, now: float) -> Self:
        """Return a copy of the app with a failed attempt recorded."""
        return replace(self, wrong=(*self._recent_failures(now), now))

    def _recent_failures(self, now: float) -> tuple[float, ...]:
        return tuple(failed_at for failed_at in self.wrong if failed_at > now - DAY)

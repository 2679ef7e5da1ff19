"""A simulated authenticator app for officers' two-factor authentication."""

import time

from pyotp import TOTP

from tests.support.eventually import eventually

STEP = 30


class AuthenticatorApp:
    """A TOTP authenticator app that never returns the same code twice.

    The server accepts each code only once, but also accepts the codes of the previous and the next 30-second step.
    """

    def __init__(self, secret: str) -> None:
        self._app = TOTP(secret)
        self._step = 0

    async def next_code(self) -> str:
        """Return the earliest unused TOTP code that stays valid for at least five seconds, waiting for it if
        necessary.
        """
        self._step = max(self._step + 1, int(time.time() + 5) // STEP - 1)

        async def counts() -> bool:
            return time.time() >= (self._step - 1) * STEP

        await eventually(counts)
        return self._app.at(self._step * STEP)

"""The phone of an officer."""

import time

from pyotp import TOTP

from tests.support.eventually import eventually

STEP = 30


class Phone:
    """An authenticator app. A number counts once, but those of the half minutes before and after this one count, too."""

    def __init__(self, secret: str) -> None:
        self._app = TOTP(secret)
        self._step = 0

    async def number(self) -> str:
        """The earliest number that is unused, and counts for five more seconds."""
        self._step = max(self._step + 1, int(time.time() + 5) // STEP - 1)

        async def counts() -> bool:
            return time.time() >= (self._step - 1) * STEP

        await eventually(counts)
        return self._app.at(self._step * STEP)

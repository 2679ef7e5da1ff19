"""Caches a value from the API that pages need even while the API is down."""

import asyncio
import time
from collections.abc import Awaitable, Callable

from services.portal.api import Refused

CACHE_SECONDS = 60
RETRY_SECONDS = 10
WAIT_SECONDS = 2


class CachedValue[T]:
    """A ``value`` that expires after ``seconds``, and stays until a newer one has been read.

    A read that fails is repeated after ``retry_seconds``.
    """

    def __init__(self, initial: T, seconds: float, retry_seconds: float = RETRY_SECONDS) -> None:
        self.value = initial
        self._seconds = seconds
        self._retry_seconds = retry_seconds
        self._known_at = float("-inf")
        self._expires_at = float("-inf")

    async def refresh(self, read: Callable[[], Awaitable[T]], *, at_once: bool = False) -> None:
        """Read the value if it has expired, or if ``at_once`` is set. Only one request waits for that, briefly."""
        started_at = time.monotonic()
        if started_at < self._expires_at and not at_once:
            return

        self._expires_at = started_at + self._retry_seconds
        try:
            async with asyncio.timeout(WAIT_SECONDS):
                value = await read()
        except Refused, TimeoutError:
            return

        if started_at >= self._known_at:  # otherwise a newer value was stored meanwhile
            self.store(value)
            self._known_at = started_at

    def store(self, value: T) -> None:
        self.value = value
        self._known_at = time.monotonic()
        self._expires_at = self._known_at + self._seconds

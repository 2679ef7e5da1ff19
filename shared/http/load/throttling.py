"""Rate limiting, and a limit on the number of concurrent write requests."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable, Hashable
from contextlib import asynccontextmanager
from math import ceil

from shared.kernel.errors import TooOften

MAX_TRACKED_KEYS = 10_000
SLOT_TIMEOUT_SECONDS = 10
_NANOSECONDS = 10**9


class RateLimiter:
    """An in-memory, per-process rate limiter that uses the token bucket algorithm.

    It calculates in whole nanoseconds, because the rounding errors of floats can reject a use that is within the limit.
    """

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._full_at: dict[Hashable, int] = {}  # when each key's bucket will have refilled
        self._cleanup_threshold = MAX_TRACKED_KEYS

    def check(self, key: Hashable, most: int, seconds: int) -> None:
        """Count one use of ``key``. Raises TooOften if it exceeds the rate of ``most`` uses per ``seconds``."""
        now = round(self._clock() * _NANOSECONDS)
        period = seconds * _NANOSECONDS
        full_at = max(self._full_at.get(key, now), now) + period // most
        if full_at - now > period:
            raise TooOften(retry_after=ceil((full_at - now - period) / _NANOSECONDS))

        if len(self._full_at) >= self._cleanup_threshold:
            self._forget_full_buckets(now)
        self._full_at[key] = full_at

    def _forget_full_buckets(self, now: int) -> None:
        self._full_at = {key: full_at for key, full_at in self._full_at.items() if full_at > now}
        # The threshold grows, so that a flood does not trigger a cleanup on every call.
        self._cleanup_threshold = max(MAX_TRACKED_KEYS, 2 * len(self._full_at))

    def give_back(self, key: Hashable, most: int, seconds: int) -> None:
        """Refund one use of ``key``. Pass the same ``most`` and ``seconds`` as to ``check``."""
        if key in self._full_at:
            self._full_at[key] -= seconds * _NANOSECONDS // most


class WriteLimiter:
    """Limits the number of concurrent write requests to ``most``. Others wait without holding a database connection."""

    def __init__(self, most: int) -> None:
        self._slots = asyncio.Semaphore(most)

    @asynccontextmanager
    async def slot(self) -> AsyncIterator[None]:
        """Hold a write slot until the block exits. Raises TimeoutError if no slot becomes free in time."""
        async with asyncio.timeout(SLOT_TIMEOUT_SECONDS):
            await self._slots.acquire()
        try:
            yield
        finally:
            self._slots.release()

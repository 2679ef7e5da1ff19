"""Limits how often a caller can do something, and how many requests can write at the same time."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable, Hashable
from contextlib import asynccontextmanager
from dataclasses import dataclass
from math import ceil

from fastapi import Request

from shared.http.dependencies import CurrentActor
from shared.kernel.errors import TooOften

MOST_TRACKED = 10_000
PATIENCE_SECONDS = 10


class Limits:
    """Counts per process, in memory. An unused allowance builds up to the full one (token bucket)."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._full_at: dict[Hashable, float] = {}
        self._most_tracked = MOST_TRACKED

    def check(self, key: Hashable, most: int, seconds: int) -> None:
        """Count one use of ``key``. Raises TooOften if there were ``most`` in about ``seconds``."""
        now, pause = self._clock(), seconds / most
        full_at = max(self._full_at.get(key, now), now) + pause
        if full_at - now > seconds:
            raise TooOften(retry_after=ceil(full_at - now - seconds))
        if len(self._full_at) >= self._most_tracked:
            self._full_at = {kept: at for kept, at in self._full_at.items() if at > now}
            self._most_tracked = max(
                MOST_TRACKED, 2 * len(self._full_at)
            )  # not for each use in a flood
        self._full_at[key] = full_at

    def give_back(self, key: Hashable, most: int, seconds: int) -> None:
        """Do not count one use of ``key``. ``most`` and ``seconds``: as in ``check``."""
        if key in self._full_at:
            self._full_at[key] -= seconds / most


@dataclass(frozen=True, slots=True, eq=False)
class Quota:
    """The dependency that limits how many requests a caller can send to its route in an hour. Name it after the access rule.

    An office that works for several members has the quota for each of them. Each process counts for itself.
    """

    per_hour: int

    async def __call__(self, request: Request, actor: CurrentActor) -> None:
        """Count the request. Raises TooOften."""
        limits: Limits = request.app.state.limits
        limits.check((self, actor.subject, actor.member_id), self.per_hour, 3600)


class Writers:
    """Lets ``most`` requests write at the same time. The others wait without a database connection."""

    def __init__(self, most: int) -> None:
        self._places = asyncio.Semaphore(most)

    @asynccontextmanager
    async def slot(self) -> AsyncIterator[None]:
        """Hold a place until the block ends. Raises TimeoutError if none is free in time."""
        async with asyncio.timeout(PATIENCE_SECONDS):
            await self._places.acquire()
        try:
            yield
        finally:
            self._places.release()

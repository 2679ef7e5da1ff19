"""Lets only a few requests work at the same time.

More at once would not be faster: they would all wait for the processor and for database connections, until all of them fail.
"""

import asyncio
from collections import deque
from collections.abc import Callable

PLACES = 8
MOST_WAITING = 64
"""Visitors, who can each have several requests. A small server answers so many in a second or two."""

PATIENCE_SECONDS = 5.0
LEASE_SECONDS = 2.0
"""A request that takes longer waits for something else, such as a lock or another server. It goes on, but frees its place."""


class Busy(Exception):
    """There is no place, and there will be none soon."""


class Slot:
    """The place of one request. It can be left more than once."""

    def __init__(self, give_back: Callable[[], None], seconds: float) -> None:
        self._give_back: Callable[[], None] | None = give_back
        self._lease = asyncio.get_running_loop().call_later(seconds, self.leave)

    def leave(self) -> None:
        """Let the next request in."""
        give_back, self._give_back = self._give_back, None
        if give_back:
            self._lease.cancel()
            give_back()


class Slots:
    """Visitors take turns, so that one with many requests delays only its own."""

    def __init__(
        self, most: int = PLACES, patience: float = PATIENCE_SECONDS, lease: float = LEASE_SECONDS
    ) -> None:
        self._free, self._patience, self._lease = most, patience, lease
        self._lines: dict[str, deque[asyncio.Future[None]]] = {}

    async def take(self, visitor: str) -> Slot:
        """Wait for a place. Raises Busy: at once if too many wait, else when patience ends."""
        if self._free:
            self._free -= 1
        elif visitor not in self._lines and len(self._lines) >= MOST_WAITING:
            raise Busy
        else:
            try:
                async with asyncio.timeout(self._patience):
                    await self._wait(visitor)
            except TimeoutError:
                raise Busy from None
        return Slot(self._give_back, self._lease)

    async def _wait(self, visitor: str) -> None:
        turn = asyncio.get_running_loop().create_future()
        line = self._lines.setdefault(visitor, deque())
        line.append(turn)
        try:
            await turn
        except asyncio.CancelledError:
            if not turn.cancelled():  # its turn came at the same moment
                self._give_back()
            elif turn in line:
                line.remove(turn)
                if not line:
                    del self._lines[visitor]
            raise

    def _give_back(self) -> None:
        while self._lines:
            visitor = next(iter(self._lines))
            line = self._lines.pop(visitor)
            turn = line.popleft()
            if line:
                self._lines[visitor] = line  # behind all others
            if not turn.cancelled():
                turn.set_result(None)
                return
        self._free += 1

"""Limits the number of requests that are processed concurrently.

Higher concurrency would not be faster: all requests would compete for the CPU and for database connections until they
all fail.
"""

import asyncio
from collections import deque
from collections.abc import Callable

MAX_CONCURRENT_REQUESTS = 8
MAX_WAITING_CLIENTS = 64
"""Maximum number of clients waiting for a slot, each possibly with several requests.

A small server can serve this many in a second or two.
"""

MAX_WAIT_SECONDS = 5.0
LEASE_SECONDS = 2.0
"""Maximum time for which a request holds a slot.

A request that takes longer is waiting for something else, such as a lock or another server. It continues, but its slot
is released.
"""


class Busy(Exception):
    """No concurrency slot is free, and none is expected to become free soon."""


class Slot:
    """A concurrency slot held by one request. It is released automatically after ``seconds``."""

    def __init__(self, give_back: Callable[[], None], seconds: float) -> None:
        self._give_back: Callable[[], None] | None = give_back
        self._lease = asyncio.get_running_loop().call_later(seconds, self.release)

    def release(self) -> None:
        """Release the slot for the next waiting request. Further calls have no effect."""
        give_back = self._give_back
        self._give_back = None
        if give_back:
            self._lease.cancel()
            give_back()


class Slots:
    """A pool of concurrency slots, granted round-robin so that a client with many requests delays only its own."""

    def __init__(
        self,
        size: int = MAX_CONCURRENT_REQUESTS,
        max_wait: float = MAX_WAIT_SECONDS,
        lease: float = LEASE_SECONDS,
    ) -> None:
        self._free_count = size
        self._max_wait = max_wait
        self._lease = lease
        self._queues: dict[str, deque[asyncio.Future[None]]] = {}

    async def acquire(self, visitor: str) -> Slot:
        """Wait for a free slot and return it.

        Raise ``Busy`` immediately if too many clients are waiting, or once the wait times out.
        """
        if self._free_count:
            self._free_count -= 1
        elif visitor not in self._queues and len(self._queues) >= MAX_WAITING_CLIENTS:
            raise Busy
        else:
            try:
                async with asyncio.timeout(self._max_wait):
                    await self._wait(visitor)
            except TimeoutError:
                raise Busy from None
        return Slot(self._give_back, self._lease)

    def is_waiting(self, visitor: str) -> bool:
        """Whether a request of ``visitor`` is waiting for a slot, so that the next one would wait behind it."""
        return visitor in self._queues

    async def _wait(self, visitor: str) -> None:
        """Join the client's queue, and wait until ``_give_back`` hands over a slot."""
        turn = asyncio.get_running_loop().create_future()
        queue = self._queues.setdefault(visitor, deque())
        queue.append(turn)

        try:
            await turn
        except asyncio.CancelledError:
            if not turn.cancelled():  # the slot was granted just as the wait was canceled
                self._give_back()
            elif turn in queue:
                queue.remove(turn)
                if not queue:
                    del self._queues[visitor]
            raise

    def _give_back(self) -> None:
        """Hand a released slot to the next client in turn, or mark it as free if no request is waiting."""
        while self._queues:
            visitor = next(iter(self._queues))
            queue = self._queues.pop(visitor)
            turn = queue.popleft()
            if queue:
                self._queues[visitor] = queue  # move the client to the back of the queue
            if not turn.cancelled():
                turn.set_result(None)
                return
        self._free_count += 1

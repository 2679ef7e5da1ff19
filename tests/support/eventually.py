"""Waits for a condition by polling."""

import asyncio
from collections.abc import Awaitable, Callable

POLL_SECONDS = 0.02
BACKOFF_FRACTION = 0.05
"""Fraction of the elapsed time that is added to the polling interval, so that long waits leave the CPU to other
work.
"""

MAX_POLL_SECONDS = 1.0


async def eventually[T](probe: Callable[[], Awaitable[T]], *, within: float = 60) -> T:
    """Call ``probe`` until its result is truthy, and return the result. Fail the test after ``within`` seconds.

    Each poll counts as at most one second, so that a stalled machine does not fail the test.
    """
    time = asyncio.get_running_loop().time
    waited = 0.0
    while waited <= within:
        before = time()
        if answer := await probe():
            return answer
        await asyncio.sleep(POLL_SECONDS + min(waited * BACKOFF_FRACTION, 0.5))
        waited += min(time() - before, MAX_POLL_SECONDS)
    raise AssertionError(f"condition not met within {within} s; last result: {answer!r}")

"""Run background tasks under a supervisor in the test's event loop, as a service does."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from shared.workers import Run, Supervisor


@asynccontextmanager
async def supervised(*parts: Run) -> AsyncIterator[Supervisor]:
    """Run the background tasks ``parts`` for the duration of the block, restarting any that fail."""
    supervisor = Supervisor(lambda _part, _count: None)
    for number, run in enumerate(parts):
        supervisor.start(f"part {number}", run)
    try:
        yield supervisor
    finally:
        await supervisor.close()

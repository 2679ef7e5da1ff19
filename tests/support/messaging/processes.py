"""Runs worker processes, restarts them after crashes, and kills them on request."""

import asyncio
import contextlib
import os
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager


class RestartingWorker:
    """A worker subprocess that is restarted whenever it exits."""

    def __init__(self, arguments: Sequence[str]) -> None:
        self._arguments = arguments
        self._process: asyncio.subprocess.Process | None = None
        self.starts = 0

    async def supervise(self) -> None:
        """Run the worker, restarting it after each exit, until this coroutine is cancelled."""
        try:
            while True:
                self.starts += 1
                self._process = await asyncio.create_subprocess_exec(
                    sys.executable, "-m", "tests.support.messaging.worker", *self._arguments
                )
                await self._process.wait()
        finally:
            await self.kill()

    async def kill(self) -> None:
        """Kill the process with SIGKILL. ``supervise`` then restarts it."""
        process = self._process
        if process is not None and process.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process.pid, 9)
            await process.wait()


@asynccontextmanager
async def running_workers(*commands: Sequence[str]) -> AsyncIterator[list[RestartingWorker]]:
    """Run an auto-restarting worker process for each argument list in ``commands`` for the duration of the block."""
    workers = [RestartingWorker(arguments) for arguments in commands]
    tasks = [asyncio.create_task(worker.supervise()) for worker in workers]
    try:
        yield workers
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

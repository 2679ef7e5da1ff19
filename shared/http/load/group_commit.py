"""Group commit: concurrent requests for the same resource are written in one transaction.

Use it for actions that very many callers perform at the same time, such as voting. Each response is sent only after the
commit.
"""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from contextvars import Context
from typing import Any

from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.http.errors.problems import Unavailable, refusal_for
from shared.kernel.errors import Refusal

BATCH_SIZE = 1_000
MAX_QUEUED_ACTIONS = 10_000

type BatchWriter[A, R] = Callable[[Transaction, str, Sequence[A]], Awaitable[Sequence[R | Refusal]]]
"""A function that writes a batch of actions on one resource, in order, and returns a result or an error for each."""

_QueuedAction = tuple[Any, "asyncio.Future[Any]"]


class GroupCommit:
    """Queues concurrent actions and writes them in batches, with one transaction at a time per resource and process."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._queues: dict[tuple[BatchWriter[Any, Any], str], list[_QueuedAction]] = {}
        self._writers: set[asyncio.Task[None]] = set()

    async def submit[A, R](self, write: BatchWriter[A, R], resource_id: str, act: A) -> R:
        """Queue an action for the resource's next batch, and return its result once the batch has been committed.

        Raises the error that ``write`` returns for the action, or Unavailable if the queue is full.
        """
        key = (write, resource_id)
        queue = self._queues.get(key)
        if queue is None:
            queue = []
            self._queues[key] = queue
            # The task serves many requests, so it must not inherit this one's context variables.
            task = asyncio.create_task(self._write_all(key, queue), context=Context())
            self._writers.add(task)
            task.add_done_callback(self._writers.discard)

        if len(queue) >= MAX_QUEUED_ACTIONS:
            raise Unavailable

        future: asyncio.Future[R] = asyncio.get_running_loop().create_future()
        queue.append((act, future))
        return await future

    async def _write_all(
        self, key: tuple[BatchWriter[Any, Any], str], queue: list[_QueuedAction]
    ) -> None:
        """Write batches until the queue is empty."""
        await asyncio.sleep(0)  # let other requests that are ready join the first batch
        try:
            while queue:
                batch = queue[:BATCH_SIZE]
                del queue[:BATCH_SIZE]
                await self._write_batch(key, batch)
        finally:
            del self._queues[key]
            _resolve_futures(queue, [Unavailable()] * len(queue))

    async def _write_batch(
        self, key: tuple[BatchWriter[Any, Any], str], batch: Sequence[_QueuedAction]
    ) -> None:
        """Write a batch in one transaction, and pass each action's result or error to its waiting request."""
        write, resource_id = key
        try:
            async with self._database.begin() as tx:
                outcomes = await write(tx, resource_id, [action for action, _ in batch])
        except asyncio.CancelledError:
            _resolve_futures(batch, [Unavailable()] * len(batch))
            raise
        except Exception as error:
            if len(batch) == 1 or isinstance(refusal_for(error), Unavailable):
                _resolve_futures(batch, [error] * len(batch))
                return
            for queued in batch:  # retry one by one, so that only the bad action fails
                await self._write_batch(key, [queued])
            return

        _resolve_futures(batch, outcomes)


def _resolve_futures(batch: Sequence[_QueuedAction], outcomes: Sequence[Any]) -> None:
    for (_, future), outcome in zip(batch, outcomes, strict=True):
        with suppress(asyncio.InvalidStateError):  # the request was cancelled
            if isinstance(outcome, BaseException):
                future.set_exception(outcome)
            else:
                future.set_result(outcome)

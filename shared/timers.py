"""Timers: tasks that become due at a certain time. Several processes can run the same timer."""

import asyncio
import math
import random
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial

from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic

TICK_SECONDS = 1.0
LONG_AGO = datetime(1970, 1, 1, tzinfo=UTC)

NextDue = Callable[[Transaction], Awaitable[datetime | None]]
"""Returns the procedure time of the first item that is due after ``Transaction.now``, or None. It can also return overdue items."""


@dataclass(frozen=True, slots=True)
class Timer:
    """A periodic task.

    ``run`` handles the items that are due now and returns their number. It must lock them, because other processes may
    run the same timer. It runs every ``every_seconds``. With ``next_due`` it does so only while items are due, and sleeps
    until the next one. A test clock uses ``next_due`` to advance from item to item, or ``next_stop`` if the timer has
    items for which it must not stop, such as endless retries.
    """

    name: str
    run: Callable[[Database], Awaitable[int]]
    next_due: NextDue | None = None
    every_seconds: float = TICK_SECONDS
    next_stop: NextDue | None = None


def in_one_transaction(
    act: Callable[[Transaction], Awaitable[int]],
) -> Callable[[Database], Awaitable[int]]:
    """A ``Timer.run`` that calls ``act`` in one transaction."""

    async def run(database: Database) -> int:
        async with database.begin() as tx:
            return await act(tx)

    return run


def in_separate_transactions(
    due: Callable[[Transaction], Awaitable[Sequence[str]]],
    act: Callable[[Transaction, str], Awaitable[bool]],
) -> Callable[[Database], Awaitable[int]]:
    """A ``Timer.run`` that handles each due item in its own transaction, so that one failure does not affect the others.

    ``due`` returns the ids of the due items. ``act`` locks one item and returns True if it handled it, or False if another
    process has handled it in the meantime. An item that fails stays due. If nothing else was due, its exception is raised.
    """

    async def run(database: Database) -> int:
        async with database.begin() as tx:
            ids = await due(tx)
        done, errors = 0, []
        for id in ids:
            try:
                async with database.begin() as tx:
                    done += await act(tx, id)
            except Exception as error:
                error.add_note(f"{act.__name__} failed for {id}")
                errors.append(error)
        if errors and not done:
            raise ExceptionGroup(f"{len(errors)} items that are due cannot be handled", errors)
        return done

    return run


async def run_timer(timer: Timer, database: Database) -> None:
    """Run ``timer`` until cancelled. It pauses only when no items were due. A commit that can change deadlines wakes it.

    Raises the exceptions of the timer. Its items stay due.
    """
    alarm = database.wakeups.alarm(Topic.TIMERS)
    while True:
        if await timer.run(database):
            database.wakeups.wake({Topic.TIMERS})
            continue
        await asyncio.sleep(timer.every_seconds * random.uniform(0.8, 1.2))
        if timer.next_due is not None:
            await alarm.rest(partial(seconds_until_due, timer.next_due, database))


async def seconds_until_due(next_due: NextDue, database: Database) -> float:
    """The time until the next item is due, at most 0 if one is overdue. Infinite if there is none."""
    async with database.begin() as tx:
        now, tx.now = tx.now, LONG_AGO  # so that overdue items are found, too
        due_at = await next_due(tx)
    return math.inf if due_at is None else (due_at - now).total_seconds()

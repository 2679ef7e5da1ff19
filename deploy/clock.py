"""The test clock, which advances procedure time (the time used for all deadlines). A year takes about a minute.

The clock's offset is stored in each service's database, so it works with every deployment topology. The clock stops
whenever a timer of any service is due, runs the timers, and waits until all events are published and handled. It
requires ``GONGYUE_TEST_CLOCK``, and the outbox relays and event consumers must be running.

Retries are scheduled in system time, which the clock cannot change. Their delays are shortened with
``Service.skip_waiting`` instead.
"""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from sqlalchemy import func, select, text

from shared.db.database import Database
from shared.db.wakeups import NOTIFY, Topic
from shared.service import Service

SETTLE_SECONDS = 120
POLL_SECONDS = 0.02

SET_ADVANCE = text(
    "INSERT INTO test_clock (advance) VALUES (:advance) "
    'ON CONFLICT ("only") DO UPDATE SET advance = excluded.advance'
)
_UNSETTLED = text(
    "SELECT (SELECT count(*) FROM outgoing_events WHERE published_at IS NULL)"
    " + (SELECT count(*) FROM outgoing_replays)"
    " + (SELECT count(*) FROM incoming_events WHERE status = 'pending')"
    " + (SELECT count(*) FROM pg_locks AS l JOIN pg_database AS d ON d.oid = l.database"
    "    WHERE d.datname = current_database() AND l.relation = CAST('incoming_events' AS regclass)"
    "      AND l.mode = 'RowExclusiveLock')"
)
"""Query that counts unprocessed events, plus open transactions that write to the event inbox.

The transactions are counted because their rows are not visible until they commit.
"""


class ClockError(Exception):
    """The test clock cannot be advanced: it is disabled, the target is in the past, or events remain unhandled."""


@dataclass(frozen=True, slots=True)
class ClockedService:
    """A service whose timers are run by the test clock, together with its database."""

    service: Service
    database: Database


class TestClock:
    """A test clock that advances procedure time for all the given services together."""

    __test__ = False

    def __init__(self, timed: Sequence[ClockedService]) -> None:
        if not all(part.service.suite.test_clock for part in timed):
            raise ClockError("GONGYUE_TEST_CLOCK is not on")
        self._timed = timed

    async def now(self) -> datetime:
        """Return the current procedure time (system time plus the test clock's offset)."""
        async with self._timed[0].database.engine.connect() as db:
            now: datetime = (await db.execute(select(func.procedure_now()))).scalar_one()
        return now

    async def advance_to(self, target: datetime) -> datetime:
        """Advance the clock to the timezone-aware ``target``, running due timers on the way. Return the new time."""
        now = await self.now()
        if target <= now:
            raise ClockError("the test clock cannot go back")
        await self.settle()
        for part in self._timed:
            if part.service.skip_waiting:
                async with part.database.begin() as tx:
                    await part.service.skip_waiting(tx, target - now)
        while (step := await self._next_step(target)) < target:
            await self._set(step)
            await self._run_timers()
        await self._set(target)
        await self._run_timers()
        return await self.now()

    async def settle(self) -> None:
        """Wait until every service has published and handled all events."""
        try:
            async with asyncio.timeout(SETTLE_SECONDS):
                while await self._count_unprocessed():  # noqa: ASYNC110 - polls databases
                    await asyncio.sleep(POLL_SECONDS)
        except TimeoutError:
            raise ClockError(
                f"events are still unhandled after {SETTLE_SECONDS} s: see the lists below /operations"
            ) from None

    async def _count_unprocessed(self) -> int:
        total = 0
        for part in self._timed:
            async with part.database.engine.connect() as db:
                total += (await db.execute(_UNSETTLED)).scalar_one()
        return total

    async def _next_step(self, target: datetime) -> datetime:
        now, step = await self.now(), target
        for part in self._timed:
            async with part.database.begin() as tx:
                for timer in part.service.procedure_timers():
                    next_stop = timer.next_stop or timer.next_due
                    due = await next_stop(tx) if next_stop else None
                    if due is not None and now < due < step:
                        step = due
        return step

    async def _set(self, instant: datetime) -> None:
        advance = instant - datetime.now(UTC)  # noqa: TID251 - the offset is relative to system time
        for part in self._timed:
            async with part.database.engine.begin() as db:
                await db.execute(SET_ADVANCE, {"advance": advance})

    async def _run_timers(self) -> None:
        for part in self._timed:
            for timer in part.service.procedure_timers():
                while await timer.run(part.database):
                    pass
            # Wake the services, which run in other processes.
            async with part.database.read() as db:
                await db.rows(NOTIFY, topics=list(Topic), sender="")
        await self.settle()

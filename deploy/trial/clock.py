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
from datetime import UTC, datetime, timedelta

from sqlalchemy import text

from shared.db.database import Database
from shared.db.wakeups import NOTIFY, Topic
from shared.service.declaration import Service
from shared.timers import LONG_AGO, Timer

SETTLE_SECONDS = 120
POLL_SECONDS = 0.02
WRITER_POLLS = 250

RARE_SECONDS = 600
RARE_STEP = timedelta(days=7)
"""A timer without due times that runs at most every ``RARE_SECONDS`` only tidies up, and no deadline depends on it.

On the way to its target, the clock runs such timers at most once per ``RARE_STEP``.
"""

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
_WRITERS = text(
    "SELECT array_agg(CAST(backend_xid AS text)) FROM pg_stat_activity"
    " WHERE datname = current_database() AND backend_xid IS NOT NULL"
)


class ClockError(Exception):
    """The test clock cannot be advanced: it is disabled, the target is in the past, or events remain unhandled."""


@dataclass(frozen=True, slots=True)
class ClockedService:
    """A service whose timers are run by the test clock, together with its database."""

    service: Service
    database: Database


@dataclass(frozen=True, slots=True)
class _Stop:
    """The next time at which a timer is due. ``idle`` has the timers that are due later, by service and name."""

    at: datetime
    idle: frozenset[tuple[str, str]]


class TestClock:
    """A test clock that advances procedure time for all the given services together."""

    __test__ = False

    def __init__(self, clocked_services: Sequence[ClockedService]) -> None:
        if not all(clocked.service.suite.test_clock for clocked in clocked_services):
            raise ClockError("GONGYUE_TEST_CLOCK is not on")
        self._clocked_services = clocked_services

    async def now(self) -> datetime:
        """Return the current procedure time (system time plus the test clock's offset)."""
        async with self._clocked_services[0].database.read() as db:
            now: datetime = await db.value("SELECT procedure_now()")
        return now

    async def advance_to(self, target: datetime) -> datetime:
        """Advance the clock to the timezone-aware ``target``, running due timers on the way. Return the new time."""
        now = await self.now()
        if target <= now:
            raise ClockError("the test clock cannot go back")

        await self.settle()
        for clocked in self._clocked_services:
            # Delays that are measured in system time do not follow the test clock, so they are shortened separately.
            if clocked.service.skip_waiting:
                async with clocked.database.begin() as tx:
                    await clocked.service.skip_waiting(tx, target - now)

        reached = now
        rare_timers_ran_at = now
        while (stop := await self._next_stop(reached, target)).at < target:
            reached = stop.at
            if reached > await self.now():  # the clock has kept running since the last stop
                await self._set_time(reached)
            # Rare timers only tidy up, so they need not run at every stop.
            with_rare = reached >= rare_timers_ran_at + RARE_STEP
            if with_rare:
                rare_timers_ran_at = reached
            await self._run_timers(stop, with_rare=with_rare)

        await self._set_time(target)
        await self._run_timers(None, with_rare=True)
        return await self.now()

    async def settle(self) -> None:
        """Wait until every service has published and handled all events."""
        try:
            async with asyncio.timeout(SETTLE_SECONDS):
                while not await self._is_settled():  # noqa: ASYNC110 - polls databases
                    await asyncio.sleep(POLL_SECONDS)
        except TimeoutError:
            raise ClockError(
                f"events are still unhandled after {SETTLE_SECONDS} s: see the lists below /operations"
            ) from None

    async def _is_settled(self) -> bool:
        return not sum([await _count_unprocessed(clocked) for clocked in self._clocked_services])

    async def _next_stop(self, reached: datetime, target: datetime) -> _Stop:
        """Return the next time after ``reached`` at which a timer is due, at most ``target``.

        It may be in the past, because the clock keeps running while timers work.
        """
        stops = [target]
        due_times: dict[tuple[str, str], datetime] = {}
        for clocked in self._clocked_services:
            async with clocked.database.begin_untimed() as tx:
                for timer in clocked.service.procedure_timers():
                    if timer.next_due and not timer.next_stop:
                        tx.now = LONG_AGO  # makes next_due include overdue items
                        due = await timer.next_due(tx) or target
                        if due > reached:
                            due_times[clocked.service.name, timer.name] = due
                            continue

                    # A timer has ``next_stop`` if the clock must skip some of its items, such as endless retries.
                    if next_stop := timer.next_stop or timer.next_due:
                        now = await tx.read_clock()
                        if (stop_at := await next_stop(tx)) and stop_at > now:
                            stops.append(stop_at)

        earliest = min([*stops, *due_times.values()])
        idle_timers = frozenset(timer for timer, due in due_times.items() if due > earliest)
        return _Stop(at=earliest, idle=idle_timers)

    async def _set_time(self, instant: datetime) -> None:
        advance = instant - datetime.now(UTC)  # noqa: TID251 - the offset is relative to system time
        for clocked in self._clocked_services:
            async with clocked.database.read() as db:
                await db.rows(SET_ADVANCE, advance=advance)

    async def _run_timers(self, stop: _Stop | None, *, with_rare: bool) -> None:
        """Run the timers at a stop on the way, or at the target if ``stop`` is None, and wait for their events.

        Most timers and workers have nothing to do at a stop, and running them all would take most of the time. A timer
        that is not due still runs after another timer of its service has changed something.
        """
        for clocked in self._clocked_services:
            is_active = stop is None
            has_due_timer = False
            for timer in clocked.service.procedure_timers():
                is_idle = stop is not None and (clocked.service.name, timer.name) in stop.idle
                if is_idle and not is_active:
                    continue
                # A rare timer has a long fixed interval and only tidies up.
                if _is_rare(timer) and not with_rare:
                    continue

                if timer.next_due is not None and not is_idle:
                    has_due_timer = True
                while await timer.run(clocked.database):
                    is_active = True

            if has_due_timer:
                await _wait_for_writers(clocked)
            if is_active or await _count_unprocessed(clocked):
                # Wake the service, which may run in other processes.
                async with clocked.database.read() as db:
                    await db.rows(NOTIFY, topics=list(Topic), sender="")

        await self.settle()


def _is_rare(timer: Timer) -> bool:
    return timer.next_due is None and timer.every_seconds >= RARE_SECONDS


async def _wait_for_writers(clocked: ClockedService) -> None:
    """Wait up to five seconds for the write transactions that are open now.

    The service runs its timers too, and may have locked a due item first. Until it commits, that item hides the next.
    """

    async def writers() -> set[str]:
        async with clocked.database.read() as db:
            return set(await db.value(_WRITERS) or ())

    remaining = await writers()
    for _ in range(WRITER_POLLS):
        if not remaining:
            return
        await asyncio.sleep(POLL_SECONDS)
        remaining &= await writers()


async def _count_unprocessed(clocked: ClockedService) -> int:
    async with clocked.database.read() as db:
        count: int = await db.value(_UNSETTLED)
    return count

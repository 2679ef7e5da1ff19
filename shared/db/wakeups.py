"""Wakes background workers when there is work for them, in this process and in others.

A worker rests until something is due, or until a commit wakes it. Other processes get a PostgreSQL NOTIFY, which is sent
after the commit: inside the transaction it would serialise all commits. Wake-ups can get lost, for example if a process is
killed, so workers also look every two minutes.
"""

import asyncio
import math
import random
import time
from collections import defaultdict
from collections.abc import Awaitable, Callable, Collection, Iterable
from contextlib import AbstractAsyncContextManager
from enum import StrEnum
from secrets import token_hex
from typing import Any
from weakref import WeakSet

from sqlalchemy import text
from sqlalchemy.ext.asyncio import AsyncEngine

from shared.logs import get_logger

log = get_logger(__name__)

NOTIFY = text("SELECT pg_notify(topic, :sender) FROM unnest(CAST(:topics AS text[])) AS topic")
"""``sender`` is the ``Wakeups`` that need not hear it, because its own workers are awake."""

CALM_SECONDS = 1.0
LOOK_SECONDS = 120.0
ANSWER_SECONDS = 5.0
CLOCK_SECONDS = 1.0


class Topic(StrEnum):
    """What workers can be woken for: rows in a table, or changed deadlines."""

    OUTGOING_EVENTS = "outgoing_events"
    INCOMING_EVENTS = "incoming_events"
    DELIVERIES = "deliveries"
    TIMERS = "timers"


class Alarm:
    """Wakes one worker. A wake-up while it works ends its next rest at once."""

    def __init__(self) -> None:
        self._woken = asyncio.Event()

    def ring(self) -> None:
        """Wake the worker."""
        self._woken.set()

    async def rest(
        self, seconds_until_due: Callable[[], Awaitable[float | None]], at_first: float = 0.0
    ) -> bool:
        """Wait until something is due, or for a wake-up. Returns True after a wake-up.

        ``seconds_until_due`` returns None if nothing is. It is not called during the first seconds, ``at_first``, so that
        busy workers need no further query.
        """
        seconds = at_first * random.uniform(0.8, 1.2)
        while not await _happens_within(self._woken, seconds):
            try:
                due_in = await seconds_until_due()
            except Exception as error:  # probably the database; the worker finds out
                log.info("next_work_unknown", fault=type(error).__name__)
                return False
            if due_in is not None and due_in <= 0:
                return False
            longest = LOOK_SECONDS * random.uniform(0.8, 1.2)
            seconds = min(math.inf if due_in is None else due_in, longest)
        self._woken.clear()
        return True


class Wakeups:
    """Sends and receives the wake-ups of one process for one database."""

    def __init__(
        self, engine: AsyncEngine, read: Callable[[], AbstractAsyncContextManager[Any]]
    ) -> None:
        self._engine = engine
        self._read = read
        self._alarms: dict[Topic, WeakSet[Alarm]] = defaultdict(WeakSet)
        self._unsent: set[Topic] = set()
        self._has_unsent = asyncio.Event()
        self._name = token_hex(8)

    def alarm(self, topic: Topic) -> Alarm:
        """An alarm for a worker that looks after ``topic``. It rings as long as the worker keeps it."""
        alarm = Alarm()
        self._alarms[topic].add(alarm)
        return alarm

    def wake(self, topics: Collection[Topic]) -> None:
        """Wake the workers for ``topics``. Call it after the commit."""
        self._ring(topics)
        self._unsent.update(topics)
        self._has_unsent.set()

    async def notify_other_processes(self, pause_seconds: float = 0.0) -> None:
        """Send wake-ups to other processes until cancelled, with a pause after each. It sends those of the pause together.

        Raises an exception if the database is away. The wake-ups wait for the next call.
        """
        while True:
            await self._has_unsent.wait()
            self._has_unsent.clear()
            topics, self._unsent = self._unsent, set()
            try:
                async with self._read() as db:
                    await db.rows(NOTIFY, topics=sorted(topics), sender=self._name)
            except Exception:
                self._unsent |= topics
                self._has_unsent.set()
                raise
            await asyncio.sleep(pause_seconds)

    async def watch_clock(self, read: Callable[[], float] = time.time) -> None:
        """Wake all workers when the machine's clock jumps, until cancelled. It does so when a suspended machine resumes."""
        loop = asyncio.get_running_loop()
        ahead = read() - loop.time()
        while True:
            await asyncio.sleep(CLOCK_SECONDS)
            before, ahead = ahead, read() - loop.time()
            if abs(ahead - before) > CLOCK_SECONDS / 2:
                self._ring(Topic)

    async def listen(self, topics: Collection[Topic]) -> None:
        """Receive wake-ups for ``topics`` from other processes until cancelled. Raises an exception if the connection ends."""
        ended = asyncio.Event()
        async with self._engine.connect() as db:
            driver: Any = (await db.get_raw_connection()).driver_connection
            driver.add_termination_listener(lambda _driver: ended.set())
            try:
                for topic in topics:
                    await driver.add_listener(topic.value, self._on_notify)
                self._ring(topics)  # for the wake-ups that it has missed
                while not await _happens_within(ended, LOOK_SECONDS):
                    # a connection that a firewall has dropped does not end by itself
                    await driver.execute("SELECT", timeout=ANSWER_SECONDS)
                raise ConnectionError("the database ended the connection for wake-ups")
            finally:
                await db.invalidate()

    def _on_notify(self, _driver: Any, _process: int, channel: str, sender: str) -> None:
        if sender != self._name:
            self._ring([Topic(channel)])

    def _ring(self, topics: Iterable[Topic]) -> None:
        for topic in topics:
            for alarm in self._alarms[topic]:
                alarm.ring()


async def _happens_within(event: asyncio.Event, seconds: float) -> bool:
    try:
        async with asyncio.timeout(seconds):
            return await event.wait()
    except TimeoutError:
        return False

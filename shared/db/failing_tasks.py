"""The background tasks that keep failing. Workers record them, so that the API and ``gongyue check`` can report them."""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from sqlalchemy import Boolean, Column, Table, Text, TextClause, text

from shared.db.base import Instant, new_metadata
from shared.db.database import Database
from shared.db.heartbeats import BEAT_SECONDS, STALE_SECONDS
from shared.db.transaction import Reader

metadata = new_metadata()

failing_tasks = Table(
    "failing_tasks",
    metadata,
    Column("name", Text, primary_key=True),
    Column("is_optional", Boolean, nullable=False),
    Column("since", Instant, nullable=False),
    Column("seen_at", Instant, nullable=False),
    comment="The latest failures of each background task. A row counts only while a worker renews seen_at.",
)


@dataclass(frozen=True, slots=True)
class FailingTask:
    """A background task that has been failing for ``seconds``. An optional one depends on an outside party."""

    name: str
    seconds: float
    is_optional: bool


_IS_CURRENT = f"failing_tasks.seen_at > clock_timestamp() - interval '{STALE_SECONDS} seconds'"

_RECORD = text(
    f"""
    INSERT INTO failing_tasks (name, is_optional, since, seen_at)
    VALUES (:name, :is_optional, clock_timestamp() - make_interval(secs => :seconds), clock_timestamp())
    ON CONFLICT (name) DO UPDATE
    SET is_optional = excluded.is_optional, seen_at = excluded.seen_at,
        since = least(excluded.since, CASE WHEN {_IS_CURRENT} THEN failing_tasks.since END)
    RETURNING name
    """  # noqa: S608 - only constants are inserted
)

_CURRENT = f"""
    SELECT name, CAST(extract(epoch FROM seen_at - since) AS float) AS seconds, is_optional
    FROM failing_tasks WHERE {_IS_CURRENT} ORDER BY name
"""  # noqa: S608 - only constants are inserted


def _longest_failure(condition: str) -> TextClause:
    return text(f"SELECT coalesce(max(seconds), 0) FROM ({_CURRENT}) AS task WHERE {condition}")  # noqa: S608


FAILURE_GAUGES = {
    "part_failing_seconds": (
        "How long a background part has kept failing",
        _longest_failure("NOT is_optional"),
    ),
    "optional_part_failing_seconds": (
        "How long a part that depends on an outside party, such as a witness of the public log, has kept failing",
        _longest_failure("is_optional"),
    ),
}


async def record_failures(
    database: Database, failures: Callable[[], Sequence[FailingTask]]
) -> None:
    """Record which tasks of this process keep failing, until cancelled."""
    while True:
        for task in failures():
            async with database.read() as db:  # autocommit
                await db.rows(
                    _RECORD, name=task.name, is_optional=task.is_optional, seconds=task.seconds
                )
        await asyncio.sleep(BEAT_SECONDS)


async def current_failures(db: Reader) -> list[FailingTask]:
    """Return the tasks that are failing in any process of the service."""
    return [FailingTask(*row) for row in await db.rows(_CURRENT)]

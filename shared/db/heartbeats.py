"""Heartbeats, by which the API's processes know whether the background parts of their service are running."""

import asyncio
from collections.abc import Callable, Sequence

from sqlalchemy import Column, String, Table

from shared.db.base import Instant, new_metadata
from shared.db.database import Database

BEAT_SECONDS = 5
STALE_SECONDS = 30

metadata = new_metadata()

heartbeats = Table(
    "heartbeats",
    metadata,
    Column("part", String(40), primary_key=True),
    Column("seen_at", Instant, nullable=False),
)

HEARTBEAT_AGE = """
    SELECT extract(epoch FROM clock_timestamp() - coalesce(min(seen_at), pg_postmaster_start_time()))
    FROM heartbeats
"""
"""Query for the seconds since the oldest heartbeat. Replicas share a row, so it grows only if all have stopped."""

_BEAT = """
    INSERT INTO heartbeats (part, seen_at)
    SELECT part, clock_timestamp() FROM unnest(CAST(:parts AS text[])) AS part
    ON CONFLICT (part) DO UPDATE SET seen_at = excluded.seen_at
    RETURNING part
"""


async def send_heartbeats(database: Database, working: Callable[[], Sequence[str]]) -> None:
    """Record which parts of this process are ``working``, until cancelled. A change is recorded within a second."""
    while True:
        parts = sorted(working())
        async with database.read() as db:  # autocommit
            await db.rows(_BEAT, parts=parts)

        for _ in range(BEAT_SECONDS):
            await asyncio.sleep(1)
            if sorted(working()) != parts:
                break

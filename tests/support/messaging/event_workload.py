"""A workload of transactions that publish events. Some roll back, to check that only committed events are sent."""

import asyncio
import random

from sqlalchemy import text

from shared.db.database import Database
from tests.support.messaging.event_effects import Effect
from tests.support.messaging.events import a_numbered_event

TABLES = (
    "CREATE TABLE things (id text PRIMARY KEY, n integer NOT NULL)",
    "INSERT INTO things SELECT 'thing-' || i, 0 FROM generate_series(1, {aggregates}) AS i",
)
EFFECTS = (
    "CREATE TABLE effects (position bigint GENERATED ALWAYS AS IDENTITY,"
    " aggregate_id text NOT NULL, number integer NOT NULL)"
)
_COUNT_UP = text("UPDATE things SET n = n + 1 WHERE id = :id RETURNING n")


class RolledBack(Exception):
    """Raised inside a transaction to roll it back."""


async def create_workload_tables(
    publisher: Database, listener: Database, *, aggregates: int
) -> None:
    """Create the publisher's table ``things`` and the consumer's table ``effects``."""
    async with publisher.begin() as tx:
        for statement in TABLES:
            await tx.run(text(statement.format(aggregates=aggregates)))
    async with listener.begin() as tx:
        await tx.run(text(EFFECTS))


async def run_transactions(
    publisher: Database, *, transactions: int, aggregates: int, writers: int = 8
) -> set[Effect]:
    """Run concurrent transactions that each publish an event, and roll back about 30% of them.

    Return the effects that the committed transactions should have on the consumer.
    """
    rng = random.Random(7)
    plan = [(rng.randrange(aggregates) + 1, rng.random() < 0.3) for _ in range(transactions)]
    waiting = iter(plan)
    committed: set[Effect] = set()

    async def write() -> None:
        for thing, rolls_back in waiting:
            try:
                async with publisher.begin() as tx:
                    number = await tx.value(_COUNT_UP, id=f"thing-{thing}")
                    assert isinstance(number, int)
                    await tx.publish(a_numbered_event(f"thing-{thing}", number))
                    if rolls_back:
                        raise RolledBack
                committed.add(Effect(f"thing-{thing}", number))
            except RolledBack:
                pass

    await asyncio.gather(*(write() for _ in range(writers)))
    return committed


async def recorded_effects(listener: Database) -> list[Effect]:
    """Return the effects of handled events from the consumer's database, in the order they were recorded."""
    async with listener.begin() as tx:
        rows = await tx.rows(text("SELECT * FROM effects ORDER BY position"))
        return [Effect(row.aggregate_id, row.number) for row in rows]

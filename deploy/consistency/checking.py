"""The part of ``gongyue check`` that compares the databases. It tells lost events from those that are on their way."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace

from deploy.consistency.comparison import Difference
from deploy.consistency.survey import enabled, open_databases, take_survey
from shared.db.database import Database
from shared.http.server.health import is_migrated
from shared.messaging.rabbit import QueuesHidden, read_queues
from shared.service.declaration import Service

POLL_SECONDS = 0.25
QUIET_POLLS = 8
"""How often a consumer must be seen idle, with an empty queue, before an event that it lacks counts as lost."""

MAX_POLLS = 40


async def lasting_differences(services: Sequence[Service]) -> list[str]:
    """Describe where the databases disagree. An unusable database is left out, because its own check reports it."""
    services = enabled(services)
    async with open_databases(services) as databases:
        usable = [
            service for service in services if await _is_usable(service, databases[service.name])
        ]
        survey = await take_survey({service.name: databases[service.name] for service in usable})

        confirmed = await asyncio.gather(
            *(_confirm(service, databases[service.name], survey.differences) for service in usable)
        )

    differences = [difference for of_consumer in confirmed for difference in of_consumer]
    return replace(survey, differences=differences).describe()


async def _is_usable(service: Service, database: Database) -> bool:
    try:
        async with database.read() as db:
            return await is_migrated(db, service.migrations)
    except Exception:  # the check of this database reports the cause
        return False


async def _confirm(
    consumer: Service, database: Database, differences: Sequence[Difference]
) -> list[Difference]:
    """Recheck where a consumer's events differ from the publishers', and drop missing events that arrived or still may."""
    suspected = [difference for difference in differences if difference.consumer == consumer.name]
    publishers_by_event_id = {
        event.id: difference.publisher
        for difference in suspected
        for event in difference.missing.values()
    }
    absent_ids = await _never_arriving(consumer, database, publishers_by_event_id)

    confirmed = []
    for difference in suspected:
        still_missing = {
            sequence: event
            for sequence, event in difference.missing.items()
            if event.id in absent_ids
        }
        confirmed.append(replace(difference, missing=still_missing))
    return confirmed


async def _never_arriving(
    consumer: Service, database: Database, awaited: dict[str, str]
) -> set[str]:
    """Poll the consumer, and return the events that it still lacks when it has nothing left to receive.

    ``awaited`` maps event ids to their publishers.
    """
    quiet_polls = 0
    for _ in range(MAX_POLLS):
        previous_count = len(awaited)
        awaited = await _not_received(database, awaited)
        if not (awaited and consumer.suite.has_broker):  # without a broker, published means stored
            return set(awaited)
        if await _has_backlog(consumer):
            break

        if len(awaited) < previous_count:
            quiet_polls = 0
        elif not await _is_receiving(database):
            quiet_polls += 1
        if quiet_polls == QUIET_POLLS:
            return set(await _not_received(database, awaited))
        await asyncio.sleep(POLL_SECONDS)

    # The consumer is still busy, so no event can be called lost.
    return set()


async def _not_received(database: Database, publishers_by_id: dict[str, str]) -> dict[str, str]:
    async with database.read() as db:
        rows = await db.rows(
            """
            SELECT id, publisher FROM unnest(CAST(:ids AS text[]), CAST(:publishers AS text[])) AS a (id, publisher)
            WHERE NOT EXISTS (SELECT FROM incoming_events WHERE source = publisher AND event_id = id)
            """,
            ids=list(publishers_by_id),
            publishers=list(publishers_by_id.values()),
        )
    return {row.id: row.publisher for row in rows}


async def _has_backlog(consumer: Service) -> bool:
    try:
        queues = await read_queues(consumer.suite.broker(), [consumer.name])
    except QueuesHidden:  # a consumer with a backlog is still seen receiving
        return False
    return any(queue.messages for queue in queues.values() if queue)


async def _is_receiving(database: Database) -> bool:
    """Check whether a transaction is writing to the event inbox. The broker does not count the messages behind it."""
    async with database.read() as db:
        is_writing: bool = await db.value("""
            SELECT EXISTS (
                SELECT FROM pg_locks JOIN pg_database AS d ON d.oid = database
                WHERE d.datname = current_database() AND relation = CAST('incoming_events' AS regclass)
                  AND mode = 'RowExclusiveLock')
            """)
    return is_writing

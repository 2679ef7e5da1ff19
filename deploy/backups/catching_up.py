"""Brings the other services' copies of the register and the officers up to date, without starting the services."""

import asyncio
from collections.abc import Sequence

from deploy.consistency.survey import REGISTER, Databases, enabled, open_databases
from shared.contracts.catalog import is_sent_to
from shared.db.database import Database
from shared.messaging.handler import MAX_BATCH_EVENTS, EventDispatcher
from shared.messaging.ingestor import store_messages
from shared.messaging.unknown_events import UnknownEvents
from shared.service.declaration import Service

RETRY_PAUSES = (0, 2, 7)
"""The seconds before each round. An event that comes before one that it depends on is retried a moment later."""


async def catch_up(services: Sequence[Service]) -> list[str]:
    """Let the other services handle membership's unpublished events, and return the names of those that could not.

    The events stay in the outbox. When the relay publishes them, they are duplicates.
    """
    consumers = [service for service in enabled(services) if service.name != REGISTER]
    async with open_databases(services) as databases:
        await _copy_unpublished_events(databases, consumers)
        return [
            consumer.name
            for consumer in consumers
            if not await _handle_inbox(consumer, databases[consumer.name])
        ]


async def _copy_unpublished_events(databases: Databases, consumers: Sequence[Service]) -> None:
    position = 0
    while True:
        async with databases[REGISTER].read() as db:
            events = await db.rows(
                """
                SELECT position, type, aggregate_id, body FROM outgoing_events
                WHERE published_at IS NULL AND position > :position ORDER BY position LIMIT :most
                """,
                position=position,
                most=MAX_BATCH_EVENTS,
            )
        if not events:
            return

        for consumer in consumers:
            bodies = [
                event.body.encode()
                for event in events
                if is_sent_to(consumer.name, event.type, event.aggregate_id)
            ]
            async with databases[consumer.name].begin() as tx:
                await store_messages(tx, bodies)
        position = events[-1].position


async def _handle_inbox(consumer: Service, database: Database) -> bool:
    """Handle the events in a service's inbox, and return whether none of membership's is left."""
    handlers = consumer.all_handlers()
    await UnknownEvents(database, handlers).requeue()
    dispatcher = EventDispatcher(database, handlers)

    for pause in RETRY_PAUSES:
        await asyncio.sleep(pause)
        while await dispatcher.handle_waiting():
            pass

        async with database.read() as db:
            has_pending = await db.value(
                "SELECT EXISTS (SELECT FROM incoming_events WHERE source = :source AND status = 'pending')",
                source=REGISTER,
            )
        if not has_pending:
            return True
    return False

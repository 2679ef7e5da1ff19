"""An outbox relay that publishes a batch with confirms, and commits once.

It leaves out the order between the events of one aggregate when several relays run, and the retained history.
"""

import asyncio

import aio_pika
import asyncpg
from aio_pika.abc import AbstractExchange

TABLES = """
    CREATE TABLE outbox (position bigserial PRIMARY KEY, id text, routing_key text, body bytea, published_at timestamptz);
    CREATE INDEX ON outbox (position) WHERE published_at IS NULL
"""
_CLAIM = """
    UPDATE outbox SET published_at = now() WHERE position = ANY (ARRAY(
        SELECT position FROM outbox WHERE published_at IS NULL ORDER BY position LIMIT 500 FOR UPDATE SKIP LOCKED))
    RETURNING position, id, routing_key, body
"""


async def relay(pool: asyncpg.Pool, exchange: AbstractExchange) -> None:
    """Publish all waiting events. A batch is committed after the broker has confirmed it."""
    while True:
        async with pool.acquire() as db, db.transaction():
            if not (rows := sorted(map(tuple, await db.fetch(_CLAIM)))):
                return
            await asyncio.gather(
                *(exchange.publish(_message(id, body), key) for _, id, key, body in rows)
            )


def _message(id: str, body: bytes) -> aio_pika.Message:
    durable = aio_pika.DeliveryMode.PERSISTENT
    return aio_pika.Message(
        body, message_id=id, content_type="application/json", delivery_mode=durable
    )

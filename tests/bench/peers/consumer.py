"""A consumer that writes each batch in one statement. It skips duplicates, and the newest version of a member wins.

It leaves out validation, the register's history and hash chain, and the detection of missing events.
"""

import asyncio

import aio_pika
import asyncpg
from aio_pika.abc import AbstractIncomingMessage

from tests.bench.peers.database import next_batch

TABLES = """
    CREATE TABLE handled (id text PRIMARY KEY);
    CREATE TABLE members (id text PRIMARY KEY, name_zh text, name_en text, sectors jsonb, version integer)
"""
_STORE = """
    WITH batch AS (SELECT id, body::jsonb -> 'data' AS data FROM unnest($1::text[], $2::text[]) AS t (id, body)),
         unseen AS (INSERT INTO handled SELECT id FROM batch ON CONFLICT DO NOTHING RETURNING id)
    INSERT INTO members AS old
    SELECT DISTINCT ON (1) data ->> 'member_id', data ->> 'legal_name_zh', data ->> 'legal_name_en', data -> 'sectors',
           (data -> 'register_version')::integer
    FROM batch WHERE id IN (TABLE unseen) ORDER BY 1, 5 DESC
    ON CONFLICT (id) DO UPDATE
    SET (name_zh, name_en, sectors, version) = (excluded.name_zh, excluded.name_en, excluded.sectors, excluded.version)
    WHERE old.version < excluded.version
"""


async def consume(broker: str, queue: str, pool: asyncpg.Pool, messages: int) -> None:
    """Store and acknowledge this many messages."""
    arrived = asyncio.Queue[AbstractIncomingMessage]()
    async with await aio_pika.connect(broker) as connection:
        channel = await connection.channel()
        await channel.set_qos(prefetch_count=500)
        await (await channel.get_queue(queue)).consume(arrived.put)
        while messages:
            batch = await next_batch(arrived)
            ids, bodies = [m.message_id for m in batch], [m.body.decode() for m in batch]
            await pool.execute(_STORE, ids, bodies)
            await batch[-1].ack(multiple=True)
            messages -= len(batch)

"""Writes rows or messages for some seconds, retrying each until it is confirmed: ``write.py rows 20``.

Prints the number of writes and the longest wait. ``test_cluster.py`` runs this script in a container.
"""

import asyncio
import sys
import time
from collections.abc import Awaitable, Callable
from zoneinfo import ZoneInfo

import aio_pika
from sqlalchemy import text

from deploy.service_definitions import services
from shared.db.database import Database
from shared.messaging.bus import BusMessage, PublishResult
from shared.messaging.rabbit import EVENTS_EXCHANGE, RabbitBus, queue_name

PAUSE_SECONDS, PATIENCE_SECONDS = 0.05, 60
TYPE = "cases.matter.updated.v1"
INSERT = text("""
    INSERT INTO idempotency_keys (principal, operation, key, fingerprint, status, headers, body)
    VALUES ('test', '', :key, '', 200, '{}', '')
""")

Write = Callable[[str], Awaitable[None]]


async def write_all(write: Write, seconds: float) -> None:
    """Call ``write`` with new keys for ``seconds``, retrying each failed call with the same key."""
    ends, longest, number = time.monotonic() + seconds, 0.0, 0
    while time.monotonic() < ends:
        began = time.monotonic()
        while True:
            try:
                await write(f"{number}-{began}")
                break
            except Exception as error:  # the test kills servers during the run
                if time.monotonic() > ends + PATIENCE_SECONDS:
                    raise
                print(type(error).__name__, file=sys.stderr)
                await asyncio.sleep(PAUSE_SECONDS)
        longest, number = max(longest, time.monotonic() - began), number + 1
        await asyncio.sleep(PAUSE_SECONDS)
    print(number, round(longest, 1))


async def bind(url: str) -> None:
    """Bind the queue of the notifications service to the test's event type, as the running service would."""
    async with await aio_pika.connect(url) as connection:
        queue = await (await connection.channel()).get_queue(queue_name("notifications"))
        await queue.bind(EVENTS_EXCHANGE, TYPE)


async def main(what: str, seconds: float) -> None:
    membership = next(service for service in services() if service.name == "membership")
    database = Database(membership.settings.database_url.get_secret_value(), zone=ZoneInfo("UTC"))
    broker = membership.suite.broker_url.get_secret_value()
    bus = RabbitBus(broker)
    if what == "messages":
        await bind(broker)

    async def insert(key: str) -> None:
        async with database.begin() as tx:
            await tx.run(INSERT, key=key)

    async def publish(key: str) -> None:
        (result,) = await bus.publish([BusMessage(key, TYPE, b"{}", mandatory=True)])
        if result is not PublishResult.ACCEPTED:
            raise RuntimeError(result.value)

    await write_all(insert if what == "rows" else publish, seconds)
    await database.close()
    await bus.close()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], float(sys.argv[2])))

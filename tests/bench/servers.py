"""The servers for the benchmark: a RabbitMQ node, and a PostgreSQL server with durable commits."""

import asyncio
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import aio_pika
from aio_pika.abc import AbstractIncomingMessage

from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.broker import RabbitNode
from shared.contracts.catalog import bindings_of
from shared.db.database import Database
from shared.db.migration_runner import upgrade
from shared.messaging.rabbit import EVENTS_EXCHANGE, queue_name
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.postgres import ZONE, TestPostgres

DRAINING_SECONDS = 30.0


class DurablePostgres(TestPostgres):
    """The test PostgreSQL server, configured to flush every commit to disk."""

    def __init__(self) -> None:
        super().__init__()
        self._folder = None
        self.server = EmbeddedPostgres()

    def start_clock(self, url: str) -> None:
        """Keep the system time: a real installation has no test clock, and the benchmarks' SQL uses ``now()``."""


class Servers:
    """The running servers. ``postgres``: the PostgreSQL server. ``broker``: the URL of the RabbitMQ node."""

    def __init__(self, postgres: DurablePostgres, broker: str) -> None:
        self.postgres = postgres
        self.broker = broker

    async def new_database(self) -> str:
        """The URL of a new database with the tables that all services share."""
        return await asyncio.to_thread(self.postgres.new_database)

    async def migrated(self, service: str, migrations: Path) -> str:
        """The URL of a new, migrated database of ``service``."""
        return await asyncio.to_thread(
            self.postgres.clone, service, lambda url: upgrade(url, migrations)
        )

    async def listening_queue(self, service: str) -> str:
        """Create the queue of ``service``, empty and with its bindings. Returns the queue's name."""
        await fresh_topology(self.broker, [service])
        connection = await aio_pika.connect(self.broker)
        async with connection:
            channel = await connection.channel()
            queue = await channel.get_queue(queue_name(service))
            for key in bindings_of(service):
                await queue.bind(EVENTS_EXCHANGE, key)
        return queue.name

    async def drain(self, queue_name: str, expected: int) -> list[str]:
        """Consume messages from a queue until ``expected`` have arrived or the time is up. Return their ids."""
        ids: list[str] = []
        complete = asyncio.Event()

        async def take(message: AbstractIncomingMessage) -> None:
            ids.append(str(message.message_id))
            if len(ids) >= expected:
                complete.set()

        connection = await aio_pika.connect(self.broker)
        async with connection:
            channel = await connection.channel()
            queue = await channel.get_queue(queue_name)
            await queue.consume(take, no_ack=True)
            with suppress(TimeoutError):  # the caller compares the counts
                await asyncio.wait_for(complete.wait(), DRAINING_SECONDS)
        return ids


def open_database(url: str) -> Database:
    """Open the database at ``url`` as a service does."""
    return Database(url, zone=ZONE)


@contextmanager
def running_servers(folder: Path) -> Iterator[Servers]:
    """Run both servers until the block ends. Their files are below ``folder``, which must be on a disk."""
    folder.mkdir(parents=True, exist_ok=True)
    before = tempfile.tempdir
    with tempfile.TemporaryDirectory(dir=folder.resolve(), ignore_cleanup_errors=True) as own:
        tempfile.tempdir = own
        postgres = DurablePostgres()
        try:
            postgres.server.start()
            with RabbitNode() as node:
                yield Servers(postgres, node.url)
        finally:
            postgres.stop()
            tempfile.tempdir = before

"""A service's database engine, with context managers for reads and transactions."""

import asyncio
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any
from weakref import WeakSet
from zoneinfo import ZoneInfo

from asyncpg import InternalClientError, PostgresError
from sqlalchemy import ExceptionContext
from sqlalchemy.event import listen
from sqlalchemy.exc import DBAPIError, InvalidatePoolError
from sqlalchemy.ext.asyncio import AsyncConnection, AsyncEngine

from shared.db.connections import CONNECT_SECONDS, create_engine
from shared.db.errors import DISK_FULL, driver_error, handle_error, sqlstate_of
from shared.db.transaction import CACHED_STATEMENTS, Reader, Transaction
from shared.db.wakeups import Wakeups
from shared.kernel.pending import AwaitsSecondOfficer

_SETTINGS = """
    SET statement_timeout = '60s'; SET lock_timeout = '15s'; SET idle_in_transaction_session_timeout = '30s';
    SET jit = off;
    SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3;
    SET tcp_user_timeout = '60s'
"""
"""The settings of each new connection. PgBouncer rejects them as startup parameters.

Once the tables are large, PostgreSQL overestimates the queries of lists, and would take longer to compile them (JIT)
than to run them. With the TCP settings, it notices within a minute that a service closed a connection while the network
was down.
"""

_TRANSIENT_SQLSTATE_CLASSES = ("08", "53", "55", "57")
"""SQLSTATE classes that indicate a transient connection failure in PostgreSQL or PgBouncer."""
DISK_FULL_SECONDS = 60


class Database:
    """A service's database: its connection pool, its transactions and the wake-ups for background workers."""

    def __init__(
        self,
        url: str,
        *,
        zone: ZoneInfo,
        pool_size: int = 10,
        application: str = "gongyue",
    ) -> None:
        self._zone = zone
        self.engine: AsyncEngine = create_engine(
            url,
            pool_size=pool_size + pool_size // 2 + 1,  # one extra for LISTEN
            max_overflow=0,  # overflow connections would be closed after each use
            pool_timeout=5,
            pool_use_lifo=True,  # the last connection has the statements prepared and its caches filled
            query_cache_size=CACHED_STATEMENTS,
            hide_parameters=True,  # keep personal data out of logged errors
            driver_options={
                "timeout": CONNECT_SECONDS,
                "server_settings": {"application_name": application, "TimeZone": "UTC"},
            },
        )

        self._driver_connections: WeakSet[Any] = WeakSet()
        listen(self.engine.sync_engine, "connect", self._prepare_connection, insert=True)
        listen(self.engine.sync_engine, "checkout", _discard_unusable)
        listen(self.engine.sync_engine, "handle_error", handle_error)
        listen(self.engine.sync_engine, "handle_error", self._note_full_disk)

        self.wakeups = Wakeups(self.engine, self.read)
        self._full_until = 0.0

    @property
    def is_full(self) -> bool:
        """Whether a statement failed within the last minute because the disk is full. Reads still work in that
        state.
        """
        return time.monotonic() < self._full_until

    @asynccontextmanager
    async def read(self) -> AsyncIterator[Reader]:
        """Yield a ``Reader`` in autocommit mode. Each statement sees the data committed before it started."""
        async with _connected(self.engine) as connection:
            # Skip BEGIN and COMMIT.
            await connection.execution_options(isolation_level="AUTOCOMMIT")
            yield Reader(connection, self._zone)

    @asynccontextmanager
    async def begin(self) -> AsyncIterator[Transaction]:
        """Yield a transaction that commits at the end of the block, or rolls back if the block raises."""
        async with self.begin_untimed() as tx:
            await tx.read_clock()
            yield tx

    @asynccontextmanager
    async def begin_untimed(self) -> AsyncIterator[Transaction]:
        """Yield a transaction like ``begin``, but skip the query that reads the clock.

        The caller must set ``tx.now`` if it is needed.
        """
        async with _connected(self.engine) as connection:  # rolls back on close
            tx = Transaction(connection, self._zone)
            yield tx
            if tx.approval_request is not None:
                raise AwaitsSecondOfficer
            await connection.commit()

        if tx.wakes:
            self.wakeups.wake(tx.wakes)

    async def close(self) -> None:
        """Close all connections, including those in use and those whose initial statements were cancelled."""
        await self.engine.dispose()
        for driver in self._driver_connections:
            if not driver.is_closed():
                driver.terminate()

    def _prepare_connection(self, connection: Any, _record: object) -> None:
        self._driver_connections.add(connection.driver_connection)
        connection.run_async(lambda driver: driver.execute(_SETTINGS, timeout=CONNECT_SECONDS))

    def _note_full_disk(self, context: ExceptionContext) -> None:
        if sqlstate_of(context.original_exception) == DISK_FULL:
            self._full_until = time.monotonic() + DISK_FULL_SECONDS


@asynccontextmanager
async def _connected(engine: AsyncEngine) -> AsyncIterator[AsyncConnection]:
    """Yield a connection from the pool.

    The connection is discarded if the block is cancelled, because a statement may still be running on it.
    """
    connection = await _connect(engine)
    try:
        yield connection
    except asyncio.CancelledError:
        await connection.invalidate()
        raise
    finally:
        await connection.close()


async def _connect(engine: AsyncEngine) -> AsyncConnection:
    """Check out a connection from the pool.

    Raise ``ConnectionError`` if the database is unreachable, is starting or stopping, or has no free connections.
    """
    try:
        return await engine.connect()
    except ConnectionError, TimeoutError:
        raise
    except (OSError, DBAPIError, InternalClientError, PostgresError) as error:
        # OSError covers a missing socket file, no route to the host and an unknown host name.
        sqlstate = sqlstate_of(error)
        if sqlstate and sqlstate[:2] not in _TRANSIENT_SQLSTATE_CLASSES:
            raise
        cause = driver_error(error)
        raise ConnectionError(f"{type(cause).__name__}: {cause}") from error


def _discard_unusable(connection: Any, _record: object, _proxy: object) -> None:
    """Make the pool discard connections that are closed or still in a transaction, without sending a query."""
    driver = connection.driver_connection
    if driver.is_closed() or driver.is_in_transaction():
        raise InvalidatePoolError

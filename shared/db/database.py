"""The database of a service: its engine, and the context managers that give a reader or a transaction."""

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
from sqlalchemy.ext.asyncio import AsyncConnection, AsyncEngine, create_async_engine

from shared.db.errors import DISK_FULL, driver_error, handle_error, sqlstate_of
from shared.db.transaction import CACHED_STATEMENTS, Reader, Transaction
from shared.db.wakeups import Wakeups
from shared.kernel.pending import AwaitsSecondOfficer

_LIMITS = """
    SET statement_timeout = '60s'; SET lock_timeout = '15s'; SET idle_in_transaction_session_timeout = '30s'
"""
"""Sent once on each connection. PgBouncer refuses connections that set them at the start."""

CONNECT_SECONDS = 5
_TEMPORARY = ("08", "53", "55", "57")
"""Classes of SQLSTATE with which PostgreSQL and PgBouncer refuse a connection that they may accept later."""
FULL_SECONDS = 60


class Database:
    """The database of a service: connection pool, transactions and wake-ups."""

    def __init__(
        self,
        url: str,
        *,
        zone: ZoneInfo,
        pool_size: int = 10,
        application: str = "gongyue",
    ) -> None:
        self._zone = zone
        self.engine: AsyncEngine = create_async_engine(
            url,
            pool_size=pool_size + pool_size // 2 + 1,  # one receives wake-ups
            max_overflow=0,  # overflow connections would be closed after each use
            pool_timeout=5,
            query_cache_size=CACHED_STATEMENTS,
            hide_parameters=True,  # they can be personal data, and errors are logged
            connect_args={
                "timeout": CONNECT_SECONDS,
                "server_settings": {"application_name": application, "TimeZone": "UTC"},
            },
        )
        self._opened: WeakSet[Any] = WeakSet()
        listen(self.engine.sync_engine, "connect", self._prepare_opened, insert=True)
        listen(self.engine.sync_engine, "checkout", _refuse_unusable)
        listen(self.engine.sync_engine, "handle_error", handle_error)
        listen(self.engine.sync_engine, "handle_error", self._note_full_disk)
        self.wakeups = Wakeups(self.engine, self.read)
        self._full_until = 0.0

    @property
    def is_full(self) -> bool:
        """True if a statement failed in the last minute because the disk is full. Reading still works then."""
        return time.monotonic() < self._full_until

    @asynccontextmanager
    async def read(self) -> AsyncIterator[Reader]:
        """Read without a transaction. Each statement sees the data that is committed when it starts."""
        async with _connected(self.engine) as connection:
            await connection.execution_options(isolation_level="AUTOCOMMIT")  # no BEGIN and COMMIT
            yield Reader(connection, self._zone)

    @asynccontextmanager
    async def begin(self) -> AsyncIterator[Transaction]:
        """A transaction. It is committed at the end of the block, and rolled back if the block raises."""
        async with self.begin_untimed() as tx:
            await tx.read_clock()
            yield tx

    @asynccontextmanager
    async def begin_untimed(self) -> AsyncIterator[Transaction]:
        """The same, but without reading the clock, which saves a query. The block must set ``tx.now`` itself."""
        async with _connected(self.engine) as connection:  # closing it rolls back
            tx = Transaction(connection, self._zone)
            yield tx
            if tx.approval_request is not None:
                raise AwaitsSecondOfficer
            await connection.commit()
        if tx.wakes:
            self.wakeups.wake(tx.wakes)

    async def close(self) -> None:
        """Close all connections, also those in use, and those whose first statements were cancelled."""
        await self.engine.dispose()
        for driver in self._opened:
            if not driver.is_closed():
                driver.terminate()

    def _prepare_opened(self, connection: Any, _record: object) -> None:
        self._opened.add(connection.driver_connection)
        connection.run_async(lambda driver: driver.execute(_LIMITS, timeout=CONNECT_SECONDS))

    def _note_full_disk(self, context: ExceptionContext) -> None:
        if sqlstate_of(context.original_exception) == DISK_FULL:
            self._full_until = time.monotonic() + FULL_SECONDS


@asynccontextmanager
async def _connected(engine: AsyncEngine) -> AsyncIterator[AsyncConnection]:
    """A pooled connection. It is discarded if the block is cancelled, because a statement may still be running on it."""
    connection = await _connect(engine)
    try:
        yield connection
    except asyncio.CancelledError:
        await connection.invalidate()
        raise
    finally:
        await connection.close()


async def _connect(engine: AsyncEngine) -> AsyncConnection:
    """Raises ConnectionError if the database is unreachable, is starting or stopping, or has no connection left."""
    try:
        return await engine.connect()
    except (ConnectionError, TimeoutError):
        raise
    except (OSError, DBAPIError, InternalClientError, PostgresError) as error:
        # OSError: there is no socket file or no route, or the host name is unknown
        if (sqlstate_of(error) or "08")[:2] not in _TEMPORARY:
            raise
        cause = driver_error(error)
        raise ConnectionError(f"{type(cause).__name__}: {cause}") from error


def _refuse_unusable(connection: Any, _record: object, _proxy: object) -> None:
    """Make the pool discard connections that are closed or still in a transaction. This needs no query."""
    driver = connection.driver_connection
    if driver.is_closed() or driver.is_in_transaction():
        raise InvalidatePoolError

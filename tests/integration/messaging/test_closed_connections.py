"""The connection pool recovers when the database server closes connections."""

from collections.abc import Awaitable, Callable

from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from shared.db.database import Database
from tests.support.eventually import eventually

END_OTHERS = text(
    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
    " WHERE datname = current_database() AND pid <> pg_backend_pid()"
)


async def test_closed_connections_are_not_reused(
    new_database: Callable[[], Awaitable[Database]],
) -> None:
    database = await new_database()
    async with database.begin(), database.begin(), database.begin():
        pass  # now the pool holds three connections
    async with database.begin() as tx:
        assert await tx.value(END_OTHERS) == 2, "the server closes the two idle connections"

    async def all_work() -> bool:
        try:
            for _ in range(4):
                async with database.begin() as one, database.begin() as other:
                    assert one.now
                    assert other.now
        except DBAPIError:  # the pool has not noticed yet that the connection is closed
            return False
        return True

    await eventually(all_work)

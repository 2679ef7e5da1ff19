"""Servers of the whole run, and what every tier needs."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator

import pytest

from shared import logs
from shared.db.database import Database
from tests.support.broker import RabbitNode
from tests.support.declared_responses import Received, recording, undeclared
from tests.support.postgres import ZONE, TestPostgres

logs.configure(json=False, level="WARNING")


@pytest.fixture(scope="session")
def postgres() -> Iterator[TestPostgres]:
    """One PostgreSQL server for the run."""
    postgres = TestPostgres()
    postgres.server.start()
    yield postgres
    postgres.stop()


@pytest.fixture(autouse=True)
def _databases_end_with_their_test(request: pytest.FixtureRequest) -> Iterator[None]:
    if "postgres" not in request.fixturenames:
        yield
        return
    postgres: TestPostgres = request.getfixturevalue("postgres")
    with postgres.giving_back():
        yield


@pytest.fixture(scope="session", autouse=True)
def received_responses() -> Iterator[set[Received]]:
    with recording() as received:
        yield received


@pytest.fixture(autouse=True)
def _responses_are_declared(received_responses: set[Received]) -> Iterator[None]:
    yield
    differences = {undeclared(received_responses.pop()) for _ in range(len(received_responses))} - {
        None
    }
    assert not differences, "correct the @declares of these routes"


@pytest.fixture(scope="session")
def rabbit() -> Iterator[RabbitNode]:
    """One RabbitMQ node for the run; tests that break it start their own."""
    with RabbitNode() as node:
        yield node


@pytest.fixture
async def new_database(postgres: TestPostgres) -> AsyncIterator[Callable[[], Awaitable[Database]]]:
    """Makes databases that have the floor's tables only; closed when the test ends."""
    opened: list[Database] = []

    async def make() -> Database:
        opened.append(Database(await asyncio.to_thread(postgres.new_database), zone=ZONE))
        return opened[-1]

    yield make
    for database in opened:
        await database.close()


@pytest.fixture(scope="session")
def second_node() -> Iterator[RabbitNode]:
    """A second node of RabbitMQ."""
    with RabbitNode() as node:
        yield node


@pytest.fixture
def breakable_rabbit(second_node: RabbitNode) -> RabbitNode:
    """A node that a test can kill. The next test gets a new one."""
    if not second_node.is_running:
        second_node.stop()
    second_node.start()
    return second_node

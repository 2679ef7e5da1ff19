"""Session-wide servers, and fixtures shared by all test tiers."""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import AsyncExitStack

import pytest
import pytest_asyncio
from hypothesis import HealthCheck, settings

from deploy.trial.broker import RabbitNode
from shared import logs
from shared.db.database import Database
from tests.support.checks.declared_responses import Received, declaration_mismatch, record_responses
from tests.support.postgres import TestPostgres, shared_tables
from tests.support.reused_databases import NewDatabases, ReusedDatabases

logs.configure(json=False, level="WARNING")

# Property tests try the same examples in every run, and no result depends on the machine's speed. `make soak` selects
# the variant "random" with --hypothesis-profile.
REPEATABLE = settings(
    derandomize=True,
    database=None,
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow],
    print_blob=True,
)
settings.register_profile("repeatable", REPEATABLE)
settings.register_profile("random", REPEATABLE, derandomize=False)
settings.load_profile("repeatable")


@pytest.fixture(scope="session")
def postgres() -> Iterator[TestPostgres]:
    """The PostgreSQL server shared by all tests."""
    postgres = TestPostgres()
    postgres.server.start()
    yield postgres
    postgres.stop()


@pytest_asyncio.fixture(loop_scope="session", scope="session")
async def reused_databases(postgres: TestPostgres) -> AsyncIterator[ReusedDatabases]:
    async with AsyncExitStack() as stack:
        yield ReusedDatabases(postgres, stack)


@pytest.fixture
def databases(
    request: pytest.FixtureRequest, postgres: TestPostgres, reused_databases: ReusedDatabases
) -> NewDatabases:
    """The source of a service's database. It reuses one, unless the test is marked ``own_database``."""
    is_own = request.node.get_closest_marker("own_database")
    return NewDatabases(postgres) if is_own else reused_databases


@pytest.fixture(autouse=True)
def _release_databases(request: pytest.FixtureRequest) -> Iterator[None]:
    if "postgres" not in request.fixturenames:
        yield
        return
    postgres: TestPostgres = request.getfixturevalue("postgres")
    with postgres.temporary_databases():
        yield


@pytest.fixture(scope="session", autouse=True)
def received_responses() -> Iterator[set[Received]]:
    with record_responses() as received:
        yield received


@pytest.fixture(autouse=True)
def _responses_are_declared(received_responses: set[Received]) -> Iterator[None]:
    yield
    differences = {
        declaration_mismatch(received_responses.pop()) for _ in range(len(received_responses))
    } - {None}
    assert not differences, "correct the @declares of these routes"


@pytest.fixture(scope="session")
def rabbit() -> Iterator[RabbitNode]:
    """The RabbitMQ node shared by all tests. Tests that break the broker use a separate node."""
    with RabbitNode() as node:
        yield node


@pytest.fixture
async def new_database(postgres: TestPostgres) -> AsyncIterator[Callable[[], Awaitable[Database]]]:
    """A factory of databases that contain only the tables common to all services. They are closed after the test."""
    async with AsyncExitStack() as stack:
        yield lambda: stack.enter_async_context(shared_tables(postgres))


@pytest.fixture(scope="session")
def second_node() -> Iterator[RabbitNode]:
    """A second node of RabbitMQ."""
    with RabbitNode() as node:
        yield node


@pytest.fixture
def breakable_rabbit(second_node: RabbitNode) -> RabbitNode:
    """A RabbitMQ node that a test may kill. It is restarted for the next test."""
    if not second_node.is_running:
        second_node.stop()
    second_node.start()
    return second_node

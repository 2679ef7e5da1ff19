"""The server sends a successful response only after the commit. A failed commit leads to an error and stores
nothing.
"""

import ast
import asyncio
from collections.abc import AsyncIterator, Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

import pytest
import pytest_asyncio
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.ext.asyncio import AsyncConnection

from shared.http.app_state import service_state
from shared.http.errors.problems import MEDIA_TYPE
from shared.service.background import ServicePart
from tests.support.postgres import TestPostgres
from tests.support.requests.joining import EMAIL_SIGN_IN_OPERATIONS
from tests.support.requests.registry import READS, REQUESTS, Operation
from tests.support.requests.text import FOUNDING_OPERATIONS
from tests.support.requests.world import Request, World, fresh_services, running_world

pytestmark = pytest.mark.slow

in_module_loop = pytest.mark.asyncio(loop_scope="module")

ROOT = Path(__file__).parents[3]
READ_BY_POST = {("cases", "read_oversight_answers")}  # POST keeps the code out of the URL
WRITES = [
    operation
    for operation in REQUESTS
    if operation not in READS | FOUNDING_OPERATIONS | EMAIL_SIGN_IN_OPERATIONS
]
ONE_OF_EACH = {service: (service, name) for service, name in reversed(WRITES)}.values()
"""One write operation per service. This is enough because all operations use the same route class."""

ANY_ERROR, DISK_FULL = "P0001", "53100"
STATUS_BY_SQLSTATE = {ANY_ERROR: 500, DISK_FULL: 503}

TABLES = "SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'refusal'"
CONTENT = """
SELECT '{0}' AS name, count(*) AS rows,
       md5(coalesce(string_agg(t::text, '|' ORDER BY t::text), '')) AS digest FROM {0} t
"""
REFUSAL = "CREATE TABLE refusal (errcode text)"
REFUSE = """
CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE asked text := (SELECT errcode FROM refusal);
BEGIN
    IF asked IS NOT NULL THEN RAISE EXCEPTION 'refused at commit' USING ERRCODE = asked; END IF;
    RETURN NULL;
END $$
"""
TRIGGER = """
CREATE CONSTRAINT TRIGGER refuse AFTER INSERT OR UPDATE OR DELETE ON {0}
DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION refuse()
"""

Content = list[tuple[str, int, str]]


class ApiWithoutWorkers(NamedTuple):
    """The API without background workers, and prepared requests for all reads and one write of each service.

    Tests can make commits fail.
    """

    world: World
    requests: dict[Operation, Request]

    async def fail_commits(self, service: str, errcode: str | None) -> None:
        """Make every commit that writes something fail with the SQLSTATE ``errcode``. None: commits succeed again."""
        async with self.world.database(service).engine.begin() as db:
            await db.execute(text("DELETE FROM refusal"))
            await db.execute(text("INSERT INTO refusal VALUES (:errcode)"), {"errcode": errcode})

    async def content(self, service: str) -> Content:
        """Return the name, row count and content digest of each of the service's tables."""
        async with self.world.database(service).engine.connect() as db:
            tables = (await db.scalars(text(TABLES))).all()
            union = " UNION ALL ".join(map(CONTENT.format, tables))
            rows = await db.execute(text(f"{union} ORDER BY name"))
            return [(row.name, row.rows, row.digest) for row in rows]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def api_only(postgres: TestPostgres) -> AsyncIterator[ApiWithoutWorkers]:
    """Prepares the requests while all workers run, then restarts only the API."""
    services = await asyncio.to_thread(fresh_services, postgres)
    async with running_world(services) as whole:
        await whole.populate()
        await whole.bulletin()  # first, because it moves the clock and claim codes expire
        requests = {o: await REQUESTS[o](whole) for o in (*READS, *ONE_OF_EACH)}
        await whole.wait_for_rosters()
    async with running_world(services, parts=[ServicePart.API]) as world:
        world.own = whole.own
        for app in world.apps.values():
            async with service_state(app).database.engine.begin() as db:
                tables = (await db.scalars(text(TABLES))).all()
                for statement in (REFUSAL, REFUSE, *map(TRIGGER.format, tables)):
                    await db.execute(text(statement))
        yield ApiWithoutWorkers(world, requests)


async def assert_a_retry_with_the_same_key_is_executed(
    api_only: ApiWithoutWorkers, operation: Operation, key: dict[str, str]
) -> None:
    service, request = operation[0], api_only.requests[operation]
    before = await api_only.content(service)

    answer = await api_only.world.send(request, headers=key)

    assert answer.is_success, answer.text
    assert "idempotency-replayed" not in answer.headers
    assert await api_only.content(service) != before


@in_module_loop
@pytest.mark.parametrize("operation", ONE_OF_EACH, ids=".".join)
async def test_failed_commit_gets_an_error_and_stores_nothing_not_even_the_idempotency_key(
    api_only: ApiWithoutWorkers, operation: Operation
) -> None:
    service, request = operation[0], api_only.requests[operation]
    key = {"Idempotency-Key": operation[1]}
    before = await api_only.content(service)

    for errcode, status in STATUS_BY_SQLSTATE.items():
        await api_only.fail_commits(service, errcode)
        answer = await api_only.world.send(request, headers=key)
        assert answer.status_code == status, answer.text
        assert answer.headers["content-type"] == MEDIA_TYPE
        assert await api_only.content(service) == before

    await api_only.fail_commits(service, None)
    await assert_a_retry_with_the_same_key_is_executed(api_only, operation, key)


@in_module_loop
@pytest.mark.parametrize("operation", ONE_OF_EACH, ids=".".join)
async def test_commit_on_a_full_disk_is_reported_by_readiness_and_metrics(
    api_only: ApiWithoutWorkers, operation: Operation
) -> None:
    service = operation[0]
    await api_only.fail_commits(service, DISK_FULL)
    answer = await api_only.world.send(api_only.requests[operation])
    await api_only.fail_commits(service, None)
    assert answer.status_code == STATUS_BY_SQLSTATE[DISK_FULL], answer.text

    health = (await api_only.world.http.get("/readyz")).json()["services"][service]
    assert health["database"] == "full"
    metrics = (await api_only.world.http.get("/metrics")).text
    assert f'database_full{{service="{service}"}} 1.0' in metrics


@in_module_loop
async def test_response_that_ignores_a_failed_commit_is_detected(
    api_only: ApiWithoutWorkers, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Negative control: shows that the tests would detect code that ignores a failed commit."""

    commit = AsyncConnection.commit

    async def careless(connection: AsyncConnection) -> None:
        with suppress(DBAPIError):
            await commit(connection)

    before = await api_only.content("notifications")
    await api_only.fail_commits("notifications", ANY_ERROR)
    monkeypatch.setattr(AsyncConnection, "commit", careless)
    (operation,) = (o for o in ONE_OF_EACH if o[0] == "notifications")
    answer = await api_only.world.send(api_only.requests[operation])
    assert answer.is_success
    assert await api_only.content("notifications") == before
    monkeypatch.undo()
    await api_only.fail_commits("notifications", None)


@in_module_loop
async def test_read_operations_write_nothing(api_only: ApiWithoutWorkers) -> None:
    assert {
        o for o, request in api_only.requests.items() if request.method == "GET"
    } == READS - READ_BY_POST
    before = [await api_only.content(service) for service in api_only.world.apps]
    for operation in READS:
        assert (await api_only.world.send(api_only.requests[operation])).is_success
    assert [await api_only.content(service) for service in api_only.world.apps] == before


def test_no_dependency_runs_code_after_the_response() -> None:
    """Without ``scope="function"``, FastAPI runs the code after ``yield`` only after it has sent the response."""
    files = [file for folder in ("services", "shared") for file in (ROOT / folder).rglob("*.py")]
    assert len(files) > 50
    trees = [ast.parse(file.read_text()) for file in files]
    assert dependencies_that_yield(trees) == set()


def test_dependency_that_yields_is_detected() -> None:
    source = "async def session():\n    yield 1\n\nSession = Annotated[int, Depends(session)]\n"
    assert dependencies_that_yield([ast.parse(source)]) == {"session"}
    in_time = source.replace("(session)", "(session, scope='function')")
    assert dependencies_that_yield([ast.parse(in_time)]) == set()


def dependencies_that_yield(trees: list[ast.Module]) -> set[str]:
    """The names of generators that are passed to ``Depends`` or ``Security`` without ``scope="function"``."""
    generators, depended = set[str](), set[str]()
    for tree in trees:
        for node in ast.walk(tree):
            if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
                if any(isinstance(inner, ast.Yield | ast.YieldFrom) for inner in nodes_of(node)):
                    generators.add(node.name)
            elif isinstance(node, ast.Call) and last_name(node.func) in ("Depends", "Security"):
                is_late = "scope='function'" not in map(ast.unparse, node.keywords)
                depended |= {last_name(argument) for argument in node.args if is_late}
    return generators & depended


def nodes_of(function: ast.AST) -> Iterator[ast.AST]:
    """The nodes of a function, without those of the functions defined in it."""
    for child in ast.iter_child_nodes(function):
        if not isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda):
            yield child
            yield from nodes_of(child)


def last_name(node: ast.expr) -> str:
    """The last part of a dotted name."""
    return node.attr if isinstance(node, ast.Attribute) else getattr(node, "id", "")

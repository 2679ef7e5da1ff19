"""An oversight report leaves no trace that anyone except the supervising authority can see (Art. 24)."""

import logging
from collections.abc import Mapping
from typing import Any

import pytest
from sqlalchemy import text

from shared.http.app_state import service_state
from tests.support.checks.openapi_checks import document_of
from tests.support.postgres import TestPostgres
from tests.support.requests.oversight import OVERSIGHT_REQUESTS, PATH
from tests.support.requests.world import Who, World, populated_world

pytestmark = pytest.mark.slow

HEADERS = {"Idempotency-Key": "a-key", "X-Request-ID": "a-request", "Authorization": "Bearer none"}
TABLES = text("SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY tablename")


async def all_responses(world: World) -> Mapping[tuple[str, Who], Any]:
    """Return each caller's responses from all list and count endpoints of the service, including those for
    operators.
    """
    paths = document_of(world.apps["cases"])["paths"]
    listing = [
        path for path, operations in paths.items() if "get" in operations and "{" not in path
    ]
    answers = {}
    for path in listing:
        for who in Who:
            if (path, who) != (PATH, Who.AUTHORITY):
                answer = await world.as_(who).request("GET", path)
                body = {k: v for k, v in answer.json().items() if k != "request_id"}
                body.get("gauges", {}).pop("worker_heartbeat_seconds", None)
                answers[path, who] = answer.status_code, body
    return answers


async def all_rows(world: World) -> Mapping[str, Any]:
    """Return all rows of the database except the encrypted reports, and the heartbeat, which follows a timer."""
    async with world.database("cases").begin() as tx:
        names = {row[0] for row in await tx.rows(TABLES)} - {"oversight_reports", "heartbeats"}
        return {
            name: sorted(map(str, await tx.rows(text(f"SELECT CAST(t AS text) FROM {name} t"))))
            for name in names
        }


async def all_metrics(world: World) -> list[bytes]:
    """Return the metrics except the clock skew and the heartbeat's age, which always vary."""
    lines = (await service_state(world.apps["cases"]).metrics.exposition()).splitlines()
    return [line for line in lines if not line.startswith((b"clock_ahead", b"worker_heartbeat"))]


async def use_every_route(world: World) -> None:
    """Call every route once successfully and once with an error. The routes must ignore the request headers."""
    for fresh in OVERSIGHT_REQUESTS:
        request = await fresh(world)
        headers = HEADERS if request.by is Who.PUBLIC else {}
        answer = await world.send(request, headers=headers)
        assert answer.is_success, answer.text
        assert "x-request-id" not in answer.headers
        refused = f"{request.path}?unknown=parameter"
        await world.as_(Who.OPERATOR).request(request.method, refused, expect=422)


async def test_reports_change_no_response_row_log_or_metric(
    postgres: TestPostgres, caplog: pytest.LogCaptureFixture
) -> None:
    async with populated_world(postgres) as world:
        dispute = {"parties": [world.other], "text": "未经许可使用数据。"}
        await world.as_(Who.FULL).post("/v1/disputes", dispute, expect=201)
        responses, rows = await all_responses(world), await all_rows(world)
        metrics = await all_metrics(world)

        caplog.clear()
        with caplog.at_level(logging.INFO):
            await use_every_route(world)

        assert caplog.text == ""
        assert await all_metrics(world) == metrics
        assert await all_rows(world) == rows
        assert await all_responses(world) == responses
        assert responses["/v1/disputes", Who.OTHER][1]["items"], "the compared lists have data"

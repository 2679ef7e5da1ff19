"""End-to-end test that runs the demo and then checks that no data was lost.

``make test`` runs it in one process. ``make test-slow`` also runs it in separate processes with RabbitMQ and nginx.
"""

import asyncio
from io import StringIO
from typing import Any

import asyncpg
import pytest
from rich.console import Console

from deploy.demo.member_list import invented_member_list
from deploy.demo.scenario import Demo
from deploy.demo.systems import MembersSystems
from deploy.trial.broker import RabbitNode
from tests.support.deployment.topologies import embedded, launched, separate
from tests.support.eventually import eventually
from tests.support.messaging.lost_events import Rows, delivery_summary, find_losses
from tests.support.postgres import TestPostgres

MEMBERS = 30


@pytest.fixture(
    params=["embedded", pytest.param("separate", marks=[pytest.mark.rabbit, pytest.mark.slow])]
)
async def installation(request, postgres, tmp_path):
    """A running suite, and its processes if they are separate. Those come from ``gongyue demo --services``."""
    if request.param == "embedded":
        async with embedded(postgres) as suite:
            yield suite, None
    else:
        async with launched(postgres, tmp_path) as both:
            yield both


def rows_on(postgres: TestPostgres) -> Rows:
    """Return a function that runs a query in a service's database.

    Call that function in another thread, because it runs its own event loop.
    """

    async def ask(database: str, query: str) -> set[str]:
        connection = await asyncpg.connect(
            postgres.server.url(database, database).replace("+asyncpg", "")
        )
        try:
            return {str(row[0]) for row in await connection.fetch(query)}
        finally:
            await connection.close()

    return lambda database, query: asyncio.run(ask(database, query))


async def assert_an_outage_loses_no_notice(demo: Demo, processes: Any, output: StringIO) -> None:
    await demo.survive_an_outage(processes)
    assert "notices arrived exactly once" in output.getvalue()
    assert processes.newly_dead() == []


def assert_the_demo_reports_each_delivery(scenario: str) -> None:
    assert f"{MEMBERS} existing members" in scenario
    assert "waiting for: mandate" in scenario
    assert f"exactly once: {MEMBERS} and" in scenario
    assert "one failed at first (status 500) and was sent again" in scenario
    assert "Every webhook was delivered" in scenario


async def assert_every_event_and_webhook_is_delivered(rows: Rows) -> None:
    async def is_whole() -> bool:
        return not await asyncio.to_thread(find_losses, rows)

    await eventually(is_whole)
    assert " of membership by amendments" in await asyncio.to_thread(delivery_summary, rows)


async def assert_the_search_for_losses_finds_planted_ones(rows: Rows) -> None:
    for database, act, loss in (
        ("amendments", "UPDATE incoming_events SET status = 'dead'", "amendments has not handled"),
        ("membership", "UPDATE incoming_events SET status = 'dead'", "membership has not handled"),
        ("notifications", "UPDATE webhook_messages SET is_expanded = false", "messages have not"),
    ):
        await asyncio.to_thread(rows, database, act)
        assert any(loss in lost for lost in await asyncio.to_thread(find_losses, rows))


async def test_the_demonstration_succeeds_and_loses_no_data(
    installation, postgres: TestPostgres
) -> None:
    """The demonstration fails if a notice is missing or duplicated. Afterwards events and webhooks are counted."""
    (suite, processes), output = installation, StringIO()
    async with MembersSystems() as systems:
        demo = Demo(
            suite.http,
            suite.issuer,
            suite.advance,
            systems,
            Console(file=output, width=200),
            member_list=invented_member_list(MEMBERS),
        )
        await demo.play()
        if processes:
            await assert_an_outage_loses_no_notice(demo, processes, output)

    assert_the_demo_reports_each_delivery(output.getvalue())
    rows = rows_on(postgres)
    await assert_every_event_and_webhook_is_delivered(rows)
    # Proves that the previous check can fail.
    await assert_the_search_for_losses_finds_planted_ones(rows)


@pytest.mark.soak
@pytest.mark.rabbit
async def test_a_killed_service_loses_nothing(postgres: TestPostgres, rabbit: RabbitNode) -> None:
    """Membership and notifications are killed after an import. All members still get the circular exactly once."""
    async with separate(postgres, rabbit) as suite:
        output = StringIO()
        demo = Demo(
            suite.http,
            suite.issuer,
            suite.advance,
            MembersSystems(),
            Console(file=output, width=200),
            member_list=invented_member_list(MEMBERS),
        )
        await demo.import_members()

        await suite.kill("notifications")
        await suite.kill("membership")
        await suite.advance(1)
        await demo.send_circulars()
        await demo.count_every_inbox()

    assert f"exactly once: {MEMBERS} and" in output.getvalue()

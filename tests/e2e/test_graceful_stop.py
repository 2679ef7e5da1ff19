"""A service that gets SIGTERM completes its running requests before it exits."""

import asyncio
import signal
from io import StringIO

import pytest
from rich.console import Console
from sqlalchemy import text

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from deploy.demo.scenario import Demo
from deploy.demo.systems import MembersSystems
from deploy.trial.broker import RabbitNode
from shared.db.database import Database
from tests.support.deployment.topologies import separate
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres

LEAVING = 8
STOP_SECONDS = 45

pytestmark = pytest.mark.rabbit


@pytest.mark.deploy
async def test_running_requests_are_completed_when_a_service_stops(
    postgres: TestPostgres, rabbit: RabbitNode
) -> None:
    """Eight withdrawals wait for the lock on the register when SIGTERM arrives. All must succeed."""
    async with separate(postgres, rabbit, only=["membership"]) as suite:
        console = Console(file=StringIO())
        demo = Demo(
            suite.http,
            suite.issuer,
            suite.advance,
            MembersSystems(),
            console,
            member_list=invented_member_list(LEAVING),
        )
        await demo.import_members()
        page = (await suite.http.get("/v1/members")).json()

        database = suite.databases["membership"]
        async with database.begin() as tx:
            await tx.rows(text("SELECT FROM register_head FOR UPDATE"))
            withdrawals = [
                asyncio.create_task(
                    Caller(suite.http, suite.issuer.token(sub=f"dev:{id}"), id).post(
                        f"/v1/members/{id}/withdrawal", {}
                    )
                )
                for id in (member["id"] for member in page["items"])
            ]
            await eventually(lambda: _wait_for_the_register(database))
            stopping = asyncio.create_task(suite.stop("membership"))
        async with asyncio.timeout(STOP_SECONDS):
            answers = await asyncio.gather(*withdrawals)
            status = await stopping

    assert [answer["status"] for answer in answers] == ["ceased"] * LEAVING
    assert status in (0, -signal.SIGTERM)


async def _wait_for_the_register(database: Database) -> bool:
    async with database.engine.connect() as db:
        waiting = await db.scalar(
            text(
                "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
                " AND application_name = 'gongyue-membership'"
            )
        )
    return waiting is not None and waiting >= LEAVING

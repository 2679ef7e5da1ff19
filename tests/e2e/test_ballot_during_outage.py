"""A ballot closes on time and is counted, even if other parts of the deployment are down (Art. 27)."""

import asyncio
from io import StringIO
from typing import Any

import httpx
import pytest
from rich.console import Console
from sqlalchemy import text

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from deploy.demo.scenario import Demo
from deploy.demo.systems import MembersSystems
from deploy.trial.broker import RabbitNode
from shared.db.wakeups import NOTIFY, Topic
from shared.kernel.actor import Role
from tests.support.deployment.topologies import SeparateSuite, separate
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.scenario import summary_import_body
from tests.support.scenarios.proposals import NOTICE_DAYS, PROPOSAL, VOTING_DAYS
from tests.unit.amendments.ballots import verify_record

MEMBERS, AGREEING = 12, 9


async def import_members(suite: SeparateSuite) -> list[str]:
    """Import members and return their ids."""
    demo = Demo(
        suite.http,
        suite.issuer,
        suite.advance,
        MembersSystems(),
        Console(file=StringIO()),
        member_list=invented_member_list(MEMBERS),
    )
    await demo.import_members()
    page = (await suite.http.get("/v1/members")).json()
    return [member["id"] for member in page["items"]]


async def vote(suite: SeparateSuite, unit: str, path: str) -> httpx.Response:
    """Vote in favour as ``unit``."""
    headers = {"Authorization": f"Bearer {suite.issuer.token(sub=f'dev:{unit}')}"}
    return await suite.http.put(f"{path}/vote", json={"choice": "for"}, headers=headers)


async def let_time_pass(suite: SeparateSuite, days: int) -> None:
    """Advance the clock in all databases and wake the timers of the running services."""
    for database in suite.databases.values():
        async with database.begin() as tx:
            await tx.run(text(f"UPDATE test_clock SET advance = advance + interval '{days} days'"))
            await tx.run(NOTIFY, topics=[Topic.TIMERS], sender="")


async def open_ballot(suite: SeparateSuite, secretary: Caller) -> str:
    """Return the path of a proposal that is open for votes."""
    text = await summary_import_body(secretary)
    await secretary.post("/v1/convention/imports", text, expect=201)
    proposal = await secretary.post("/v1/proposals", PROPOSAL, expect=201)
    await suite.advance(NOTICE_DAYS)
    return f"/v1/proposals/{proposal['id']}"


async def assert_a_late_vote_is_refused(suite: SeparateSuite, unit: str, path: str) -> None:
    late = await vote(suite, unit, path)
    assert (late.status_code, late.json()["code"]) == (409, "voting_closed")


async def assert_the_ballot_is_adopted_with_every_vote(
    suite: SeparateSuite, secretary: Caller, path: str, receipts: list[Any]
) -> None:
    async def is_decided() -> bool:
        return bool((await secretary.get(path))["status"] == "adopted")

    await eventually(is_decided, within=60)

    record = (await suite.http.get(f"{path}/record")).json()
    seal = (await secretary.get(path))["seal"]
    assert verify_record(record, receipts=receipts, seal=seal).errors == []
    assert len(record["votes"]) == AGREEING


@pytest.mark.deploy
@pytest.mark.rabbit
@pytest.mark.parametrize("down", ["broker", pytest.param("membership", marks=pytest.mark.soak)])
async def test_a_ballot_closes_on_time_with_every_vote_despite_a_crash_and_an_outage(
    down: str, postgres: TestPostgres, breakable_rabbit: RabbitNode
) -> None:
    """The amendments service is also killed between two votes and, if membership is down, again after the ballot
    closes.
    """
    async with separate(postgres, breakable_rabbit) as suite:
        units = await import_members(suite)
        secretary = Caller(
            suite.http, suite.issuer.token(sub="dev:secretary", roles=[Role.SECRETARY])
        )
        path = await open_ballot(suite, secretary)

        receipts = [(await vote(suite, unit, path)).json() for unit in units[:6]]
        await suite.kill("amendments")
        receipts += [(await vote(suite, unit, path)).json() for unit in units[6:AGREEING]]

        if down == "broker":
            await asyncio.to_thread(breakable_rabbit.kill)
        else:
            await suite.stop("membership")
        await let_time_pass(suite, VOTING_DAYS)

        await assert_a_late_vote_is_refused(suite, units[10], path)
        if down == "membership":
            await suite.kill("amendments")
        await assert_the_ballot_is_adopted_with_every_vote(suite, secretary, path, receipts)

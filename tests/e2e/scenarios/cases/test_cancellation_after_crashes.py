"""A cancellation takes effect exactly once even if services and the broker crash (Art. 22, 23)."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

import pytest

from deploy.demo.caller import path_of
from deploy.trial.broker import RabbitNode
from shared.kernel.actor import Role
from tests.support.deployment.topologies import separate
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.scenario import HEARING_DAYS, Scenario, association, ensure_convention

A, B = range(2)


async def assert_the_result_is_sent_once_and_to_the_respondent_first(scenario: Scenario) -> None:
    async def circulars() -> list[Any]:
        return [n for n in await scenario.inbox(A) if n["number"] == "V-000001"]

    (circular,) = await eventually(circulars, within=90)
    own = await scenario.inbox(B)
    assert own, "the respondent has been told"
    assert [n["issued_at"] <= circular["issued_at"] for n in own] == [True] * len(own)


@pytest.mark.soak
@pytest.mark.rabbit
@pytest.mark.timeout(1200)
async def test_a_cancellation_takes_effect_once_despite_crashes(
    postgres: TestPostgres, breakable_rabbit: RabbitNode
) -> None:
    async with separate(postgres, breakable_rabbit) as suite:
        await ensure_convention(suite)
        async with association(suite, members=2) as scenario:
            case, unit = await scenario.case(B), scenario.units[B]
            decider, publisher = scenario.officer(2), scenario.officer(3)

            async def amid_kills(act: Callable[[], Awaitable[Any]], *services: str) -> None:
                """Call ``act``, then kill and restart ``services``."""
                await act()
                for service in services:
                    await suite.kill(service)

            await amid_kills(lambda: scenario.investigate(case), "cases", "notifications")
            await scenario.advance_days(HEARING_DAYS)
            await amid_kills(lambda: scenario.assign(2, case, "decider"), "cases")

            today = await scenario.today()

            # The decision is made while the broker is down.
            await asyncio.to_thread(breakable_rabbit.kill)
            decision = {"text": "依第二十三条。", "measure": "cancellation", "effective_on": today}
            await amid_kills(
                lambda: scenario.do(decider, case, "decision", **decision),
                "cases",
                "membership",
            )
            await asyncio.to_thread(breakable_rabbit.start)
            await suite.kill("membership")

            async def effects() -> list[Any]:
                docket = await scenario.docket(publisher, case)
                return [e["details"] for e in docket if e["action"] == "effect"]

            assert len(await eventually(effects, within=90)) == 1

            # The services and the broker crash right after the publication.
            result = {"text": {"zh": "取消成员资格。"}}
            await amid_kills(lambda: scenario.do(publisher, case, "publication", **result), "cases")
            await asyncio.to_thread(breakable_rabbit.kill)
            await suite.kill("notifications")
            await asyncio.to_thread(breakable_rabbit.start)

            await assert_the_result_is_sent_once_and_to_the_respondent_first(scenario)
            registrar = scenario.with_role(Role.REGISTRAR)
            periods = (await registrar.get(f"/v1/members/{unit}/history"))["periods"]
            assert [period["ending"] for period in periods] == ["cancelled"]
            assert len(await effects()) == 1
            assert (await publisher.get(path_of(case)))["status"] == "published"

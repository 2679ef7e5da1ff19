"""Takes a violation case through the steps that affect the register: mergers, cancellation and its review."""

from typing import Any

from deploy.demo.association import Matter
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.scenario import HEARING_DAYS, Scenario

A, B, C = range(3)
STATEMENT: dict[str, Any] = {"text": "说明。"}
MERGER_EVIDENCE = {"evidence": "市场监管局第7号"}


async def merge_respondent(scenario: Scenario, case: Matter, unit: int, buyer: int) -> Matter:
    """Merge ``unit`` into ``buyer``, wait until the buyer is the case's respondent, and return the termination."""
    registrar = scenario.with_role(Role.REGISTRAR)
    member = await registrar.get(f"/v1/members/{scenario.units[unit]}")
    await registrar.act(
        member, "merger", {"successor_member_id": scenario.units[buyer], **MERGER_EVIDENCE}
    )
    ending: Matter = (await registrar.list_all("/v1/endings"))[0]
    await scenario.as_("second", Role.REGISTRAR).act(ending, "confirmation")
    await scenario.advance_days(12)
    await wait_for_respondent(scenario, case, buyer)
    return ending


async def wait_for_respondent(scenario: Scenario, case: Matter, place: int) -> None:
    async def is_respondent() -> bool:
        parts = (await scenario.officer(3).get(path_of(case)))["participants"]
        return [p["member_id"] for p in parts if p["member_id"] and not p["until"]] == [
            scenario.units[place]
        ]

    await eventually(is_respondent)


async def wait_for_effects(scenario: Scenario, case: Matter, *expected: str) -> None:
    """Wait until the docket's ``effect`` entries have exactly the ``expected`` outcomes."""

    async def are_entered() -> bool:
        docket = await scenario.docket(scenario.officer(3), case)
        return [e["details"]["outcome"] for e in docket if e["action"] == "effect"] == [*expected]

    await eventually(are_entered)


async def prepare_for_decision(scenario: Scenario, *cases: Matter) -> None:
    for case in cases:
        await scenario.investigate(case, intended="cancellation")
        await scenario.assign(2, case, "decider")
    await scenario.advance_days(HEARING_DAYS)


async def decide_deferred_cancellation(scenario: Scenario, case: Matter) -> None:
    await prepare_for_decision(scenario, case)
    day = (await scenario.officer(2).get(path_of(case)))["proposed_effective_on"]
    await scenario.do(
        scenario.officer(2), case, "decision", measure="cancellation", effective_on=day, **STATEMENT
    )


async def start_reconsideration(scenario: Scenario, case: Matter) -> None:
    await scenario.do(scenario.unit(A), case, "reconsideration-request", complete=True, **STATEMENT)
    await scenario.assign(4, case, "reviewer")

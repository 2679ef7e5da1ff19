"""Changing individual findings of a case by decision, reconsideration or reopening (Art. 22, 23)."""

from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
STATEMENT: dict[str, Any] = {"text": "理由。"}
COMPLETE_STATEMENT = {**STATEMENT, "complete": True}
CHANGED = {**STATEMENT, "outcome": "replaced"}


async def publish_result(scenario: Any, case: Any) -> Any:
    """Publish the ruling and return the result as a member sees it."""
    await scenario.do(scenario.officer(3), case, "publication", text={"zh": STATEMENT["text"]})
    return (await scenario.unit(A).get("/v1/case-results"))["items"][0]


def findings_of(result: Any) -> list[tuple[str, bool]]:
    return [(one["provision"], one["is_breach"]) for one in result["findings"]]


async def test_a_decision_and_a_reconsideration_each_drop_one_finding(suite: Suite) -> None:
    async with association(suite) as scenario:
        alleged = [{**CONDUCT, "provision": f"art_{number}"} for number in (11, 12, 13)]
        opening = {**STATEMENT, "respondent": scenario.units[B], "allegations": alleged}
        case = await scenario.officer(3).post("/v1/violation-cases", opening, expect=201)
        await scenario.investigate(case, finding(1), finding(2), finding(3))
        await scenario.do(scenario.unit(B), case, "response", **COMPLETE_STATEMENT)
        await scenario.assign(2, case, "decider")

        decision = {**STATEMENT, "measure": "circular", "findings": [finding(1, verified=False)]}
        await scenario.do(scenario.officer(2), case, "decision", **decision)
        await publish_result(scenario, case)

        await scenario.do(scenario.unit(B), case, "reconsideration-request", **COMPLETE_STATEMENT)
        await scenario.do(scenario.officer(3), case, "reopening", expect=409, **STATEMENT)
        await scenario.assign(4, case, "reviewer")

        reviewer = scenario.officer(4)
        dropped = [finding(2, breach=False)]
        unclear = {**STATEMENT, "outcome": "confirmed", "findings": dropped}
        await scenario.do(reviewer, case, "reconsideration", expect=422, **unclear)
        await scenario.do(reviewer, case, "reconsideration", **CHANGED, findings=dropped)
        result = await publish_result(scenario, case)

        assert result["measure"] == "circular"
        assert result["provisions"] == ["art_13"]
        editions = await scenario.unit(A).get(f"/v1/case-results/{result['number']}/editions")
        assert [findings_of(edition) for edition in editions["items"]] == [
            [("art_11", False), ("art_12", False), ("art_13", True)],
            [("art_11", False), ("art_12", True), ("art_13", True)],
        ]
        await scenario.unit(A).get(f"/v1{page_of(case)}/standing", expect=404)


async def test_correcting_a_cited_article_requires_two_officers_and_a_hearing(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        case, member = await scenario.case(C), scenario.unit(A)
        await scenario.decide(case, "circular")
        wrong = await publish_result(scenario, case)
        await scenario.do(scenario.officer(5), case, "reopening", **STATEMENT)
        assert await member.get(f"/v1/case-results/{wrong['number']}") == wrong
        take = {"capacity": "reviewer", "no_conflict": True}
        await scenario.do(scenario.officer(5), case, "assignment", expect=403, **take)
        await scenario.assign(4, case, "reviewer")

        async def name(provision: str, expect: int) -> Any:
            right = [{**finding(1), "provision": provision}]
            return await scenario.do(
                scenario.officer(4),
                case,
                "reconsideration",
                expect=expect,
                **CHANGED,
                findings=right,
            )

        assert (await name("art_9", 409))["code"] == "not_heard_yet"
        await scenario.do(scenario.unit(C), case, "response", **COMPLETE_STATEMENT)
        assert (await name("art_99", 422))["code"] == "unknown_provision"
        await name("art_9", 200)
        result = await publish_result(scenario, case)
        assert (result["edition"], findings_of(result)) == (2, [("art_9", True)])
        for provision, is_listed in (("art_9", True), ("art_13", False)):
            listed = (await member.get(f"/v1/case-results?provision={provision}"))["items"]
            assert (result in listed) is is_listed
        counted = (await member.get("/v1/case-results/statistics"))["provisions"]
        assert "art_9" in [row["provision"] for row in counted]
        page = await PortalClient.of_unit(suite, scenario.units[C]).text(page_of(case))
        assert "Case reopened" in page


@pytest.mark.soak
async def test_unit_expelled_after_reopening_gets_one_more_reconsideration(suite: Suite) -> None:
    async with association(suite) as scenario:
        case, unit = await scenario.case(D), scenario.unit(D)

        async def has_ending(ending: str | None) -> bool:
            path = f"/v1/members/{scenario.units[D]}/history"
            periods = (await scenario.with_role(Role.REGISTRAR).get(path))["periods"]
            return [period["ending"] for period in periods] == [ending]

        async def review(by: int, **payload: Any) -> None:
            await scenario.assign(by, case, "reviewer")
            await scenario.do(scenario.officer(by), case, "reconsideration", **STATEMENT, **payload)

        await scenario.decide(case, "circular")
        await scenario.do(unit, case, "reconsideration-request", **COMPLETE_STATEMENT)
        await review(4, outcome="confirmed")
        await scenario.do(scenario.officer(2), case, "reopening", **STATEMENT)
        await scenario.do(scenario.officer(4), case, "reconsideration", expect=403, **CHANGED)
        await scenario.advance_days(16)
        await review(5, outcome="replaced", measure="cancellation")
        await eventually(lambda: has_ending("cancelled"))
        await scenario.do(unit, case, "reconsideration-request", **COMPLETE_STATEMENT)
        await review(6, outcome="annulled", cancellation="never_ceased")
        await eventually(lambda: has_ending(None))
        await scenario.do(unit, case, "reconsideration-request", expect=409, **COMPLETE_STATEMENT)
        result = await publish_result(scenario, case)
        page = await PortalClient.of_unit(suite, scenario.units[A]).text(
            f"/case-results/{result['number']}"
        )
        assert "No breach of the convention was found." in page


async def test_reopening_by_one_officer_does_not_delay_a_cancellation(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await scenario.case(E)
        await scenario.investigate(case)
        await scenario.advance_days(16)
        await scenario.assign(2, case, "decider")
        today = date.fromisoformat((await scenario.unit(A).get("/v1/register"))["as_of"])
        later = {"measure": "cancellation", "effective_on": str(today + timedelta(days=2))}
        await scenario.do(scenario.officer(2), case, "decision", **STATEMENT, **later)
        reopened = await scenario.do(scenario.officer(5), case, "reopening", **STATEMENT)
        await scenario.advance_days(3)

        async def has_ended() -> bool:
            return "effect" in [e["action"] for e in await scenario.docket(scenario.unit(E), case)]

        await eventually(has_ended)
        assert reopened["status"] == "reconsideration"
        await scenario.do(scenario.unit(E), case, "reconsideration-request", **COMPLETE_STATEMENT)

"""Three complete cases, run with all services in one process and with separate processes over RabbitMQ."""

from collections.abc import AsyncIterator
from datetime import date
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT, finding
from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite, embedded, separate
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention

A, B, C, D = range(4)
pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(
    loop_scope="module",
    scope="module",
    params=["embedded", pytest.param("separate", marks=[pytest.mark.rabbit, pytest.mark.soak])],
)
async def suite(request: pytest.FixtureRequest, postgres: TestPostgres) -> AsyncIterator[Suite]:
    """One suite per deployment topology, shared by all three scenarios."""
    running = (
        embedded(postgres)
        if request.param == "embedded"
        else separate(postgres, request.getfixturevalue("rabbit"))
    )
    async with running as suite:
        await ensure_convention(suite)
        yield suite


async def notices(scenario: Scenario, place: int, count: int) -> list[dict[str, Any]]:
    """Wait until the unit with index ``place`` has ``count`` notices about cases, and return them."""

    async def arrived() -> list[dict[str, Any]] | None:
        found = await scenario.inbox(place)
        return found if len(found) >= count else None

    found = await eventually(arrived)
    assert found is not None
    assert len(found) == count
    return found


async def assert_only_the_parties_see_a_consultation(
    scenario: Scenario, dispute: dict[str, Any]
) -> None:
    path = path_of(dispute)
    assert dispute["status"] == "consultation"
    await notices(scenario, B, 1)
    for outsider in (scenario.officer(), scenario.unit(C), scenario.mediator(1)):
        assert (await outsider.request("GET", path)).status_code == 404


async def assert_unassigned_mediators_see_only_that_mediation_began(
    scenario: Scenario, dispute: dict[str, Any]
) -> None:
    for mediator in (scenario.mediator(1), scenario.mediator(2)):
        (listed,) = (await mediator.get("/v1/disputes"))["items"]
        docket = (await mediator.get(f"{path_of(dispute)}/docket"))["items"]
        assert (listed["id"], [e["action"] for e in docket]) == (dispute["id"], ["mediation"])


async def assert_an_assignment_hides_the_dispute_from_other_mediators(
    scenario: Scenario, dispute: dict[str, Any], first: Caller, second: Caller
) -> None:
    path = path_of(dispute)
    await scenario.do(first, dispute, "assignment", no_conflict=True)
    assert (await second.request("GET", path)).status_code == 404


async def assert_a_party_can_have_the_mediator_replaced_once(
    scenario: Scenario, dispute: dict[str, Any], second: Caller
) -> None:
    challenged = await scenario.do(scenario.unit(B), dispute, "challenge")
    assert "mediator" not in [p["capacity"] for p in challenged["participants"] if not p["until"]]

    await scenario.do(second, dispute, "assignment", no_conflict=True)
    again = await scenario.do(scenario.unit(B), dispute, "challenge", expect=409)
    assert again["code"] == "done_before"


async def test_a_dispute_is_settled_in_mediation(suite: Suite) -> None:
    """Art. 21."""
    async with association(suite) as scenario:
        first, second = scenario.mediator(1), scenario.mediator(2)
        dispute = await scenario.dispute(A, B)
        await assert_only_the_parties_see_a_consultation(scenario, dispute)

        for party in (scenario.unit(A), scenario.unit(B)):
            dispute = await scenario.do(party, dispute, "mediation-consent")
        assert dispute["status"] == "mediation"
        await assert_unassigned_mediators_see_only_that_mediation_began(scenario, dispute)
        await assert_an_assignment_hides_the_dispute_from_other_mediators(
            scenario, dispute, first, second
        )
        await assert_a_party_can_have_the_mediator_replaced_once(scenario, dispute, second)

        offer = await scenario.do(second, dispute, "offer", text="建议双方各自承担费用。")
        for party in (scenario.unit(A), scenario.unit(B)):
            dispute = await scenario.do(party, dispute, "acceptance", offer=offer["version"])
        assert (dispute["status"], dispute["allowed_actions"]) == ("settled", [])
        assert {d["status"] for d in dispute["deadlines"]} == {"met"}


async def assert_reporters_see_the_screening_but_not_the_case(
    scenario: Scenario, reports: list[dict[str, Any]]
) -> None:
    for place, report in enumerate(reports):
        own = await scenario.unit(place).get(path_of(report))
        assert own["case_id"] is None
        terms = {deadline["rule"]: deadline["status"] for deadline in own["deadlines"]}
        assert terms["violation.screening_term"] == "met"


async def assert_service_names_the_response_deadline(
    scenario: Scenario, case: dict[str, Any]
) -> None:
    await scenario.do(scenario.officer(1), case, "service", text="请于期限内陈述意见。")

    (served,) = await notices(scenario, C, 1)
    seen = await scenario.unit(C).get(path_of(case))
    (term,) = (
        deadline for deadline in seen["deadlines"] if deadline["rule"] == "violation.response_term"
    )
    last = date.fromisoformat(term["due_on"])
    notice = await scenario.unit(C).get(path_of(served))
    assert f"{last.year}年{last.month}月{last.day}日" in notice["body"]["zh"]


async def assert_findings_wait_for_the_response(scenario: Scenario, case: dict[str, Any]) -> None:
    findings = {"text": "调查结束。", "intended": "circular", "findings": [finding(1)]}

    early = await scenario.do(scenario.officer(1), case, "findings", expect=409, **findings)
    assert early["code"] == "not_heard_yet"

    await scenario.do(scenario.unit(C), case, "response", text="我方否认。", complete=True)
    await scenario.do(scenario.officer(1), case, "findings", **findings)


async def assert_the_investigator_cannot_decide(scenario: Scenario, case: dict[str, Any]) -> None:
    take = {"capacity": "decider", "no_conflict": True}

    same = await scenario.do(scenario.officer(1), case, "assignment", expect=403, **take)
    assert same["code"] == "has_another_capacity"

    await scenario.do(scenario.officer(2), case, "assignment", **take)


async def assert_each_member_gets_the_circular_once(scenario: Scenario) -> None:
    for place, count in ((A, 3), (B, 3), (C, 5), (D, 1)):
        numbers = [notice["number"] for notice in await notices(scenario, place, count)]
        assert numbers.count("V-000001") == 1
        assert place != C or numbers[-1] == "V-000001", (
            "the respondent gets its own notice before the circular"
        )


async def assert_the_respondent_sees_no_case_before_service(scenario: Scenario) -> None:
    assert (await scenario.unit(C).get("/v1/violation-cases"))["items"] == []


async def assert_the_respondent_cannot_read_the_reports(
    scenario: Scenario, case: dict[str, Any]
) -> None:
    docket = (await scenario.unit(C).get(f"{path_of(case)}/docket"))["items"]
    assert "SECRET" not in str(docket)


async def assert_each_report_is_answered(scenario: Scenario, reports: list[dict[str, Any]]) -> None:
    for place, report in enumerate(reports):
        assert (await scenario.unit(place).get(path_of(report)))["status"] == "answered"


async def test_two_reports_lead_to_one_case_and_an_internal_circular(suite: Suite) -> None:
    """Art. 22, 23."""
    async with association(suite) as scenario:
        reports = [await scenario.report(place, C, text="SECRET") for place in (A, B)]
        investigator, decider, screener = map(scenario.officer, (1, 2, 3))

        opened = await scenario.do(
            screener, reports[0], "opening", text="予以立案。", allegations=[CONDUCT]
        )
        case = await screener.get(f"/v1/violation-cases/{opened['case_id']}")
        await scenario.do(screener, reports[1], "joining", text="并案。", case_id=case["id"])
        await assert_reporters_see_the_screening_but_not_the_case(scenario, reports)
        await assert_the_respondent_sees_no_case_before_service(scenario)

        await scenario.do(
            investigator, case, "assignment", capacity="investigator", no_conflict=True
        )
        await assert_service_names_the_response_deadline(scenario, case)
        await assert_findings_wait_for_the_response(scenario, case)
        await scenario.do(scenario.unit(C), case, "response", text="我方仍否认。", complete=True)

        await assert_the_investigator_cannot_decide(scenario, case)
        await scenario.do(decider, case, "decision", text="依第二十三条。", measure="circular")
        result = {"text": {"zh": "经查，违反第十三条。"}}
        await scenario.do(screener, case, "publication", **result)

        await assert_each_member_gets_the_circular_once(scenario)
        await assert_the_respondent_cannot_read_the_reports(scenario, case)
        await assert_each_report_is_answered(scenario, reports)


async def test_a_cancellation_ends_a_membership_unless_the_unit_has_already_left(
    suite: Suite,
) -> None:
    """Art. 23, 28."""
    async with association(suite) as scenario:
        officer, registrar = scenario.officer(3), scenario.with_role(Role.REGISTRAR)
        for place, outcome, ending in ((C, "ended", "cancelled"), (D, "moot", "withdrawn")):
            unit = scenario.units[place]
            case = await scenario.case(place)
            if outcome == "moot":
                await scenario.unit(place).post(f"/v1/members/{unit}/withdrawal", {})
            await scenario.decide(case, "cancellation")

            async def effect(path: str = path_of(case)) -> Any:
                docket = (await officer.get(f"{path}/docket"))["items"]
                return next((e["details"] for e in docket if e["action"] == "effect"), None)

            assert (await eventually(effect))["outcome"] == outcome
            (period,) = (await registrar.get(f"/v1/members/{unit}/history"))["periods"]
            assert period["ending"] == ending

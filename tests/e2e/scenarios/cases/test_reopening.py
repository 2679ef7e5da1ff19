"""Changing individual findings of a case by decision, reconsideration or reopening (Art. 22, 23)."""

from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import HEARING_DAYS, RESPONSE_DAYS, Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
DECIDER, PUBLISHER, REVIEWER, REOPENER = 2, 3, 4, 5
SECOND_REVIEWER, THIRD_REVIEWER = 5, 6
STATEMENT: dict[str, Any] = {"text": "理由。"}
COMPLETE_STATEMENT = {**STATEMENT, "complete": True}
CHANGED = {**STATEMENT, "outcome": "replaced"}


async def publish_result(scenario: Any, case: Any) -> Any:
    """Publish the ruling and return the result as a member sees it."""
    await scenario.do(
        scenario.officer(PUBLISHER), case, "publication", text={"zh": STATEMENT["text"]}
    )
    return (await scenario.unit(A).get("/v1/case-results"))["items"][0]


def findings_of(result: Any) -> list[tuple[str, bool]]:
    return [(one["provision"], one["is_breach"]) for one in result["findings"]]


async def investigate_three_breaches(scenario: Scenario) -> Any:
    """Return a case against unit B that awaits its decision, with breaches of Articles 11, 12 and 13."""
    alleged = [{**CONDUCT, "provision": f"art_{number}"} for number in (11, 12, 13)]
    case = await scenario.case(B, **STATEMENT, allegations=alleged)
    await scenario.investigate(case, finding(1), finding(2), finding(3))
    await scenario.do(scenario.unit(B), case, "response", **COMPLETE_STATEMENT)
    await scenario.assign(DECIDER, case, "decider")
    return case


async def contest_a_decision_that_drops_article_11(scenario: Scenario) -> Any:
    """Return a case with a published decision, whose reconsideration unit B has requested."""
    case = await investigate_three_breaches(scenario)
    decision = {**STATEMENT, "measure": "circular", "findings": [finding(1, verified=False)]}
    await scenario.do(scenario.officer(DECIDER), case, "decision", **decision)
    await publish_result(scenario, case)
    await scenario.do(scenario.unit(B), case, "reconsideration-request", **COMPLETE_STATEMENT)
    return case


async def drop_article_12_on_reconsideration(scenario: Scenario, case: Any) -> Any:
    """Return the published result."""
    await scenario.assign(REVIEWER, case, "reviewer")
    dropped = [finding(2, breach=False)]
    await scenario.do(
        scenario.officer(REVIEWER), case, "reconsideration", **CHANGED, findings=dropped
    )
    return await publish_result(scenario, case)


async def test_a_decision_and_a_reconsideration_each_drop_one_finding(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        case = await contest_a_decision_that_drops_article_11(scenario)

        result = await drop_article_12_on_reconsideration(scenario, case)

        assert result["measure"] == "circular"
        assert result["provisions"] == ["art_13"]
        editions = await scenario.unit(A).get(f"/v1/case-results/{result['number']}/editions")
        assert [findings_of(edition) for edition in editions["items"]] == [
            [("art_11", False), ("art_12", False), ("art_13", True)],  # after the reconsideration
            [("art_11", False), ("art_12", True), ("art_13", True)],  # after the decision
        ]


async def test_a_case_under_reconsideration_cannot_be_reopened(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        case = await contest_a_decision_that_drops_article_11(scenario)

        await scenario.do(scenario.officer(PUBLISHER), case, "reopening", expect=409, **STATEMENT)


async def test_a_review_that_confirms_the_decision_cannot_change_findings(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        case = await contest_a_decision_that_drops_article_11(scenario)
        await scenario.assign(REVIEWER, case, "reviewer")
        reviewer = scenario.officer(REVIEWER)

        unclear = {**STATEMENT, "outcome": "confirmed", "findings": [finding(2, breach=False)]}
        await scenario.do(reviewer, case, "reconsideration", expect=422, **unclear)


async def test_other_members_cannot_read_the_findings_in_the_case_file(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        case = await contest_a_decision_that_drops_article_11(scenario)
        await drop_article_12_on_reconsideration(scenario, case)

        await scenario.unit(A).get(f"/v1{page_of(case)}/standing", expect=404)


async def reopen_a_published_case(scenario: Scenario) -> tuple[Any, Any]:
    """Return a reopened case against unit C, and its result as it was published, which wrongly cites Article 13."""
    case = await scenario.case(C)
    await scenario.decide(case, "circular")
    wrong = await publish_result(scenario, case)
    await scenario.do(scenario.officer(REOPENER), case, "reopening", **STATEMENT)
    return case, wrong


async def cite(scenario: Scenario, case: Any, provision: str, expect: int = 200) -> Any:
    """Let the reviewer replace the cited provision."""
    right = [{**finding(1), "provision": provision}]
    return await scenario.do(
        scenario.officer(REVIEWER),
        case,
        "reconsideration",
        expect=expect,
        **CHANGED,
        findings=right,
    )


async def hear_the_respondent_again(scenario: Scenario, case: Any) -> None:
    await scenario.do(scenario.unit(C), case, "response", **COMPLETE_STATEMENT)


async def test_reopening_changes_only_the_standing_of_the_result(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        _, wrong = await reopen_a_published_case(scenario)

        result = await scenario.unit(A).get(f"/v1/case-results/{wrong['number']}")

        assert result == {**wrong, "standing": "reopened", "developments": result["developments"]}
        assert [development["kind"] for development in result["developments"]] == ["reopened"]


async def test_the_respondent_sees_that_the_case_was_reopened(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        case, _ = await reopen_a_published_case(scenario)

        page = await PortalClient.of_unit(suite, scenario.units[C]).text(page_of(case))

        assert "Case reopened" in page


async def test_correcting_a_cited_article_requires_two_officers_and_a_hearing(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        case, _ = await reopen_a_published_case(scenario)

        reopener, take = scenario.officer(REOPENER), {"capacity": "reviewer", "no_conflict": True}
        await scenario.do(reopener, case, "assignment", expect=403, **take)
        await scenario.assign(REVIEWER, case, "reviewer")

        assert (await cite(scenario, case, "art_9", 409))["code"] == "not_heard_yet"
        await hear_the_respondent_again(scenario, case)
        await cite(scenario, case, "art_9")

        result = await publish_result(scenario, case)
        assert (result["edition"], findings_of(result)) == (2, [("art_9", True)])


async def test_a_correction_cannot_cite_an_unknown_article(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        case, _ = await reopen_a_published_case(scenario)
        await scenario.assign(REVIEWER, case, "reviewer")
        await hear_the_respondent_again(scenario, case)

        assert (await cite(scenario, case, "art_99", 422))["code"] == "unknown_provision"


async def test_filters_and_statistics_use_the_corrected_article(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        case, _ = await reopen_a_published_case(scenario)
        await scenario.assign(REVIEWER, case, "reviewer")
        await hear_the_respondent_again(scenario, case)
        member = scenario.unit(A)

        await cite(scenario, case, "art_9")
        result = await publish_result(scenario, case)

        for provision, is_listed in (("art_9", True), ("art_13", False)):
            listed = (await member.get(f"/v1/case-results?provision={provision}"))["items"]
            assert (result in listed) is is_listed
        counted = (await member.get("/v1/case-results/statistics"))["provisions"]
        assert "art_9" in [row["provision"] for row in counted]


async def review(scenario: Scenario, case: Any, by: int, **ruling: Any) -> None:
    await scenario.assign(by, case, "reviewer")
    await scenario.do(scenario.officer(by), case, "reconsideration", **STATEMENT, **ruling)


async def appeal(scenario: Scenario, case: Any, expect: int = 200) -> None:
    await scenario.do(
        scenario.unit(D), case, "reconsideration-request", expect=expect, **COMPLETE_STATEMENT
    )


async def wait_for_ending(scenario: Scenario, ending: str | None) -> None:
    async def has_ending() -> bool:
        path = f"/v1/members/{scenario.units[D]}/history"
        periods = (await scenario.with_role(Role.REGISTRAR).get(path))["periods"]
        return [period["ending"] for period in periods] == [ending]

    await eventually(has_ending)


async def reopen_after_an_appeal(scenario: Scenario) -> Any:
    """Return a reopened case in which unit D has already appealed against an internal circular, and lost."""
    case = await scenario.case(D)
    await scenario.decide(case, "circular")
    await appeal(scenario, case)
    await review(scenario, case, REVIEWER, outcome="confirmed")
    await scenario.do(scenario.officer(DECIDER), case, "reopening", **STATEMENT)
    return case


async def expel_after_reopening(scenario: Scenario) -> Any:
    case = await reopen_after_an_appeal(scenario)
    await scenario.advance_days(RESPONSE_DAYS)
    at_once = {"measure": "cancellation", "effective_on": await scenario.today()}
    await review(scenario, case, SECOND_REVIEWER, outcome="replaced", **at_once)
    await wait_for_ending(scenario, "cancelled")
    return case


async def annul_the_expulsion(scenario: Scenario, case: Any) -> None:
    await review(scenario, case, THIRD_REVIEWER, outcome="annulled", cancellation="never_ceased")
    await wait_for_ending(scenario, None)


@pytest.mark.soak
async def test_the_earlier_reviewer_cannot_rule_on_a_reopened_case(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await reopen_after_an_appeal(scenario)

        await scenario.do(
            scenario.officer(REVIEWER), case, "reconsideration", expect=403, **CHANGED
        )


@pytest.mark.soak
async def test_unit_expelled_after_reopening_gets_one_more_reconsideration(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await expel_after_reopening(scenario)

        await appeal(scenario, case)
        await annul_the_expulsion(scenario, case)

        await appeal(scenario, case, expect=409)


@pytest.mark.soak
async def test_the_result_clears_a_unit_whose_expulsion_after_reopening_is_annulled(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        case = await expel_after_reopening(scenario)
        await appeal(scenario, case)
        await annul_the_expulsion(scenario, case)

        result = await publish_result(scenario, case)

        member = PortalClient.of_unit(suite, scenario.units[A])
        page = await member.text(f"/case-results/{result['number']}")
        assert "No breach of the convention was found." in page


async def test_reopening_neither_delays_a_cancellation_nor_uses_up_the_units_appeal(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        case = await scenario.case(E)
        await scenario.investigate(case)
        await scenario.advance_days(HEARING_DAYS + 1)
        await scenario.assign(DECIDER, case, "decider")
        today = date.fromisoformat((await scenario.unit(A).get("/v1/register"))["as_of"])
        later = {"measure": "cancellation", "effective_on": str(today + timedelta(days=2))}
        await scenario.do(scenario.officer(DECIDER), case, "decision", **STATEMENT, **later)

        reopened = await scenario.do(scenario.officer(REOPENER), case, "reopening", **STATEMENT)
        assert reopened["status"] == "reconsideration"
        await scenario.advance_days(3)

        async def has_ended() -> bool:
            return "effect" in [e["action"] for e in await scenario.docket(scenario.unit(E), case)]

        await eventually(has_ended)
        await scenario.do(scenario.unit(E), case, "reconsideration-request", **COMPLETE_STATEMENT)

"""Decisions in violation cases and their reconsideration (Art. 22, 23)."""

from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import HEARING_DAYS, Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
DECIDER, SCREENER, REVIEWER = 2, 3, 4
GROUNDS = "依第二十三条。"
REQUEST: dict[str, Any] = {"text": "请求复议。", "complete": True}


each_missing_condition = pytest.mark.parametrize(
    "missing",
    ["adverse", *(pytest.param(m, marks=pytest.mark.soak) for m in ("breach", "verified"))],
)


async def case_without(scenario: Scenario, condition: str) -> dict[str, Any]:
    """Return a case against unit C that awaits its decision, and whose only finding lacks ``condition``."""
    case = await scenario.case(C)
    await scenario.investigate(case, finding(1, **{condition: False}))
    await scenario.advance_days(HEARING_DAYS)
    await scenario.assign(DECIDER, case, "decider")
    return case


@each_missing_condition
async def test_a_measure_needs_all_three_conditions(suite: Suite, missing: str) -> None:
    """A measure needs a breach that is verified and has an adverse effect (Art. 23)."""
    async with association(suite, 3) as scenario:
        case, decider = await case_without(scenario, missing), scenario.officer(DECIDER)

        for measure in ("circular", "cancellation"):
            refused = await scenario.do(
                decider, case, "decision", expect=409, text=GROUNDS, measure=measure
            )
            assert refused["code"] == "condition_missing"

        decided = await scenario.do(decider, case, "decision", text=GROUNDS, measure=None)
        assert decided["status"] == "decided"


@each_missing_condition
async def test_a_result_without_a_measure_names_the_member_only_for_a_verified_breach(
    suite: Suite, missing: str
) -> None:
    async with association(suite, 3) as scenario:
        case = await case_without(scenario, missing)
        await scenario.do(scenario.officer(DECIDER), case, "decision", text=GROUNDS, measure=None)

        await scenario.do(
            scenario.officer(SCREENER), case, "publication", text={"zh": "未认定违规。"}
        )

        result = (await scenario.unit(A).get("/v1/case-results"))["items"][0]
        is_verified_breach = missing == "adverse"
        named = scenario.units[C] if is_verified_breach else None
        assert result["measure"] is None
        assert result["member_id"] == named


async def endings_of(scenario: Scenario, place: int) -> list[str | None]:
    """Return how each of a unit's memberships ended, or None for one that continues."""
    registrar = scenario.with_role(Role.REGISTRAR)
    history = await registrar.get(f"/v1/members/{scenario.units[place]}/history")
    return [period["ending"] for period in history["periods"]]


async def wait_until_expelled(scenario: Scenario, case: dict[str, Any]) -> None:
    """Wait until both the docket and the register show that unit D's membership has ended."""

    async def is_over() -> bool:
        last = (await scenario.docket(scenario.unit(D), case))[-1]
        return last["action"] == "effect" and await endings_of(scenario, D) == ["cancelled"]

    await eventually(is_over)


async def test_a_cancellation_waits_for_the_full_hearing_period_even_after_a_response(
    suite: Suite,
) -> None:
    """Art. 23."""
    async with association(suite) as scenario:
        case, decider = await scenario.case(D), scenario.officer(DECIDER)
        await scenario.investigate(case)
        await scenario.do(scenario.unit(D), case, "response", text="我方否认。", complete=True)
        await scenario.assign(DECIDER, case, "decider")
        cancellation: dict[str, Any] = {"text": GROUNDS, "measure": "cancellation"}

        await scenario.advance_days(5)
        early = await scenario.do(decider, case, "decision", expect=409, **cancellation)
        assert early["code"] == "hearing_term_runs"

        await scenario.advance_days(HEARING_DAYS - 5)
        await scenario.expel_at_once(decider, case)
        await wait_until_expelled(scenario, case)


async def expel(scenario: Scenario, case: dict[str, Any]) -> None:
    """Cancel unit D's membership, wait until it has ended, and publish the result."""
    await scenario.decide(case, "cancellation")
    await wait_until_expelled(scenario, case)
    await scenario.do(
        scenario.officer(SCREENER), case, "publication", text={"zh": "取消成员资格。"}
    )


async def contested_expulsion(scenario: Scenario) -> dict[str, Any]:
    """Return a case in which unit D has been expelled and has requested reconsideration."""
    case = await scenario.case(D)
    await expel(scenario, case)
    await scenario.do(scenario.unit(D), case, "reconsideration-request", **REQUEST)
    return case


async def annul(scenario: Scenario, case: dict[str, Any]) -> None:
    """Annul unit D's expulsion, and wait until the register shows one unbroken membership."""
    await scenario.assign(REVIEWER, case, "reviewer")
    annulled = {"text": "撤销。", "outcome": "annulled", "cancellation": "never_ceased"}
    await scenario.do(scenario.officer(REVIEWER), case, "reconsideration", **annulled)

    async def runs_again() -> bool:
        return await endings_of(scenario, D) == [None]

    await eventually(runs_again)


async def test_the_decider_cannot_review_the_decision(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await contested_expulsion(scenario)

        take = {"capacity": "reviewer", "no_conflict": True}
        same = await scenario.do(scenario.officer(DECIDER), case, "assignment", expect=403, **take)

        assert same["code"] == "has_another_capacity"


async def test_an_annulment_must_say_what_happens_to_the_membership(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await contested_expulsion(scenario)
        await scenario.assign(REVIEWER, case, "reviewer")

        unclear = {"text": "撤销。", "outcome": "annulled"}
        refused = await scenario.do(
            scenario.officer(REVIEWER), case, "reconsideration", expect=422, **unclear
        )

        assert refused["code"] == "membership_unclear"


async def test_annulling_a_cancellation_clears_the_member_in_the_register_and_the_result(
    suite: Suite,
) -> None:
    """Art. 23."""
    async with association(suite) as scenario:
        case = await contested_expulsion(scenario)

        await annul(scenario, case)
        await scenario.do(
            scenario.officer(SCREENER), case, "publication", text={"zh": "复议后撤销。"}
        )

        assert await endings_of(scenario, D) == [None]
        result = (await scenario.unit(A).get("/v1/case-results"))["items"][0]
        assert (result["edition"], result["measure"], result["member_id"]) == (2, None, None)


async def test_there_is_no_second_reconsideration(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await contested_expulsion(scenario)
        await annul(scenario, case)
        await scenario.do(
            scenario.officer(SCREENER), case, "publication", text={"zh": "复议后撤销。"}
        )

        again = await scenario.do(
            scenario.unit(D), case, "reconsideration-request", expect=409, **REQUEST
        )

        assert again["code"] == "done_before"


@pytest.mark.soak
async def test_a_reconsideration_cannot_increase_the_measure(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await scenario.case(C)
        await scenario.decide(case, "circular")
        await scenario.do(scenario.unit(C), case, "reconsideration-request", **REQUEST)
        await scenario.assign(REVIEWER, case, "reviewer")

        heavier = {"text": "加重。", "outcome": "replaced"}
        refused = await scenario.do(
            scenario.officer(REVIEWER), case, "reconsideration", expect=409, **heavier
        )

        assert refused["code"] == "heavier_outcome"


@pytest.mark.soak
async def test_reconsideration_cannot_be_requested_after_15_days(suite: Suite) -> None:
    async with association(suite) as scenario:
        late = await scenario.case(B)
        await scenario.decide(late, "circular")
        await scenario.advance_days(16)

        refused = await scenario.do(
            scenario.unit(B), late, "reconsideration-request", expect=409, text="请求复议。"
        )

        assert refused["code"] == "term_over"


async def test_a_report_joins_only_a_case_against_the_same_unit(suite: Suite) -> None:
    """The first reporter is linked to the case's file but is not its respondent, so a report against it cannot join
    (Art. 22).
    """
    async with association(suite) as scenario:
        first, against_reporter = await scenario.report(A, C), await scenario.report(B, A)
        officer = scenario.officer(3)
        opened = await scenario.do(officer, first, "opening", text="立案。", allegations=[CONDUCT])

        refused = await scenario.do(
            officer,
            against_reporter,
            "joining",
            expect=422,
            text="并案。",
            case_id=opened["case_id"],
        )
        assert refused["code"] == "source_unknown"

        again = await scenario.report(B, C)
        await scenario.do(officer, again, "joining", text="并案。", case_id=opened["case_id"])


async def notices_of_a_decided_case(scenario: Scenario) -> list[dict[str, Any]]:
    """Decide a case against unit C with an internal circular, and return the unit's notices, oldest first."""
    await scenario.decide(await scenario.case(C), "circular")

    async def is_decided() -> bool:
        return any("Decision made" in n["title"]["en"] for n in await scenario.inbox(C))

    await eventually(is_decided)
    return await scenario.inbox(C)


async def test_the_respondent_is_notified_of_the_allegations_and_the_findings(suite: Suite) -> None:
    async with association(suite) as scenario:
        first, *_ = notices = await notices_of_a_decided_case(scenario)

        assert {notice["kind"] for notice in notices} == {"cases.matter.updated.v1"}
        assert first["title"]["en"].startswith("Respond by ")
        assert any("on the findings in case" in n["title"]["en"] for n in notices)


async def test_decision_notice_has_deadline_in_title_and_measure_in_body(suite: Suite) -> None:
    """Only the body names the measure, because the title is also sent by e-mail and to group chats."""
    async with association(suite) as scenario:
        *_, last = await notices_of_a_decided_case(scenario)

        assert "Decision made (you can appeal until " in last["title"]["en"]
        assert "已作出处理决定，可于" in last["title"]["zh"]
        body = (await scenario.unit(C).get(f"/v1/inbox/{last['id']}"))["body"]
        assert body["en"].startswith("Decision: internal circular.")


async def test_only_representatives_with_cases_scope_see_the_allegation(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        unit, people = scenario.units[C], {}
        for scope in ("circulars", "cases"):
            mandate = {"kind": "entrusted", "name": scope, "subject": {"sub": f"{scope}-{unit}"}}
            body = {**mandate, "scopes": [scope]}
            await scenario.unit(C).post(f"/v1/members/{unit}/representatives", body, expect=201)
            people[scope] = PortalClient(suite, f"{scope}-{unit}", member=unit)
        await scenario.investigate(await scenario.case(C), finding(1))

        async def notices() -> Any:
            answer = await people["cases"].api.request("GET", "/v1/inbox")
            return answer.is_success and answer.json()["items"]

        notice = (await eventually(notices))[-1]
        assert "Respond to the allegations" in await people["cases"].text("/")
        assert "Respond to the allegations" not in await people["circulars"].text("/")
        for page in ("/inbox", f"/inbox/{notice['id']}"):
            assert "to the allegations in case" in await people["cases"].text(page)
        assert "to the allegations in case" not in await people["circulars"].text("/inbox")


async def withdraw_the_report_of_a_case(scenario: Scenario) -> tuple[Any, Any]:
    """Unit A withdraws its report after a case was opened on it. Return the report and the case."""
    screener, report = scenario.officer(SCREENER), await scenario.report(A, C)
    opened = await scenario.do(screener, report, "opening", text="立案。", allegations=[CONDUCT])
    withdrawn = await scenario.do(scenario.unit(A), report, "withdrawal", text="撤回。")
    assert withdrawn["status"] == "withdrawn"
    return report, await screener.get(f"/v1/violation-cases/{opened['case_id']}")


async def decide_and_publish(scenario: Scenario, case: Any) -> Any:
    await scenario.decide(case, "circular")
    publisher = scenario.officer(SCREENER)
    return await scenario.do(publisher, case, "publication", text={"zh": "内部通报。"})


@pytest.mark.soak
async def test_a_case_continues_after_the_report_is_withdrawn(suite: Suite) -> None:
    """Art. 22."""
    async with association(suite) as scenario:
        _, case = await withdraw_the_report_of_a_case(scenario)

        assert (await decide_and_publish(scenario, case))["status"] == "published"


@pytest.mark.soak
async def test_a_withdrawn_report_gets_no_answer_beyond_the_result_for_all(suite: Suite) -> None:
    async with association(suite) as scenario:
        report, case = await withdraw_the_report_of_a_case(scenario)
        before = len(await scenario.inbox(A))

        async def has_only_the_result() -> bool:
            return len(await scenario.inbox(A)) == before + 1

        await decide_and_publish(scenario, case)

        assert (await scenario.unit(A).get(path_of(report)))["status"] == "withdrawn"
        await eventually(has_only_the_result)


async def test_the_organ_can_open_a_case_from_a_withdrawn_report(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        report = await scenario.report(A, C)
        await scenario.do(scenario.unit(A), report, "withdrawal", text="撤回。")
        case = await scenario.case(C, source_id=report["id"])
        assert sorted(case["units"]) == sorted(
            (await scenario.officer().get(path_of(case)))["units"]
        )
        assert scenario.units[A] in (await scenario.officer().get(path_of(case)))["units"]
        assert (await scenario.unit(C).request("GET", path_of(case))).status_code == 404


async def test_refusal_allows_one_objection_which_another_officer_decides(suite: Suite) -> None:
    async with association(suite) as scenario:
        report = await scenario.report(A, C)
        await scenario.do(scenario.officer(1), report, "refusal", text="事实不清。")
        await scenario.do(scenario.unit(A), report, "objection", text="请再审查。")
        same = await scenario.do(
            scenario.officer(1), report, "refusal", expect=403, text="事实不清。"
        )
        assert same["code"] == "has_another_capacity"
        await scenario.do(scenario.officer(2), report, "refusal", text="事实不清。")
        again = await scenario.do(scenario.unit(A), report, "objection", expect=409, text="再次。")
        assert again["code"] == "done_before"

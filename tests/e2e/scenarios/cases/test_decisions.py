"""Decisions in violation cases and their reconsideration (Art. 22, 23)."""

from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
GROUNDS = "依第二十三条。"


@pytest.mark.parametrize(
    "missing",
    ["adverse", *(pytest.param(m, marks=pytest.mark.soak) for m in ("breach", "verified"))],
)
async def test_a_measure_needs_all_three_conditions(suite: Suite, missing: str) -> None:
    """Art. 23."""
    async with association(suite) as scenario:
        case = await scenario.case(C)
        await scenario.investigate(case, finding(1, **{missing: False}))
        await scenario.advance_days(15)
        await scenario.assign(2, case, "decider")

        for measure in ("circular", "cancellation"):
            refused = await scenario.do(
                scenario.officer(2), case, "decision", expect=409, text=GROUNDS, measure=measure
            )
            assert refused["code"] == "condition_missing"

        decided = await scenario.do(
            scenario.officer(2), case, "decision", text=GROUNDS, measure=None
        )
        await scenario.do(scenario.officer(3), case, "publication", text={"zh": "未认定违规。"})

        assert decided["status"] == "decided"
        result = (await scenario.unit(A).get("/v1/case-results"))["items"][0]
        named = None if missing != "adverse" else scenario.units[C]
        assert result["measure"] is None
        assert result["member_id"] == named


async def test_cancellation_requires_full_hearing_period_and_can_be_annulled(suite: Suite) -> None:
    """A different officer decides the reconsideration, and the annulment restores the original membership (Art. 23)."""
    async with association(suite) as scenario:
        case, unit = await scenario.case(D), scenario.units[D]
        await scenario.investigate(case)
        await scenario.do(scenario.unit(D), case, "response", text="我方否认。", complete=True)
        await scenario.assign(2, case, "decider")
        cancellation: dict[str, Any] = {"text": GROUNDS, "measure": "cancellation"}
        await scenario.advance_days(5)
        early = await scenario.do(scenario.officer(2), case, "decision", expect=409, **cancellation)
        assert early["code"] == "hearing_term_runs"
        await scenario.advance_days(10)
        await scenario.do(scenario.officer(2), case, "decision", **cancellation)
        registrar = scenario.with_role(Role.REGISTRAR)

        async def endings() -> list[Any]:
            history = await registrar.get(f"/v1/members/{unit}/history")
            return [period["ending"] for period in history["periods"]]

        async def is_over() -> bool:
            last = (await scenario.docket(scenario.unit(D), case))[-1]
            return last["action"] == "effect" and await endings() == ["cancelled"]

        async def runs_again() -> bool:
            return await endings() == [None]

        await eventually(is_over)
        await scenario.do(scenario.officer(3), case, "publication", text={"zh": "取消成员资格。"})
        request = {"text": "请求复议。", "complete": True}
        await scenario.do(scenario.unit(D), case, "reconsideration-request", **request)
        take = {"capacity": "reviewer", "no_conflict": True}
        same = await scenario.do(scenario.officer(2), case, "assignment", expect=403, **take)
        assert same["code"] == "has_another_capacity"
        await scenario.do(scenario.officer(4), case, "assignment", **take)
        unclear = {"text": "撤销。", "outcome": "annulled"}
        refused = await scenario.do(
            scenario.officer(4), case, "reconsideration", expect=422, **unclear
        )
        assert refused["code"] == "membership_unclear"
        annulled = {**unclear, "cancellation": "never_ceased"}
        await scenario.do(scenario.officer(4), case, "reconsideration", **annulled)
        await eventually(runs_again)
        await scenario.do(scenario.officer(3), case, "publication", text={"zh": "复议后撤销。"})
        result = (await scenario.unit(A).get("/v1/case-results"))["items"][0]
        assert (result["edition"], result["measure"], result["member_id"]) == (2, None, None)
        again = await scenario.do(
            scenario.unit(D), case, "reconsideration-request", expect=409, **request
        )
        assert again["code"] == "done_before"


@pytest.mark.soak
async def test_a_reconsideration_cannot_be_late_or_increase_the_measure(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await scenario.case(C)
        await scenario.decide(case, "circular")
        request = {"text": "请求复议。", "complete": True}
        await scenario.do(scenario.unit(C), case, "reconsideration-request", **request)
        await scenario.assign(4, case, "reviewer")

        heavier = {"text": "加重。", "outcome": "replaced"}
        refused = await scenario.do(
            scenario.officer(4), case, "reconsideration", expect=409, **heavier
        )
        assert refused["code"] == "heavier_outcome"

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


async def test_decision_notice_has_deadline_in_title_and_measure_in_body(suite: Suite) -> None:
    """Only the body names the measure, because the title is also sent by e-mail and to group chats."""
    async with association(suite) as scenario:
        await scenario.decide(await scenario.case(C), "circular")

        async def is_decided() -> bool:
            return any("Decision made" in n["title"]["en"] for n in await scenario.inbox(C))

        await eventually(is_decided)
        first, *_, last = notices = await scenario.inbox(C)
        assert {notice["kind"] for notice in notices} == {"cases.matter.updated.v1"}
        assert first["title"]["en"].startswith("Respond by ")
        assert any("on the findings in case" in n["title"]["en"] for n in notices)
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


@pytest.mark.soak
async def test_a_case_continues_after_the_report_is_withdrawn(suite: Suite) -> None:
    """Art. 22."""
    async with association(suite) as scenario:
        report = await scenario.report(A, C)
        opened = await scenario.do(
            scenario.officer(3), report, "opening", text="立案。", allegations=[CONDUCT]
        )
        withdrawn = await scenario.do(scenario.unit(A), report, "withdrawal", text="撤回。")
        assert withdrawn["status"] == "withdrawn"
        case = await scenario.officer(3).get(f"/v1/violation-cases/{opened['case_id']}")
        before = len(await scenario.inbox(A))
        await scenario.decide(case, "circular")
        await scenario.do(scenario.officer(3), case, "publication", text={"zh": "内部通报。"})
        assert (await scenario.unit(A).get(path_of(report)))["status"] == "withdrawn"

        async def has_notice() -> bool:
            return len(await scenario.inbox(A)) == before + 1

        await eventually(has_notice)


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

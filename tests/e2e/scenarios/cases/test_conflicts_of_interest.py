"""Case officers with a conflict of interest, and deadlines that the organ misses (Art. 22, 24)."""

from typing import Any

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.scenario import HEARING_DAYS, Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
DECIDER, COLLEAGUE, RECUSED = 2, 3, 4
DECISION: dict[str, Any] = {"text": "依第二十三条。", "measure": "circular"}


async def seen_by(scenario: Scenario, officer: int) -> list[Any]:
    """Return the responses that an officer gets from all case lists, with and without filters."""
    caller = scenario.officer(officer)
    return [
        await caller.get(f"/v1/{kind}{query}")
        for kind in ("reports", "violation-cases", "assessments", "inspections")
        for query in ("", "?overdue=true", f"?unit={scenario.units[D]}")
    ]


async def investigate_and_recuse(scenario: Scenario) -> tuple[Any, Any]:
    """Let an officer open and investigate a case, and then declare a conflict. Return the report and the case."""
    recused = scenario.officer(RECUSED)
    report = await scenario.report(A, D)
    opened = await scenario.do(recused, report, "opening", text="立案。", allegations=[CONDUCT])
    case = await scenario.officer(COLLEAGUE).get(f"/v1/violation-cases/{opened['case_id']}")
    await scenario.investigate(case, officer=RECUSED)
    conflict = {"unit": scenario.units[D], "reason": "配偶任职于该单位。"}
    await recused.post("/v1/recusals", conflict, expect=201)
    return report, case


async def test_a_recused_officer_cannot_see_the_case(suite: Suite) -> None:
    async with association(suite) as scenario:
        without = await seen_by(scenario, RECUSED)

        report, case = await investigate_and_recuse(scenario)

        assert await seen_by(scenario, RECUSED) == without
        for path in (path_of(case), f"{path_of(case)}/docket", path_of(report)):
            assert (await scenario.officer(RECUSED).request("GET", path)).status_code == 404


async def recused_case_awaiting_decision(scenario: Scenario) -> Any:
    """Return a case whose allegations were served, and whose findings were made, by an officer who is now recused."""
    _, case = await investigate_and_recuse(scenario)
    await scenario.advance_days(HEARING_DAYS)
    await scenario.assign(DECIDER, case, "decider")
    return case


async def repeat_the_findings(scenario: Scenario, case: Any) -> None:
    await scenario.assign(COLLEAGUE, case, "investigator")
    again = {"findings": [finding(1)], "intended": "circular", "text": "重新认定。"}
    await scenario.do(scenario.officer(COLLEAGUE), case, "findings", **again)
    await scenario.advance_days(HEARING_DAYS)


async def steps_that_block_the_decision(scenario: Scenario, case: Any) -> list[str]:
    decider = scenario.officer(DECIDER)
    refused = await scenario.do(decider, case, "decision", expect=409, **DECISION)
    assert refused["code"] == "entries_unconfirmed"
    actions = {entry["number"]: entry["action"] for entry in await scenario.docket(decider, case)}
    return [actions[number] for number in sorted(refused["entries"])]


async def test_a_recused_officers_steps_block_the_decision(suite: Suite) -> None:
    async with association(suite) as scenario:
        case = await recused_case_awaiting_decision(scenario)

        assert await steps_that_block_the_decision(scenario, case) == ["service", "findings"]


async def test_a_colleague_must_repeat_or_confirm_each_step_of_a_recused_officer(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        case = await recused_case_awaiting_decision(scenario)

        await repeat_the_findings(scenario, case)
        assert await steps_that_block_the_decision(scenario, case) == ["service"]

        await scenario.do(scenario.officer(COLLEAGUE), case, "confirmation", text="送达有效。")
        decided = await scenario.do(scenario.officer(DECIDER), case, "decision", **DECISION)
        assert decided["status"] == "decided"


async def test_the_supervision_pack_shows_that_a_recused_investigator_was_replaced(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        decider, colleague = scenario.officer(DECIDER), scenario.officer(COLLEAGUE)
        _, case = await investigate_and_recuse(scenario)
        await scenario.advance_days(HEARING_DAYS)
        await scenario.assign(COLLEAGUE, case, "investigator")
        await scenario.do(colleague, case, "confirmation", text="送达有效。")
        await scenario.assign(DECIDER, case, "decider")
        await scenario.do(decider, case, "decision", text="依第二十三条。", measure="circular")

        await scenario.do(colleague, case, "publication", text={"zh": "经查，违反第十三条。"})

        number = (await scenario.unit(E).get("/v1/case-results"))["items"][0]["number"]
        pack = await scenario.unit(E).get(f"/v1/case-results/{number}/supervision-pack")
        ended = [o["capacity"] for o in pack["officers"] if o["until"] is not None]
        assert ended == ["investigator"]


async def test_a_challenged_officer_cannot_see_the_case_until_the_challenge_is_rejected(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        case = await scenario.case(C)
        await scenario.assign(1, case, "investigator")
        await scenario.do(scenario.officer(1), case, "service", text="请陈述意见。")
        challenge = {"capacity": "investigator", "text": "曾任职于竞争对手。"}
        await scenario.do(scenario.unit(C), case, "challenge", **challenge)
        assert (await scenario.officer(1).request("GET", path_of(case))).status_code == 404
        twice = await scenario.do(scenario.unit(C), case, "challenge", expect=409, **challenge)
        assert twice["code"] == "done_before"
        rejection = {"capacity": "investigator", "text": "已离职五年。"}
        await scenario.do(scenario.officer(2), case, "rejection", **rejection)
        await scenario.do(scenario.officer(1), case, "session", text="听取陈述。")


async def test_a_mediator_cannot_see_cases_against_the_parties(suite: Suite) -> None:
    async with association(suite) as scenario:
        dispute = await scenario.dispute(A, B)
        for party in (A, B):
            await scenario.do(scenario.unit(party), dispute, "mediation-consent")
        case = await scenario.case(A)
        mediator = f"officer-1-{scenario.units[0]}"
        as_mediator = scenario.as_(mediator, Role.MEDIATOR)
        await scenario.do(as_mediator, dispute, "assignment", **NO_CONFLICT)
        assert (await scenario.officer(1).request("GET", path_of(case))).status_code == 404
        with_party = f"/v1/violation-cases?unit={scenario.units[A]}"
        assert (await scenario.officer(1).get(with_party))["items"] == []
        assert len((await scenario.officer(2).get(with_party))["items"]) == 1


async def test_an_officer_cannot_investigate_both_of_two_mutual_reports(suite: Suite) -> None:
    async with association(suite) as scenario:
        cases = []
        for reporter, respondent in ((A, B), (B, A)):
            report = await scenario.report(reporter, respondent)
            opened = await scenario.do(
                scenario.officer(3), report, "opening", text="立案。", allegations=[CONDUCT]
            )
            cases.append(await scenario.officer(3).get(f"/v1/violation-cases/{opened['case_id']}"))
        await scenario.assign(1, cases[0], "investigator")
        take = {"capacity": "investigator", **NO_CONFLICT}
        refused = await scenario.do(scenario.officer(1), cases[1], "assignment", expect=403, **take)
        assert refused["code"] == "cross_report"


async def serve_a_case(scenario: Scenario) -> dict[str, Any]:
    """Open a case against unit C and serve the allegations, which starts its deadline to respond."""
    case = await scenario.case(C)
    await scenario.assign(1, case, "investigator")
    await scenario.do(scenario.officer(1), case, "service", text="请陈述意见。")
    return case


async def test_the_authority_sees_only_the_deadlines_that_the_organ_missed(suite: Suite) -> None:
    async with association(suite) as scenario:
        authority = scenario.with_role(Role.AUTHORITY)
        before = {
            listed["id"] for listed in (await authority.get("/v1/reports?limit=200"))["items"]
        }
        report = await scenario.report(A, B, text="SECRET")
        case = await serve_a_case(scenario)

        # The organ misses its 15 days to screen the report, and the respondent its 15 days to respond.
        await scenario.advance_days(17)

        now = {listed["id"] for listed in (await authority.get("/v1/reports?limit=200"))["items"]}
        assert now - before == {report["id"]}
        (entry,) = await scenario.docket(authority, report)
        assert entry["action"] == "missed"
        assert entry["details"]["deadline"] == "violation.screening_term"
        assert "SECRET" not in str(entry)
        assert (await authority.request("GET", path_of(case))).status_code == 404


async def test_a_silent_respondent_is_reminded_twice_and_sees_the_missed_deadline(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        case = await serve_a_case(scenario)

        await scenario.advance_days(17)  # past the 15 days to respond

        respondent = await scenario.docket(scenario.unit(C), case)
        assert [entry["action"] for entry in respondent] == [
            "service",
            "reminder",
            "reminder",
            "missed",
        ]
        missed = {"violation.response_term": "missed"}
        deadlines = (await scenario.unit(C).get(path_of(case)))["deadlines"]
        statuses = {deadline["rule"]: deadline["status"] for deadline in deadlines}
        assert missed.items() <= statuses.items()

"""Case officers with a conflict of interest, and deadlines that the organ misses (Art. 22, 24)."""

from typing import Any

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.association import Story, association
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)


async def seen_by(story: Story, officer: int) -> list[Any]:
    """The responses of all case lists to an officer, with and without filters."""
    caller = story.officer(officer)
    return [
        await caller.get(f"/v1/{kind}{query}")
        for kind in ("reports", "violation-cases", "assessments", "inspections")
        for query in ("", "?overdue=true", f"?unit={story.units[D]}")
    ]


async def test_a_recused_officer_cannot_see_the_case(suite: Suite) -> None:
    """The case can be decided only after another officer has confirmed or repeated the steps of the recused one."""
    async with association(suite) as story:
        without = await seen_by(story, 4)
        report = await story.report(A, D)
        opened = await story.do(
            story.officer(4), report, "opening", text="立案。", allegations=[CONDUCT]
        )
        case = await story.officer(3).get(f"/v1/violation-cases/{opened['case_id']}")
        await story.investigated(case, officer=4)
        conflict = {"unit": story.units[D], "reason": "配偶任职于该单位。"}
        await story.officer(4).post("/v1/recusals", conflict, expect=201)
        assert await seen_by(story, 4) == without
        for path in (path_of(case), f"{path_of(case)}/docket", path_of(report)):
            assert (await story.officer(4).ask("GET", path)).status_code == 404

        await story.days(15)
        await story.take(2, case, "decider")
        decision = {"text": "依第二十三条。", "measure": "circular"}
        refused = await story.do(story.officer(2), case, "decision", expect=409, **decision)
        assert (refused["code"], len(refused["entries"])) == ("entries_unconfirmed", 2)
        await story.take(3, case, "investigator")
        again = {"findings": [finding(1)], "intended": "circular", "text": "重新认定。"}
        await story.do(story.officer(3), case, "findings", **again)
        await story.days(15)
        refused = await story.do(story.officer(2), case, "decision", expect=409, **decision)
        assert len(refused["entries"]) == 1
        await story.do(story.officer(3), case, "confirmation", text="送达有效。")
        decided = await story.do(story.officer(2), case, "decision", **decision)
        assert decided["status"] == "decided"
        published = {"text": {"zh": "经查，违反第十三条。"}}
        await story.do(story.officer(3), case, "publication", **published)
        number = (await story.unit(E).get("/v1/case-results"))["items"][0]["number"]
        pack = await story.unit(E).get(f"/v1/case-results/{number}/supervision-pack")
        ended = [o["capacity"] for o in pack["officers"] if o["until"] is not None]
        assert ended == ["investigator"]


async def test_a_challenged_officer_cannot_see_the_case_until_the_challenge_is_rejected(
    suite: Suite,
) -> None:
    async with association(suite) as story:
        case = await story.case(C)
        await story.take(1, case, "investigator")
        await story.do(story.officer(1), case, "service", text="请陈述意见。")
        challenge = {"capacity": "investigator", "text": "曾任职于竞争对手。"}
        await story.do(story.unit(C), case, "challenge", **challenge)
        assert (await story.officer(1).ask("GET", path_of(case))).status_code == 404
        twice = await story.do(story.unit(C), case, "challenge", expect=409, **challenge)
        assert twice["code"] == "done_before"
        rejection = {"capacity": "investigator", "text": "已离职五年。"}
        await story.do(story.officer(2), case, "rejection", **rejection)
        await story.do(story.officer(1), case, "session", text="听取陈述。")


async def test_a_mediator_cannot_see_cases_against_the_parties(suite: Suite) -> None:
    async with association(suite) as story:
        dispute = await story.dispute(A, B)
        for party in (A, B):
            await story.do(story.unit(party), dispute, "mediation-consent")
        case = await story.case(A)
        mediator = f"officer-1-{story.units[0]}"
        as_mediator = story.as_(mediator, Role.MEDIATOR)
        await story.do(as_mediator, dispute, "assignment", **NO_CONFLICT)
        assert (await story.officer(1).ask("GET", path_of(case))).status_code == 404
        with_party = f"/v1/violation-cases?unit={story.units[A]}"
        assert (await story.officer(1).get(with_party))["items"] == []
        assert len((await story.officer(2).get(with_party))["items"]) == 1


async def test_an_officer_cannot_investigate_both_of_two_mutual_reports(suite: Suite) -> None:
    async with association(suite) as story:
        cases = []
        for reporter, respondent in ((A, B), (B, A)):
            report = await story.report(reporter, respondent)
            opened = await story.do(
                story.officer(3), report, "opening", text="立案。", allegations=[CONDUCT]
            )
            cases.append(await story.officer(3).get(f"/v1/violation-cases/{opened['case_id']}"))
        await story.take(1, cases[0], "investigator")
        take = {"capacity": "investigator", **NO_CONFLICT}
        refused = await story.do(story.officer(1), cases[1], "assignment", expect=403, **take)
        assert refused["code"] == "cross_report"


async def test_the_authority_sees_only_the_deadlines_that_the_organ_missed(suite: Suite) -> None:
    async with association(suite) as story:
        authority = story.holder(Role.AUTHORITY)
        before = {m["id"] for m in (await authority.get("/v1/reports?limit=200"))["items"]}
        report, case = await story.report(A, B), await story.case(C)
        await story.take(1, case, "investigator")
        await story.do(story.officer(1), case, "service", text="请陈述意见。")
        await story.days(17)
        now = {m["id"] for m in (await authority.get("/v1/reports?limit=200"))["items"]}
        assert now - before == {report["id"]}
        (entry,) = await story.docket(authority, report)
        assert (entry["action"], entry["details"]["deadline"]) == (
            "missed",
            "violation.screening_term",
        )
        assert (await authority.ask("GET", path_of(case))).status_code == 404
        respondent = await story.docket(story.unit(C), case)
        assert [entry["action"] for entry in respondent] == [
            "service",
            "reminder",
            "reminder",
            "missed",
        ]
        missed = {"violation.response_term": "missed"}
        deadlines = (await story.unit(C).get(path_of(case)))["deadlines"]
        assert missed.items() <= {d["rule"]: d["status"] for d in deadlines}.items()
        assert "SECRET" not in str(entry)

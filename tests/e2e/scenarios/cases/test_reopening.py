"""Findings are decided, reviewed, corrected and published one by one (Art. 22, 23)."""

from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from shared.kernel.actor import Role
from tests.support.association import association
from tests.support.eventually import eventually
from tests.support.reader import Reader, page_of
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
SAID: dict[str, Any] = {"text": "理由。"}
HEARD = {**SAID, "complete": True}
CHANGED = {**SAID, "outcome": "replaced"}


async def published(story: Any, case: Any) -> Any:
    """Publish the reasons of the ruling. Returns the result as a member reads it."""
    await story.do(story.officer(3), case, "publication", text={"zh": SAID["text"]})
    return (await story.unit(A).get("/v1/case-results"))["items"][0]


def found_in(result: Any) -> list[tuple[str, bool]]:
    return [(one["provision"], one["is_breach"]) for one in result["findings"]]


async def test_a_decision_and_a_reconsideration_each_drop_one_finding(suite: Suite) -> None:
    async with association(suite) as story:
        alleged = [{**CONDUCT, "provision": f"art_{number}"} for number in (11, 12, 13)]
        opening = {**SAID, "respondent": story.units[B], "allegations": alleged}
        case = await story.officer(3).post("/v1/violation-cases", opening, expect=201)
        await story.investigated(case, finding(1), finding(2), finding(3))
        await story.do(story.unit(B), case, "response", **HEARD)
        await story.take(2, case, "decider")
        decision = {**SAID, "measure": "circular", "findings": [finding(1, verified=False)]}
        await story.do(story.officer(2), case, "decision", **decision)
        await published(story, case)
        await story.do(story.unit(B), case, "reconsideration-request", **HEARD)
        await story.do(story.officer(3), case, "reopening", expect=409, **SAID)
        await story.take(4, case, "reviewer")
        reviewer, dropped = story.officer(4), [finding(2, breach=False)]
        unclear = {**SAID, "outcome": "confirmed", "findings": dropped}
        await story.do(reviewer, case, "reconsideration", expect=422, **unclear)
        await story.do(reviewer, case, "reconsideration", **CHANGED, findings=dropped)
        result = await published(story, case)
        assert (result["measure"], result["provisions"]) == ("circular", ["art_13"])
        editions = await story.unit(A).get(f"/v1/case-results/{result['number']}/editions")
        assert [found_in(edition) for edition in editions["items"]] == [
            [("art_11", False), ("art_12", False), ("art_13", True)],
            [("art_11", False), ("art_12", True), ("art_13", True)],
        ]
        await story.unit(A).get(f"/v1{page_of(case)}/standing", expect=404)


async def test_two_officers_put_a_wrong_article_right_after_they_heard_the_unit(
    suite: Suite,
) -> None:
    async with association(suite) as story:
        case, member = await story.case(C), story.unit(A)
        await story.decided(case, "circular")
        wrong = await published(story, case)
        await story.do(story.officer(5), case, "reopening", **SAID)
        assert await member.get(f"/v1/case-results/{wrong['number']}") == wrong
        take = {"capacity": "reviewer", "no_conflict": True}
        await story.do(story.officer(5), case, "assignment", expect=403, **take)
        await story.take(4, case, "reviewer")

        async def name(provision: str, expect: int) -> Any:
            right = [{**finding(1), "provision": provision}]
            return await story.do(
                story.officer(4), case, "reconsideration", expect=expect, **CHANGED, findings=right
            )

        assert (await name("art_9", 409))["code"] == "not_heard_yet"
        await story.do(story.unit(C), case, "response", **HEARD)
        assert (await name("art_99", 422))["code"] == "unknown_provision"
        await name("art_9", 200)
        result = await published(story, case)
        assert (result["edition"], found_in(result)) == (2, [("art_9", True)])
        for provision, is_listed in (("art_9", True), ("art_13", False)):
            listed = (await member.get(f"/v1/case-results?provision={provision}"))["items"]
            assert (result in listed) is is_listed
        counted = (await member.get("/v1/case-results/statistics"))["provisions"]
        assert "art_9" in [row["provision"] for row in counted]
        page = await Reader.of_unit(suite, story.units[C]).text(page_of(case))
        assert "Reopen the case" in page


async def test_a_unit_can_ask_once_more_after_a_reopening_has_expelled_it(suite: Suite) -> None:
    async with association(suite) as story:
        case, unit = await story.case(D), story.unit(D)

        async def has_ending(ending: str | None) -> bool:
            path = f"/v1/members/{story.units[D]}/history"
            periods = (await story.holder(Role.REGISTRAR).get(path))["periods"]
            return [period["ending"] for period in periods] == [ending]

        async def review(by: int, **said: Any) -> None:
            await story.take(by, case, "reviewer")
            await story.do(story.officer(by), case, "reconsideration", **SAID, **said)

        await story.decided(case, "circular")
        await story.do(unit, case, "reconsideration-request", **HEARD)
        await review(4, outcome="confirmed")
        await story.do(story.officer(2), case, "reopening", **SAID)
        await story.do(story.officer(4), case, "reconsideration", expect=403, **CHANGED)
        await story.days(16)
        await review(5, outcome="replaced", measure="cancellation")
        await eventually(lambda: has_ending("cancelled"))
        await story.do(unit, case, "reconsideration-request", **HEARD)
        await review(6, outcome="annulled", cancellation="never_ceased")
        await eventually(lambda: has_ending(None))
        await story.do(unit, case, "reconsideration-request", expect=409, **HEARD)
        result = await published(story, case)
        page = await Reader.of_unit(suite, story.units[A]).text(f"/case-results/{result['number']}")
        assert "No breach was found." in page


async def test_one_officer_does_not_hold_up_a_cancellation_by_a_reopening(suite: Suite) -> None:
    async with association(suite) as story:
        case = await story.case(E)
        await story.investigated(case)
        await story.days(16)
        await story.take(2, case, "decider")
        today = date.fromisoformat((await story.unit(A).get("/v1/register"))["as_of"])
        later = {"measure": "cancellation", "effective_on": str(today + timedelta(days=2))}
        await story.do(story.officer(2), case, "decision", **SAID, **later)
        reopened = await story.do(story.officer(5), case, "reopening", **SAID)
        await story.days(3)

        async def has_ended() -> bool:
            return "effect" in [e["action"] for e in await story.docket(story.unit(E), case)]

        await eventually(has_ended)
        assert reopened["status"] == "reconsideration"
        await story.do(story.unit(E), case, "reconsideration-request", **HEARD)

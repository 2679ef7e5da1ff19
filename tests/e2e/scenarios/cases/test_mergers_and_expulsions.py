"""The buyer of a respondent, and cancellations that wait or overlap (Art. 22, 23, 28)."""

import re
from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.association import HEARING_DAYS, Matter, finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.association import Story, association
from tests.support.eventually import eventually
from tests.support.reader import Reader, page_of
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C = range(3)
SAID: dict[str, Any] = {"text": "说明。"}
EVIDENCE = {"evidence": "市场监管局第7号"}
ANNULLED: dict[str, Any] = {"outcome": "annulled", "cancellation": "never_ceased"}


async def merged(story: Story, case: Matter, unit: int, buyer: int) -> Matter:
    """Merge a respondent. Returns the ending."""
    registrar = story.holder(Role.REGISTRAR)
    member = await registrar.get(f"/v1/members/{story.units[unit]}")
    await registrar.act(member, "merger", {"successor_member_id": story.units[buyer], **EVIDENCE})
    ending: Matter = (await registrar.pages("/v1/endings"))[0]
    await story.as_("second", Role.REGISTRAR).act(ending, "confirmation")
    await story.days(12)
    await answers(story, case, buyer)
    return ending


async def answers(story: Story, case: Matter, place: int) -> None:
    async def is_respondent() -> bool:
        parts = (await story.officer(3).get(path_of(case)))["participants"]
        return [p["member_id"] for p in parts if p["member_id"] and not p["until"]] == [
            story.units[place]
        ]

    await eventually(is_respondent)


async def grounds(story: Story, place: int) -> list[str | None]:
    history = await story.holder(Role.REGISTRAR).get(f"/v1/members/{story.units[place]}/history")
    return [period["ground_case_id"] for period in history["periods"]]


async def effects(story: Story, case: Matter, *expected: str) -> None:
    async def are_entered() -> bool:
        docket = await story.docket(story.officer(3), case)
        return [e["details"]["outcome"] for e in docket if e["action"] == "effect"] == [*expected]

    await eventually(are_entered)


async def to_decide(story: Story, *cases: Matter) -> None:
    for case in cases:
        await story.investigated(case, intended="cancellation")
        await story.take(2, case, "decider")
    await story.days(HEARING_DAYS)


async def expelled_later(story: Story, case: Matter) -> None:
    await to_decide(story, case)
    day = (await story.officer(2).get(path_of(case)))["proposed_effective_on"]
    await story.do(
        story.officer(2), case, "decision", measure="cancellation", effective_on=day, **SAID
    )


async def asked(story: Story, case: Matter) -> None:
    await story.do(story.unit(A), case, "reconsideration-request", complete=True, **SAID)
    await story.take(4, case, "reviewer")


async def test_each_buyer_is_heard_and_none_is_named_or_expelled(suite: Suite) -> None:
    async with association(suite, 3) as story:
        case = await story.case(A)
        await to_decide(story, case)
        for unit, buyer in ((A, B), (B, C)):
            await merged(story, case, unit, buyer)
            early = await story.do(story.officer(2), case, "decision", 409, measure=None, **SAID)
            assert early["code"] == "not_heard_yet"
        assert "Comment on the findings" in str(await story.inbox(C))
        await story.days(HEARING_DAYS)
        await story.do(story.officer(2), case, "decision", measure="cancellation", **SAID)
        await effects(story, case, "moot")
        for buyer in (B, C):
            name = (await story.public().get(f"/v1/members/{story.units[buyer]}"))["legal_name_zh"]
            refused = await story.officer(2).ask(
                "POST",
                f"{path_of(case)}/publication",
                {"text": {"zh": f"现已并入{name}。"}},
                headers={"If-Match": "*"},
            )
            assert refused.json()["code"] == "names_secret_unit"
        await story.do(story.officer(2), case, "publication", text={"zh": "违反第十三条。"})
        result = (await story.unit(C).get("/v1/case-results"))["items"][0]
        assert (result["member_id"], result["left_before_cancellation"]) == (story.units[A], True)
        assert await grounds(story, C) == [None]
        pack = await story.unit(C).get(f"/v1/case-results/{result['number']}/supervision-pack")
        assert not any(buyer in str((result, pack)) for buyer in story.units[B:])
        await story.days(1)
        assert "cancellation of the membership" not in str(await story.inbox(C))


async def test_a_unit_answers_again_when_its_merger_is_reversed(suite: Suite) -> None:
    async with association(suite, 2) as story:
        case = await story.case(A)
        await story.take(1, case, "investigator")
        await story.do(story.officer(1), case, "service", **SAID)
        ending = await merged(story, case, A, B)
        await story.do(story.unit(B), case, "response", complete=True, **SAID)
        await story.holder(Role.REGISTRAR).act(ending, "reversal", EVIDENCE)
        await story.as_("second", Role.REGISTRAR).act(ending, "confirmation")
        await answers(story, case, A)
        found: dict[str, Any] = {"findings": [finding(1)], "intended": None, **SAID}
        early = await story.do(story.officer(1), case, "findings", 409, **found)
        assert early["code"] == "not_heard_yet"
        assert (await story.unit(B).get(path_of(case)))["allowed_actions"] == []
        await merged(story, case, A, B)


async def test_the_page_proposes_the_day_after_the_last_day_to_ask(suite: Suite) -> None:
    async with association(suite, 1) as story:
        case = await story.case(A)
        await to_decide(story, case)
        decider = Reader(suite, f"officer-2-{story.units[A]}", Role.CASE_OFFICER)
        page = await decider.html(f"{page_of(case)}?do=decision")
        (day,) = re.findall(r'name="effective_on"[^>]*value="([\d-]+)"', page)
        act = f"POST {path_of(case).removeprefix('/v1/')}/decision"
        sent = {"measure": "circular", "effective_on": day, "etag": "*", **SAID}
        await decider.done(page_of(case), act, **sent)
        terms = (await story.unit(A).get(path_of(case)))["deadlines"]
        (last_day,) = (t["due_on"] for t in terms if "reconsideration" in t["rule"])
        assert date.fromisoformat(day) == date.fromisoformat(last_day) + timedelta(days=1)


@pytest.mark.parametrize("outcome", [{"outcome": "confirmed"}, ANNULLED], ids=str)
async def test_a_cancellation_whose_day_has_not_come_waits_for_its_reconsideration(
    suite: Suite, outcome: dict[str, Any]
) -> None:
    async with association(suite, 1) as story:
        case = await story.case(A)
        await expelled_later(story, case)
        await story.days(15)
        await asked(story, case)
        await story.days(5)
        assert await grounds(story, A) == [None]
        await story.do(story.officer(4), case, "reconsideration", **outcome, **SAID)
        await story.days(1)
        assert await grounds(story, A) == [None if outcome is ANNULLED else case["id"]]


async def test_the_day_of_a_cancellation_moves_with_the_last_day_to_ask(suite: Suite) -> None:
    async with association(suite, 1) as story:
        case, term = await story.case(A), "violation.reconsideration_term"
        await expelled_later(story, case)
        terms = (await story.unit(A).get(path_of(case)))["deadlines"]
        (last_day,) = (date.fromisoformat(t["due_on"]) for t in terms if t["rule"] == term)
        until = str(last_day + timedelta(days=10))
        await story.do(story.officer(3), case, "extension", deadline=term, until=until, **SAID)
        await story.days(25)
        assert await grounds(story, A) == [None]
        await story.days(1)
        assert await grounds(story, A) == [case["id"]]


async def test_the_second_cancellation_counts_when_the_first_is_annulled(suite: Suite) -> None:
    async with association(suite, 2) as story:
        first, second, minor = [await story.case(A) for _ in range(3)]
        await to_decide(story, first, second, minor)
        await story.do(story.officer(2), minor, "decision", measure="circular", **SAID)
        for case, effect in ((first, "ended"), (second, "moot")):
            await story.do(story.officer(2), case, "decision", measure="cancellation", **SAID)
            await effects(story, case, effect)
        await story.do(story.officer(2), second, "publication", text={"zh": "违反第十三条。"})
        await asked(story, first)
        await story.do(story.officer(4), first, "reconsideration", **ANNULLED, **SAID)
        await effects(story, second, "moot", "ended")
        assert await grounds(story, A) == [second["id"]]
        result = (await story.unit(B).get("/v1/case-results"))["items"][0]
        assert (result["edition"], result["measure"]) == (2, "cancellation")
        assert (await story.officer(2).get(f"{path_of(minor)}/standing"))["measure"] == "circular"
        await asked(story, second)
        await story.do(story.officer(4), second, "reconsideration", **ANNULLED, **SAID)
        await story.days(1)
        assert await grounds(story, A) == [None]


async def test_a_second_expulsion_does_not_say_that_the_unit_had_left(suite: Suite) -> None:
    async with association(suite, 2) as story:
        first, second = [await story.case(A) for _ in range(2)]
        await to_decide(story, first, second)
        for case, effect in ((first, "ended"), (second, "moot")):
            await story.do(story.officer(2), case, "decision", measure="cancellation", **SAID)
            await effects(story, case, effect)
        await story.do(story.officer(2), second, "publication", text={"zh": "违反第十三条。"})
        result = (await story.unit(B).get("/v1/case-results"))["items"][0]
        assert (result["left_before_cancellation"], result["already_expelled"]) == (False, True)
        page = await Reader.of_unit(suite, story.units[B]).text(page_of(result))
        assert "already expelled" in page
        assert "had left" not in page

"""A merger or dissolution needs two registrars and an objection period for the affected units (Art. 28)."""

import pytest

from deploy.demo.caller import if_match
from shared.contracts.membership import MemberEnded, MemberEndingContested, MemberEndingNotified
from tests.support.membership.claim_codes import second_registrar
from tests.support.membership.member_changes import OBJECTION, member_status, record_ending
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit
from tests.support.membership.rulebooks import one_registrar_decides

UNTIL_IN_EFFECT = 11 * DAY
"""A termination takes effect on the day after the objection period of 10 days."""


async def notices(office: MembershipOffice) -> list[Json]:
    return [event.data for event in await office.published_events(MemberEndingNotified)]


async def test_a_registrar_sees_that_nobody_can_object_for_the_member(office):
    reachable = await office.member()
    by_post = await office.member()
    await office.execute("DELETE FROM mandates WHERE member_id = :id", id=by_post.member_id)

    endings = [await record_ending(office, unit) for unit in (reachable, by_post)]

    shown = [(await office.registrar.get(ending))["without_access"] for ending in endings]
    assert shown == [[], [by_post.member_id]]


@pytest.mark.slow
async def test_one_registrar_alone_cannot_end_a_membership(office: MembershipOffice) -> None:
    unit = await office.member()
    ending = await record_ending(office, unit)
    own = await office.registrar.post(f"{ending}/confirmation", expect=403)
    assert own["code"] == "second_registrar_needed"
    await office.advance(40 * DAY)
    assert await member_status(office, unit) == "member"
    (notification,) = await notices(office)
    assert (notification["stage"], notification["evidence"]) == ("entered", "2026-118")
    assert notification["recipients"] == [{"member_id": unit.member_id}]
    seen = await office.chair(unit).get(ending)
    assert (seen["evidence"], seen["entered_by"]) == ("2026-118", None)


@pytest.mark.slow
async def test_confirmed_termination_takes_effect_after_the_objection_period(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    ending = await record_ending(office, unit)
    confirmed = await second_registrar(office).post(f"{ending}/confirmation")
    assert confirmed["status"] == "announced"
    assert confirmed["effective_on"] == str(await office.today() + 11 * DAY)
    await office.advance(10 * DAY)
    assert await member_status(office, unit) == "member"
    await office.advance(1 * DAY)
    assert await member_status(office, unit) == "ceased"
    await second_registrar(office).post(f"{ending}/confirmation", expect=409)
    await office.chair(unit).post(f"{ending}/objection", OBJECTION, expect=404)


@pytest.mark.slow
async def test_late_confirmation_restarts_the_objection_period(office: MembershipOffice) -> None:
    unit = await office.member()
    ending = await record_ending(office, unit)
    await office.advance(30 * DAY)
    confirmed = await second_registrar(office).post(f"{ending}/confirmation")
    day = str(await office.today() + 11 * DAY)
    assert confirmed["effective_on"] == day
    assert [(n["stage"], n["effective_on"]) for n in await notices(office)][1:] == [
        ("confirmed", day)
    ]
    await office.advance(11 * DAY)
    assert await member_status(office, unit) == "ceased"


async def contested_ending(office: MembershipOffice, unit: Unit) -> tuple[str, Json]:
    """Confirm a dissolution, and object late in its objection period. Return its path and the objection's response."""
    ending = await record_ending(office, unit)
    await second_registrar(office).post(f"{ending}/confirmation")
    await office.advance(9 * DAY)
    return ending, await office.chair(unit).post(f"{ending}/objection", OBJECTION)


@pytest.mark.slow
async def test_objection_returns_an_ending_to_the_registrars(office: MembershipOffice) -> None:
    _, contested = await contested_ending(office, await office.member())

    assert contested["status"] == "awaits_confirmation"
    assert contested["allowed_actions"] == [], "the unit can only wait"
    (event,) = await office.published_events(MemberEndingContested)
    assert event.data["objection"] == OBJECTION["reasons"]


@pytest.mark.slow
async def test_contested_ending_takes_effect_only_after_a_new_confirmation_and_objection_period(
    office: MembershipOffice,
) -> None:
    unit, second = await office.member(), second_registrar(office)
    ending, _ = await contested_ending(office, unit)
    await office.advance(30 * DAY)  # far beyond the announced day
    assert await member_status(office, unit) == "member"

    decided = await second.post(f"{ending}/confirmation", {"reasons": "已核实。"})

    assert decided["effective_on"] == str(await office.today() + UNTIL_IN_EFFECT)
    await office.advance(UNTIL_IN_EFFECT)
    assert await member_status(office, unit) == "ceased"


@pytest.mark.slow
async def test_registrar_must_give_the_unit_reasons_to_overrule_its_objection(
    office: MembershipOffice,
) -> None:
    second = second_registrar(office)
    ending, _ = await contested_ending(office, await office.member())

    assert (await second.post(f"{ending}/confirmation", expect=422))["code"] == "reasons_missing"

    await second.post(f"{ending}/confirmation", {"reasons": "已核实。"})
    assert (await notices(office))[-1]["reasons"] == "已核实。"


@pytest.mark.slow
async def test_unit_can_object_to_an_ending_only_once(office: MembershipOffice) -> None:
    unit = await office.member()
    ending = await record_ending(office, unit)
    await second_registrar(office).post(f"{ending}/confirmation")
    await office.chair(unit).post(f"{ending}/objection", OBJECTION)

    again = await office.chair(unit).post(f"{ending}/objection", OBJECTION, expect=409)

    assert again["code"] == "already_objected"
    assert len(await office.published_events(MemberEndingContested)) == 1


async def resubmit_after_an_objection(office: MembershipOffice, unit: Unit) -> str:
    """Replace a contested dissolution, retract the replacement, and record a merger. Return the merger's path."""
    first = (await office.cease(unit, "dissolution"))["details"]["announced_endings"][0]["id"]
    await office.chair(unit).post(f"/v1/endings/{first}/objection", OBJECTION)

    replaced = await record_ending(office, unit)
    await office.take_back(unit, "dissolution")
    resubmitted = await record_ending(
        office, unit, "merger", successor_member_id=(await office.member()).member_id
    )
    assert len({f"/v1/endings/{first}", replaced, resubmitted}) == 3, "each is a new termination"
    return resubmitted


@pytest.mark.parametrize("four_eyes", [True, False])
@pytest.mark.slow
async def test_termination_resubmitted_after_an_objection_still_requires_reasons(
    office: MembershipOffice, four_eyes: bool
) -> None:
    if not four_eyes:
        await one_registrar_decides(office)
    resubmitted = await resubmit_after_an_objection(office, await office.member())

    refused = await second_registrar(office).post(f"{resubmitted}/confirmation", expect=422)

    assert refused["code"] == "reasons_missing"


@pytest.mark.parametrize("four_eyes", [True, False])
@pytest.mark.slow
async def test_resubmitted_termination_gets_a_full_objection_period_from_its_confirmation(
    office: MembershipOffice, four_eyes: bool
) -> None:
    """The objection period is 10 days. The 9 days before the confirmation do not count."""
    if not four_eyes:
        await one_registrar_decides(office)
    unit = await office.member()
    resubmitted = await resubmit_after_an_objection(office, unit)

    await office.advance(9 * DAY)
    await second_registrar(office).post(f"{resubmitted}/confirmation", {"reasons": "已核实。"})
    await office.advance(10 * DAY)
    assert await member_status(office, unit) == "member"

    await office.advance(1 * DAY)
    assert await member_status(office, unit) == "ceased"


async def test_affected_units_are_notified_when_a_termination_is_retracted(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    ending = await record_ending(office, unit)
    await office.take_back(unit, "dissolution")
    assert [notice["stage"] for notice in await notices(office)] == ["entered", "called_off"]
    assert (await office.registrar.get(ending))["status"] == "called_off"
    await second_registrar(office).post(f"{ending}/confirmation", expect=409)


async def test_successor_is_notified_of_a_merger_and_can_object(office: MembershipOffice) -> None:
    unit, successor, other = [await office.member() for _ in range(3)]
    ending = await record_ending(office, unit, "merger", successor_member_id=successor.member_id)
    (notification,) = await notices(office)
    assert [r["member_id"] for r in notification["recipients"]] == [
        unit.member_id,
        successor.member_id,
    ]
    contested = await office.chair(successor).post(f"{ending}/objection", OBJECTION)
    assert [o["member_id"] for o in contested["objections"]] == [successor.member_id]
    await office.chair(unit).post(f"{ending}/objection", OBJECTION)
    await office.chair(other).post(f"{ending}/objection", OBJECTION, expect=404)
    assert (await office.chair(other).get("/v1/endings"))["items"] == []


async def test_a_pending_termination_cannot_be_reversed(office: MembershipOffice) -> None:
    ending = await record_ending(office, await office.member())
    await second_registrar(office).post(f"{ending}/confirmation")

    early = await office.registrar.post(f"{ending}/reversal", {"evidence": "119"}, expect=409)

    assert early["code"] == "ending_not_in_effect"


async def assert_the_first_registrar_cannot_confirm(office: MembershipOffice, ending: str) -> None:
    own = await office.registrar.post(f"{ending}/confirmation", expect=403)
    assert own["code"] == "second_registrar_needed"


async def assert_the_unit_has_its_period_and_representative_back(
    office: MembershipOffice, unit: Unit
) -> None:
    shown = await office.chair(unit).get(unit.path)
    assert shown["status"] == "member"
    assert len(shown["details"]["periods"]) == 1


async def assert_the_reversal_is_published_as_the_next_register_version(
    office: MembershipOffice, before: int
) -> None:
    after = (await office.public.get("/v1/register"))["register_version"]
    notification = (await notices(office))[-1]
    assert notification["stage"] == "reversed"
    assert notification["register_version"] == after
    assert after == before + 1


async def test_two_registrars_can_reverse_a_mistaken_termination(office: MembershipOffice) -> None:
    unit, second = await office.member(), second_registrar(office)
    ending = await record_ending(office, unit)
    await second.post(f"{ending}/confirmation")
    await office.advance(UNTIL_IN_EFFECT)
    before = (await office.public.get("/v1/register"))["register_version"]

    await office.registrar.post(f"{ending}/reversal", {"evidence": "2026-119"})
    assert await member_status(office, unit) == "ceased"
    await assert_the_first_registrar_cannot_confirm(office, ending)

    reversed_ending = await second.post(f"{ending}/confirmation")
    assert (reversed_ending["status"], reversed_ending["outcome"]) == ("called_off", "annulled")
    await assert_the_unit_has_its_period_and_representative_back(office, unit)
    await assert_the_reversal_is_published_as_the_next_register_version(office, before)


@pytest.mark.slow
async def test_the_list_can_be_limited_to_what_awaits_a_registrar(office: MembershipOffice) -> None:
    unit, second = await office.member(), second_registrar(office)
    path = "/v1/endings?awaits_registrar=true"

    async def is_listed() -> bool:
        everything = (await second.get("/v1/endings"))["items"]
        waiting = [ending for ending in everything if "confirmation" in ending["allowed_actions"]]
        assert (await second.get(path))["items"] == waiting
        return bool(waiting)

    ending = await record_ending(office, unit)
    assert await is_listed()
    await second.post(f"{ending}/confirmation")
    assert not await is_listed()

    await office.chair(unit).post(f"{ending}/objection", OBJECTION)
    assert await is_listed()
    await second.post(f"{ending}/confirmation", {"reasons": "已核实。"})
    await office.advance(UNTIL_IN_EFFECT)
    assert not await is_listed()

    await office.registrar.post(f"{ending}/reversal", {"evidence": "2026-119"})
    assert await is_listed()
    await second.post(f"{ending}/confirmation")
    assert not await is_listed()


@pytest.mark.slow
async def test_member_cannot_list_what_awaits_a_registrar(office: MembershipOffice) -> None:
    unit = await office.member()
    await record_ending(office, unit)
    path = "/v1/endings?awaits_registrar=true"

    await office.chair(unit).get(path, expect=403)


@pytest.mark.slow
async def test_objection_period_applies_even_if_the_rulebook_allows_one_registrar(
    office: MembershipOffice,
) -> None:
    await one_registrar_decides(office)
    unit = await office.member()
    await office.cease(unit, "dissolution")
    assert [notice["stage"] for notice in await notices(office)] == ["confirmed"]
    await office.advance(10 * DAY)
    assert await office.published_events(MemberEnded) == []
    await office.advance(1 * DAY)
    assert await member_status(office, unit) == "ceased"


async def assert_the_withdrawal_is_shown_as_pending(
    office: MembershipOffice, unit: Unit, shown: Json, ending: Json
) -> None:
    assert shown["status"] == "member"
    assert "written-withdrawal-retraction" in shown["allowed_actions"]
    assert ending["kind"] == "withdrawn"
    assert ending["status"] == "awaits_confirmation"
    assert (await office.chair(unit).get("/v1/endings"))["items"][0]["id"] == ending["id"]


async def test_written_withdrawal_is_pending_until_a_second_registrar_confirms_it(
    office: MembershipOffice,
) -> None:
    """A registrar records the letter of a unit that cannot declare its withdrawal online."""
    unit, second = await office.member(), second_registrar(office)
    path, body = f"{unit.path}/written-withdrawal", {"evidence": "来函〔2026〕第 7 号"}

    shown = await office.registrar.post(path, body, headers=if_match(await office.read(unit)))
    (ending,) = (await office.registrar.get("/v1/endings"))["items"]
    await assert_the_withdrawal_is_shown_as_pending(office, unit, shown, ending)
    await assert_the_first_registrar_cannot_confirm(office, f"/v1/endings/{ending['id']}")

    await second.post(f"/v1/endings/{ending['id']}/confirmation")
    await office.advance(30 * DAY)  # past the objection period
    assert (await office.read(unit))["status"] == "ceased"


async def test_registrars_cannot_change_a_withdrawal_that_the_unit_declared(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.withdraw(unit, await office.today() + 5 * DAY)
    path, shown = f"{unit.path}/written-withdrawal", await office.read(unit)
    assert not [action for action in shown["allowed_actions"] if "withdrawal" in action]
    answer = await office.registrar.post(
        path, {"evidence": "来函"}, headers=if_match(shown), expect=409
    )
    assert answer["code"] == "has_withdrawn"
    await office.registrar.request("DELETE", path, headers=if_match(shown), expect=409)

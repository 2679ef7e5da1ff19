"""The register names a new legal representative, but the predecessor does not hand over."""

import pytest

from deploy.demo.caller import if_match, path_of
from shared.kernel.actor import Role
from tests.support.membership.claim_codes import accept_invitation, invite, second_registrar
from tests.support.membership.member_changes import change_particulars, record_successor
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, facts
from tests.support.membership.representatives import (
    appoint,
    day_in,
    hand_over,
    mandates_of,
    schedule_handover,
)

HANDOVER = {"kind": "legal_representative", "name": "王强", "scopes": ["all"]}


async def with_new_name(office: MembershipOffice, days: int = 0) -> Unit:
    """Return a member whose register names Wang instead of Zhang, from ``days`` ahead."""
    unit = await office.member()
    day = str(await day_in(office, days))
    changed = await change_particulars(office, unit, legal_representative="王强", valid_from=day)
    changed.raise_for_status()
    return unit


async def tasks(office: MembershipOffice) -> list[str]:
    """Return the paths of the members whose legal representative the registrars must check."""
    agenda = await office.registrar.get("/v1/membership-agenda?mine=true&overdue=true")
    return [path_of(task) for task in agenda["items"] if task["rule"] == "succession"]


async def issue(office: MembershipOffice, unit: Unit) -> Json:
    body = {"reasons": "法定代表人已变更。"}
    code: Json = await office.registrar.post(f"{unit.path}/claim-code", body, expect=201)
    return code


async def approve(office: MembershipOffice, code: Json) -> Json:
    await second_registrar(office).post(f"/v1/claim-codes/{code['batch_id']}/release")
    return code


async def same_person(office: MembershipOffice, unit: Unit, expect: int = 200) -> Json:
    headers = if_match(await office.read(unit))
    answer: Json = await office.registrar.post(
        f"{unit.path}/same-person", headers=headers, expect=expect
    )
    return answer


async def is_in_office(office: MembershipOffice, unit: Unit) -> bool:
    """Check whether the predecessor can still act for the member."""
    return (await office.chair(unit).request("GET", f"{unit.path}/representatives")).is_success


@pytest.mark.parametrize("days", [0, 20], ids=["in effect", "scheduled"])
async def test_a_new_name_is_a_task_for_the_registrars(office, days):
    await office.member()

    unit = await with_new_name(office, days)

    assert await tasks(office) == [unit.path]


async def test_another_spacing_of_the_name_is_no_task(office):
    await change_particulars(office, await office.member(), legal_representative="张 磊")

    assert await tasks(office) == []


async def test_a_handover_closes_the_task(office):
    await hand_over(office, await with_new_name(office), "wang")

    assert await tasks(office) == []


async def test_a_scheduled_handover_is_no_task(office):
    await schedule_handover(office, await office.member(), "wang", await office.now() + 3 * DAY)

    assert await tasks(office) == []


@pytest.mark.parametrize("days", [0, 20], ids=["in effect", "scheduled"])
async def test_same_person_closes_the_task_and_keeps_the_mandate(office, days):
    unit = await with_new_name(office, days)

    shown = await same_person(office, unit)

    assert (shown["details"]["not_handed_over_by"], await tasks(office)) == (None, [])
    assert "same-person" not in shown["allowed_actions"]
    assert await is_in_office(office, unit)


async def test_same_person_does_not_cover_the_next_name(office):
    unit = await with_new_name(office)
    await same_person(office, unit)

    await change_particulars(office, unit, legal_representative="赵新")

    assert await tasks(office) == [unit.path]


async def test_same_person_needs_two_names(office):
    refused = await same_person(office, await office.member(), expect=409)

    assert refused["code"] == "no_succession"


async def test_a_registrar_who_represents_the_member_cannot_say_same_person(office):
    unit = await with_new_name(office)
    headers = if_match(await office.read(unit))

    own = office.app.as_(unit.chair, Role.REGISTRAR)
    refused = await own.post(f"{unit.path}/same-person", headers=headers, expect=403)

    assert refused["code"] == "officer_is_concerned"


async def test_an_open_code_takes_the_tasks_place_until_it_expires(office):
    unit = await with_new_name(office)

    await issue(office, unit)
    assert await tasks(office) == []

    await office.skip(office.service.settings.claim_code_lifetime)
    assert await tasks(office) == [unit.path]


async def test_the_approval_of_the_code_ends_the_predecessors_mandate(office):
    unit = await with_new_name(office)

    code = await issue(office, unit)
    assert await is_in_office(office, unit)

    await approve(office, code)
    assert not await is_in_office(office, unit)


async def test_a_code_that_is_not_approved_ends_nothing(office):
    unit = await with_new_name(office, days=2)

    await issue(office, unit)
    await office.advance(3 * DAY)

    assert await is_in_office(office, unit)


async def test_a_code_for_the_same_legal_representative_ends_nothing(office):
    unit = await office.member()

    await approve(office, await issue(office, unit))

    assert await is_in_office(office, unit)


async def test_the_approval_of_an_expired_code_ends_nothing(office):
    unit = await with_new_name(office)
    code = await issue(office, unit)
    await office.skip(office.service.settings.claim_code_lifetime)

    await approve(office, code)

    assert await is_in_office(office, unit)


async def test_the_predecessor_stays_until_the_change_takes_effect(office):
    unit = await with_new_name(office, days=3)
    await approve(office, await issue(office, unit))

    await office.advance(2 * DAY)
    assert await is_in_office(office, unit)

    await office.advance(DAY)
    assert not await is_in_office(office, unit)


async def test_the_code_works_from_the_day_of_the_change_however_late_that_is(office):
    days = office.service.settings.claim_code_lifetime.days + 5
    unit = await with_new_name(office, days)
    code = await approve(office, await issue(office, unit))

    early = await accept_invitation(office, code, "wang", expect=409)
    day = str(await day_in(office, days))
    assert facts(early, "reason", "effective_on")[1:] == ("not_yet_effective", day)

    await office.skip(days * DAY)
    assert (await accept_invitation(office, code, "wang"))["name"] == "王强"


async def test_the_member_cannot_void_the_code_by_changing_the_name_back(office):
    unit = await with_new_name(office)
    code = await issue(office, unit)

    await change_particulars(office, unit, legal_representative="张磊")
    await approve(office, code)

    assert not await is_in_office(office, unit)
    await accept_invitation(office, code, "wang")
    assert (await office.read(unit))["contact"]["legal_representative"] == "王强"


async def test_a_colleague_cannot_void_a_second_code_for_the_vacant_seat(office):
    unit = await with_new_name(office)
    await appoint(office, unit, "agent", "all")
    await approve(office, await issue(office, unit))
    second = await approve(office, await issue(office, unit))

    body, headers = {"legal_representative": "张磊"}, {"If-Match": "*"}
    agent = office.acting_for(unit, "agent")
    await agent.request("PATCH", unit.path, body, headers=headers, expect=200)

    await accept_invitation(office, second, "wang")


async def test_the_predecessor_cannot_hand_over_to_a_friend_while_the_code_is_open(office):
    unit = await with_new_name(office)
    earlier = await invite(office, unit, **HANDOVER)
    await issue(office, unit)

    invited = await office.chair(unit).post(f"{unit.path}/invitations", HANDOVER, expect=409)
    accepted = await accept_invitation(office, earlier, "friend", expect=409)

    assert (invited["code"], accepted["code"]) == ("succession_under_way",) * 2


async def test_the_approval_cancels_a_handover_that_the_predecessor_has_scheduled(office):
    unit = await with_new_name(office)
    await schedule_handover(office, unit, "friend", await office.now() + 5 * DAY, "赵新")

    await approve(office, await issue(office, unit))

    assert await mandates_of(office, unit, "friend") == []
    assert await mandates_of(office, unit, unit.chair) == []


async def test_the_timer_leaves_the_successor_in_office(office):
    unit = await with_new_name(office)
    await accept_invitation(office, await approve(office, await issue(office, unit)), "wang")

    await office.run_timer("vacate_seats")

    assert await mandates_of(office, unit, "wang")


async def test_a_registrar_calls_the_change_off_by_entering_the_old_name(office):
    unit = await with_new_name(office, days=3)
    code = await approve(office, await issue(office, unit))
    body = {"legal_representative": "张磊", "valid_from": str(await day_in(office, 3))}

    await office.registrar.request("PATCH", unit.path, body, headers={"If-Match": "*"}, expect=200)
    await office.advance(4 * DAY)

    assert await is_in_office(office, unit)
    assert (await accept_invitation(office, code, "wang", expect=409))["reason"] == "superseded"


async def test_a_registrars_other_edits_keep_the_code(office):
    unit = await with_new_name(office)
    code = await issue(office, unit)
    await change_particulars(office, unit, legal_representative="张磊")

    body = {"contact_phone": "010-12345678"}
    await office.registrar.request("PATCH", unit.path, body, headers={"If-Match": "*"}, expect=200)

    await accept_invitation(office, await approve(office, code), "wang")


async def test_a_change_that_a_registrar_has_scheduled_keeps_the_code_on_its_day(office):
    unit = await office.member()
    await record_successor(office, unit.member_id, days=2)
    code = await approve(office, await issue(office, unit))

    await office.advance(2 * DAY)

    await accept_invitation(office, code, "wang")


async def test_same_person_voids_the_code(office):
    unit = await with_new_name(office)
    code = await issue(office, unit)

    await same_person(office, unit)
    await approve(office, code)

    assert await is_in_office(office, unit)


async def test_codes_for_all_members_leave_out_a_seat_that_awaits_its_successor(office):
    unit = await with_new_name(office)
    code = await issue(office, unit)
    await change_particulars(office, unit, legal_representative="张磊")
    await approve(office, code)

    refused = await office.registrar.post("/v1/claim-codes", {"ends_earlier": True}, expect=409)

    assert refused["code"] == "all_represented"

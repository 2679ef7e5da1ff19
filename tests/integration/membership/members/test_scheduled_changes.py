"""Changes of details for a later day: who sees them, cancelling them, and newer contact details."""

from datetime import date

import pytest

from deploy.demo.caller import Caller, if_match
from shared.contracts.membership import (
    MemberChangeDeclared,
    MemberParticularsChanged,
    MemberRecordChanged,
)
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.member_lists import to_csv
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit

NAME, FUTURE, FINAL = "新字号公司", "future@unit.example", "final@unit.example"


async def schedule(office: MembershipOffice, unit: Unit, days: int, **values: str) -> date:
    day = await office.today() + days * DAY
    (await change_particulars(office, unit, valid_from=str(day), **values)).raise_for_status()
    return day


async def cancel(caller: Caller, unit: Unit, day: date, expect: int = 200) -> Json:
    path = f"{unit.path}/scheduled-changes/{day}"
    headers = if_match(await caller.get(unit.path))
    return (await caller.request("DELETE", path, headers=headers, expect=expect)).json()


async def scheduled(office: MembershipOffice, unit: Unit) -> list[Json]:
    return [
        change["values"] for change in (await office.read(unit))["details"]["scheduled_changes"]
    ]


async def address(office: MembershipOffice, unit: Unit) -> str:
    return (await office.read(unit))["contact"]["contact_email"]


async def public_finds(office: MembershipOffice, name: str, status: str = "member") -> bool:
    return bool(await office.public.list_all(f"/v1/members?q={name}&status={status}"))


async def test_the_member_sees_its_scheduled_changes(office):
    unit = await office.member()

    day = await schedule(office, unit, 5, contact_email=FUTURE, legal_name_zh=NAME)

    shown = await office.chair(unit).get(unit.path)
    assert shown["details"]["scheduled_changes"] == [
        {"effective_on": str(day), "values": {"legal_name_zh": NAME, "contact_email": FUTURE}}
    ]


async def test_a_cancelled_change_leaves_the_agenda_and_nothing_happens_on_its_day(office):
    unit = await office.member()
    before = await address(office, unit)
    day = await schedule(office, unit, 1, contact_email=FUTURE, legal_name_zh=NAME)

    await cancel(office.chair(unit), unit, day)

    agenda = await office.registrar.get("/v1/membership-agenda")
    assert "particulars" not in [due["rule"] for due in agenda["items"]]
    published = await office.published_events(MemberParticularsChanged)
    await office.advance(2 * DAY)
    assert await office.published_events(MemberParticularsChanged) == published
    assert await address(office, unit) == before
    assert (await office.read(unit))["legal_name_zh"] == unit.name


async def test_cancelling_one_day_leaves_the_change_for_another(office):
    unit = await office.member()
    day = await schedule(office, unit, 5, legal_name_zh=NAME)
    await schedule(office, unit, 9, group="示例集团")

    await cancel(office.registrar, unit, day)

    assert await scheduled(office, unit) == [{"group": "示例集团"}]
    assert (await cancel(office.registrar, unit, day, 409))["code"] == "no_scheduled_change"


async def test_the_member_is_told_if_a_registrar_cancels(office):
    unit = await office.member()
    day = await schedule(office, unit, 5, legal_name_zh=NAME)

    await cancel(office.registrar, unit, day)

    (event,) = await office.published_events(MemberRecordChanged)
    assert event.data["changes"] == ["schedule_cancelled"]


async def test_the_registrars_are_told_if_the_member_cancels_a_new_legal_representative(office):
    unit = await office.member()
    day = await schedule(office, unit, 5, legal_representative="王强")

    await cancel(office.chair(unit), unit, day)

    *_, event = await office.published_events(MemberChangeDeclared)
    assert event.data["changes"] == [
        {"field": "legal_representative", "old": "王强", "new": "张磊"}
    ]


async def test_a_first_address_of_an_imported_member_can_be_cancelled(office):
    unit = await office.member()
    await office.execute("UPDATE particulars SET contact_email = ''")
    day = await schedule(office, unit, 5, contact_email=FUTURE)

    await cancel(office.registrar, unit, day)

    assert await scheduled(office, unit) == []


@pytest.mark.parametrize("days", [0, 2, 9])
@pytest.mark.parametrize(
    ("field", "old", "new"),
    [("contact_email", FUTURE, FINAL), ("contact_phone", "13800000001", "13800000002")],
)
async def test_newer_contact_details_cancel_only_their_own_scheduled_value(
    office, days, field, old, new
):
    unit = await office.member()
    await schedule(office, unit, 5, legal_name_zh=NAME, **{field: old})

    await schedule(office, unit, days, **{field: new})

    await office.skip(5 * DAY)
    assert (await office.read(unit))["contact"][field] != old
    await office.skip(5 * DAY)
    shown = await office.read(unit)
    assert (shown["contact"][field], shown["legal_name_zh"]) == (new, NAME)


async def test_an_imported_address_cancels_the_scheduled_one(office):
    unit = await office.member()
    await schedule(office, unit, 5, contact_email=FUTURE)

    file = to_csv([{"identifier": unit.identifier, "contact_email": FINAL}])
    await office.import_file(file, has_changes=True)

    await office.skip(5 * DAY)
    assert await address(office, unit) == FINAL


async def test_repeating_the_present_address_cancels_nothing(office):
    unit = await office.member()
    await schedule(office, unit, 5, contact_email=FUTURE)

    await schedule(office, unit, 0, contact_email=await address(office, unit), group="示例集团")

    assert await scheduled(office, unit) == [{"contact_email": FUTURE}]


async def test_the_public_finds_a_scheduled_name_only_from_its_day(office):
    unit = await office.member()
    await schedule(office, unit, 1, legal_name_zh=NAME)
    assert not await public_finds(office, NAME)
    assert await office.registrar.list_all(f"/v1/members?q={NAME}")

    await office.skip(DAY)

    assert await public_finds(office, NAME)


async def test_the_public_never_finds_a_scheduled_name_that_was_replaced(office):
    unit = await office.member()
    await schedule(office, unit, 1, legal_name_zh=NAME)
    await schedule(office, unit, 1, legal_name_zh="另一字号企业")

    await office.skip(DAY)

    assert not await public_finds(office, NAME)


async def test_the_public_never_finds_a_scheduled_name_that_lapsed(office):
    unit = await office.member()
    await schedule(office, unit, 1, legal_name_zh=NAME)
    await office.withdraw(unit)

    await office.skip(DAY)

    assert not await public_finds(office, NAME, "ceased")

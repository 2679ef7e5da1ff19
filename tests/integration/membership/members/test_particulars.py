"""Changes to a member's details, each with an effective date."""

from datetime import date
from typing import Any

import pytest

from deploy.demo.caller import if_match
from shared.contracts.membership import ContactsAnnounced, MemberParticularsChanged
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.office import DAY, MembershipOffice, Unit, facts


async def renamed_member(office: MembershipOffice) -> tuple[Unit, date, date]:
    """Ten days after a unit joins, enter a name back-dated by four days. Return the unit and both dates."""
    unit = await office.member(office.unit("旧名有限公司"))
    joined_on = await office.today()
    await office.advance(10 * DAY)
    renamed_on = joined_on + 6 * DAY

    answer = await change_particulars(
        office, unit, legal_name_zh="新名有限公司", valid_from=renamed_on.isoformat()
    )
    assert answer.json()["legal_name_zh"] == "新名有限公司", "a back-dated name applies at once"
    return unit, joined_on, renamed_on


async def test_the_register_of_each_day_shows_the_name_that_was_valid_then(
    office: MembershipOffice,
) -> None:
    _, joined_on, renamed_on = await renamed_member(office)

    for day, name in (
        (joined_on, "旧名有限公司"),
        (renamed_on - DAY, "旧名有限公司"),
        (renamed_on, "新名有限公司"),
        (await office.today(), "新名有限公司"),
    ):
        (shown,) = await office.public.list_all(f"/v1/members?as_of={day}")
        assert shown["legal_name_zh"] == name


@pytest.mark.slow
async def test_the_search_finds_a_member_by_its_former_name(office: MembershipOffice) -> None:
    unit, joined_on, _ = await renamed_member(office)

    matches = await office.public.list_all(f"/v1/members?as_of={joined_on}&q=旧名")
    assert [member["id"] for member in matches] == [unit.member_id]
    assert len(await office.public.list_all("/v1/members?q=旧名")) == 1


@pytest.mark.slow
async def test_the_history_lists_each_name_with_its_effective_date(
    office: MembershipOffice,
) -> None:
    unit, joined_on, renamed_on = await renamed_member(office)

    history = await office.public.get(f"{unit.path}/history")
    assert [(n["valid_from"], n["legal_name_zh"]) for n in history["names"]] == [
        (joined_on.isoformat(), "旧名有限公司"),
        (renamed_on.isoformat(), "新名有限公司"),
    ]


async def assert_the_correct_name_is_published_for_every_day(
    office: MembershipOffice, joined_on: date
) -> None:
    for day in (joined_on, await office.today()):
        (shown,) = await office.public.list_all(f"/v1/members?as_of={day}")
        assert shown["legal_name_zh"] == "正名有限公司"
    *_, event = await office.published_events(MemberParticularsChanged)
    assert event.data["legal_name_zh"] == "正名有限公司"


async def test_back_dated_name_applies_until_today_and_preserves_a_later_phone_number_change(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("错名有限公司"))
    joined_on = await office.today()
    await office.advance(10 * DAY)
    await change_particulars(office, unit, contact_phone="010-88888888")

    corrected = {"legal_name_zh": "正名有限公司", "valid_from": joined_on.isoformat()}
    assert (await change_particulars(office, unit, **corrected)).status_code == 200

    await assert_the_correct_name_is_published_for_every_day(office, joined_on)
    contact = (await office.read(unit))["contact"]
    assert contact["contact_phone"] == "010-88888888"


async def test_the_public_history_has_no_changes_of_private_particulars(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await change_particulars(office, unit, contact_phone="010-88888888")
    await change_particulars(office, unit, legal_name_en="Renamed Ltd.")
    history = await office.public.get(f"{unit.path}/history")
    assert [name["legal_name_en"] for name in history["names"]][1:] == ["Renamed Ltd."]
    movements = await office.public.list_all("/v1/register/movements")
    assert [m["kind"] for m in movements] == ["joined", "particulars_changed"]


async def test_a_change_with_a_future_day_is_announced_on_that_day(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("旧名有限公司"))
    day = await office.today() + 5 * DAY
    answer = await change_particulars(
        office, unit, legal_name_zh="新名有限公司", valid_from=day.isoformat()
    )
    assert answer.json()["legal_name_zh"] == "旧名有限公司"
    await office.advance(5 * DAY)
    assert (await office.read(unit))["legal_name_zh"] == "新名有限公司"
    names = [
        e.data["legal_name_zh"] for e in await office.published_events(MemberParticularsChanged)
    ]
    assert names == ["旧名有限公司", "新名有限公司"]


async def test_event_of_a_change_has_all_public_particulars(office: MembershipOffice) -> None:
    unit = await office.member()
    await change_particulars(office, unit, sectors=["venue_operator", "access_service"])
    (event,) = await office.published_events(MemberParticularsChanged)
    assert event.data["sectors"] == ["access_service", "venue_operator"]
    assert (event.data["legal_name_zh"], event.data["identifier"]) == (unit.name, unit.identifier)
    assert event.data["register_version"] == 3
    assert "contact_email" not in event.data
    movements = await office.public.list_all("/v1/register/movements")
    assert [m["kind"] for m in movements] == ["joined", "particulars_changed"]


async def test_new_contact_addresses_are_announced(office: MembershipOffice) -> None:
    unit = await office.member()
    await change_particulars(office, unit, contact_email="new@unit.example")
    contacts = [e.data["contacts"] for e in await office.published_events(ContactsAnnounced)]
    assert contacts == [
        [{"member_id": unit.member_id, "email": email}]
        for email in ("liaison@unit.example", "new@unit.example")
    ]


async def test_last_of_two_changes_on_the_same_day_wins(office: MembershipOffice) -> None:
    unit = await office.member(office.unit("甲公司"))
    for name in ("乙公司", "丙公司"):
        assert (await change_particulars(office, unit, legal_name_zh=name)).status_code == 200
    shown = await office.public.list_all(f"/v1/members?as_of={await office.today()}")
    assert [m["legal_name_zh"] for m in shown] == ["丙公司"]


async def test_change_without_effect_or_from_an_impossible_day_is_refused(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    today = await office.today()
    back_dated = await change_particulars(
        office, unit, legal_name_zh="新名", valid_from=(today - DAY).isoformat()
    )
    assert back_dated.status_code == 409
    assert facts(back_dated.json(), "earliest_on") == ("particulars_back_dated", today.isoformat())
    unchanged = await change_particulars(office, unit, legal_name_zh=unit.name)
    assert (unchanged.status_code, unchanged.json()["code"]) == (409, "nothing_changed")


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("legal_name_zh", None),
        ("legal_name_en", ""),
        ("sectors", None),
        ("sectors", []),
        ("legal_representative", None),
        ("contact_email", None),
        ("contact_email", "nobody"),
        ("unreachable", None),
        ("member_since", "2001-01-01"),
    ],
)
async def test_invalid_value_is_refused_with_its_field(
    office: MembershipOffice, field: str, value: Any
) -> None:
    unit = await office.member()
    answer = await change_particulars(office, unit, **{field: value})
    assert answer.status_code == 422
    assert answer.json()["errors"][0]["pointer"].startswith(f"/{field}")


async def test_unknown_sector_is_refused_with_a_list_of_the_sectors(
    office: MembershipOffice,
) -> None:
    answer = await change_particulars(office, await office.member(), sectors=["bakery"])
    assert (answer.status_code, answer.json()["code"]) == (422, "sector_unknown")
    assert "access_service" in answer.json()["sectors"]


async def test_optional_fields_can_be_cleared(office: MembershipOffice) -> None:
    unit = await office.member()
    await change_particulars(office, unit, group="示例集团", contact_phone="+86 10 1234 5678")
    answer = await change_particulars(office, unit, group=None, contact_phone=None)
    assert answer.json()["group"] is None
    assert answer.json()["contact"]["contact_phone"] is None


async def test_name_that_starts_like_a_spreadsheet_formula_is_refused(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    answer = await change_particulars(office, unit, legal_name_en="=HYPERLINK(1)")
    assert answer.status_code == 422
    (error,) = answer.json()["errors"]
    assert (error["pointer"], error["code"], error["message"]) == (
        "/legal_name_en",
        "starts_like_a_spreadsheet_formula",
        "This cannot begin with = + - or @",
    )


async def test_change_needs_the_current_version_of_the_member(office: MembershipOffice) -> None:
    unit = await office.member()
    chair = office.chair(unit)
    seen = await chair.get(unit.path)
    body = {"legal_name_zh": "新名"}
    assert (await chair.request("PATCH", unit.path, body)).status_code == 428
    await chair.request("PATCH", unit.path, body, headers=if_match(seen), expect=200)
    stale = await office.registrar.request("PATCH", unit.path, body, headers=if_match(seen))
    assert (stale.status_code, stale.json()["code"]) == (412, "outdated")


async def test_particulars_of_a_former_member_cannot_be_changed(office: MembershipOffice) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    seen = await office.read(unit)
    answer = await office.registrar.request(
        "PATCH", unit.path, {"legal_name_zh": "新名"}, headers=if_match(seen)
    )
    assert facts(answer.json(), "ended_by") == ("not_member", "withdrawn")

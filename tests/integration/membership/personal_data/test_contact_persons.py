"""A contact person's name, address and phone number are found, exported and erased field by field."""

from typing import Any

import pytest

from deploy.backups.deletion_list import Deletion
from deploy.backups.deletions import export_deletions, repeat
from deploy.demo.caller import UnexpectedResponse, path_of
from services.membership.personal_data.usecases import delete_as_promised
from tests.support.membership.contact_invitations import (
    imported_contacts,
    invite,
    office,
    second,
    service,
)
from tests.support.membership.member_changes import record_ending
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit

__all__ = ["office", "service"]

NAME, ADDRESS, PHONE = "杨柳", "office@unit.example", "13800000015"
FIRST = {"contact_person": NAME, "contact_email": ADDRESS, "contact_phone": PHONE}
SUCCESSOR = {"contact_person": "秦朗", "contact_phone": "13911112222"}
slow = pytest.mark.slow


async def member(office: MembershipOffice) -> Unit:
    (unit,) = await imported_contacts(office, (NAME, ADDRESS, PHONE))
    await office.skip(DAY)
    return unit


async def change(office: MembershipOffice, unit: Unit, **changes: Any) -> None:
    headers = {"If-Match": "*"}
    await office.registrar.request("PATCH", unit.path, changes, headers=headers, expect=200)


async def request_for(office: MembershipOffice, *names: str) -> str:
    """Enter a request for ``ADDRESS``, choose the people with these names if any, and return its path."""
    body = {"person_email": ADDRESS}
    path = path_of(await office.registrar.post("/v1/deletion-requests", body, 201))
    if names:
        await choose(office, path, *names)
    return path


async def choose(office: MembershipOffice, path: str, *names: str) -> None:
    people = (await office.registrar.get(f"{path}/people"))["items"]
    ids = [person["id"] for person in people if person["name"] in names]
    await office.registrar.post(f"{path}/person", {"people": ids})


async def preview(office: MembershipOffice, path: str) -> dict[str, str | None]:
    """Return each value of a contact or a mandate in the request, with the reason for retaining it."""
    return reasons_by_value((await office.registrar.get(path))["places"])


def reasons_by_value(places: list[Json]) -> dict[str, str | None]:
    lines = {
        (value, place["kept_because"])
        for place in places
        if place["place"] in ("contact", "mandate")
        for value in place["data"].values()
    }
    assert len(lines) == len(dict(lines)), "the lines contradict each other"
    return dict(lines)


async def delete(office: MembershipOffice, path: str) -> None:
    await second(office).approve(await office.registrar.post(f"{path}/deletion", expect=202))


async def stored(office: MembershipOffice) -> set[str]:
    """Return the contact details and the names of representatives that the service has."""
    values = await office.scalar("""
        SELECT array_agg(value) FROM (
            SELECT unnest(ARRAY[contact_person, contact_email, contact_phone]) FROM particulars
            UNION SELECT text FROM extras UNION SELECT name FROM mandates
        ) AS stored (value) WHERE value <> ''
    """)
    return set(values or ())


async def test_the_export_has_the_name_of_a_contact_person_who_was_not_invited(office):
    await member(office)

    export = await office.app.as_(ADDRESS).get("/v1/membership-personal-data")

    assert [place["data"] for place in export["places"] if place["place"] == "contact"] == [FIRST]


async def test_the_hash_chain_has_no_contact_persons_name(office):
    unit = await member(office)
    await invite(office)
    await change(office, unit, **SUCCESSOR)

    events = await office.published_events()

    chained = str([event.data for event in events if "register_head" in event.data])
    assert unit.member_id in chained
    assert [name for name in (NAME, SUCCESSOR["contact_person"]) if name in chained] == []


async def test_a_name_and_phone_number_that_stay_in_use_are_listed_as_retained(office):
    unit = await member(office)
    await invite(office)
    await change(office, unit, contact_email="new@unit.example")
    path = await request_for(office)

    assert await preview(office, path) == {ADDRESS: None, NAME: "in_use", PHONE: "in_use"}
    await delete(office, path)

    assert await stored(office) == {NAME, PHONE, "new@unit.example"}
    answer = (await office.registrar.get(path))["places"]
    assert [(line["fields"], line["kept_because"]) for line in answer if line["fields"]] == [
        (["contact_person", "contact_phone"], "in_use"),
        (["contact_email"], None),
    ]


async def test_a_former_members_contact_person_is_retained_and_then_deleted_as_promised(office):
    unit = await member(office)
    await invite(office)
    await second(office).post(f"{await record_ending(office, unit)}/confirmation")
    await office.skip(40 * DAY)
    await office.run_timer("end_memberships")
    path = await request_for(office)

    assert await preview(office, path) == dict.fromkeys(FIRST.values(), "after_exit")
    await delete(office, path)
    await office.run_timer("delete_as_promised")
    assert await stored(office) == set(FIRST.values())

    await office.skip(800 * DAY)
    async with office.database.begin() as tx:
        await delete_as_promised(tx)
    assert await stored(office) == set()


async def test_a_former_members_new_contact_person_does_not_take_the_predecessors_place(office):
    unit = await member(office)
    await second(office).post(f"{await record_ending(office, unit)}/confirmation")
    await office.skip(40 * DAY)
    await office.run_timer("end_memberships")

    body = {"contact_person": "秦朗", "postal_address": None, "function": None, "remark": None}
    headers = {"If-Match": "*"}
    await office.registrar.request("PUT", f"{unit.path}/extras", body, headers=headers, expect=200)

    found = await preview(office, await request_for(office, NAME))
    assert NAME in found
    assert "秦朗" not in found


@slow
async def test_a_phone_number_is_also_erased_where_it_stood_beside_another_address(office):
    unit = await member(office)
    await change(office, unit, contact_email="new@unit.example")
    await change(office, unit, **SUCCESSOR)

    await delete(office, await request_for(office))

    assert await stored(office) == {"new@unit.example", *SUCCESSOR.values()}


@slow
async def test_a_replaced_phone_number_is_deleted_while_the_address_is_in_use(office):
    await change(office, await member(office), contact_phone="010-12345678")

    await delete(office, await request_for(office))

    assert await stored(office) == {NAME, ADDRESS, "010-12345678"}


@slow
async def test_a_name_that_is_also_the_legal_representatives_is_listed_as_retained(office):
    unit = await member(office)
    await change(office, unit, legal_representative=NAME, contact_email="new@unit.example")
    await change(office, unit, **SUCCESSOR)

    places = (await office.registrar.get(await request_for(office)))["places"]

    (line,) = (place for place in places if place["place"] == "legal_representative")
    assert (line["data"], line["kept_because"]) == ({"name": NAME}, "record")


async def test_a_request_for_a_shared_mailbox_waits_for_the_choice_of_a_person(office):
    await change(office, await member(office), **SUCCESSOR)
    path = await request_for(office)

    refusal = await office.registrar.post(f"{path}/deletion", expect=409)

    assert refusal["code"] == "person_not_chosen"
    assert await preview(office, path) == {ADDRESS: "in_use"}


@pytest.mark.parametrize(
    "steps",
    [
        [SUCCESSOR],
        pytest.param([{field: text} for field, text in SUCCESSOR.items()], marks=slow),
        pytest.param([{field: text} for field, text in SUCCESSOR.items()][::-1], marks=slow),
    ],
    ids=["at once", "name first", "phone first"],
)
async def test_a_predecessor_at_a_shared_mailbox_sees_and_deletes_only_her_own_data(office, steps):
    unit = await member(office)
    await invite(office)
    for step in steps:
        await change(office, unit, **step)
    path = await request_for(office, NAME)

    assert await preview(office, path) == {NAME: None, PHONE: None, ADDRESS: "in_use"}
    shown = str(await office.registrar.get(path))
    assert [value for value in SUCCESSOR.values() if value in shown] == []
    await delete(office, path)

    assert await stored(office) == {ADDRESS, *SUCCESSOR.values()}


@slow
async def test_a_second_request_of_the_predecessor_does_not_show_the_successor(office):
    await change(office, await member(office), **SUCCESSOR)
    await delete(office, await request_for(office, NAME))

    path = await request_for(office)

    assert await preview(office, path) == {ADDRESS: "in_use"}
    await choose(office, path)
    assert (await office.registrar.post(f"{path}/deletion"))["status"] == "answered"


@slow
async def test_a_former_shared_address_is_deleted_with_the_data_of_its_last_person(office):
    unit = await member(office)
    await change(office, unit, **SUCCESSOR)
    await change(
        office, unit, contact_email="new@unit.example", contact_person=None, contact_phone=None
    )

    path = await request_for(office, NAME)
    assert (await preview(office, path))[ADDRESS] == "shared_address"
    await delete(office, path)
    await delete(office, await request_for(office, SUCCESSOR["contact_person"]))

    assert await stored(office) == {"new@unit.example"}


@slow
async def test_the_own_export_of_a_shared_mailbox_has_nobodys_name_or_phone_number(office):
    unit = await member(office)
    await invite(office)
    await change(office, unit, **SUCCESSOR)

    export = await office.app.as_(ADDRESS).get("/v1/membership-personal-data")

    assert reasons_by_value(export["places"]) == {ADDRESS: "in_use"}
    assert "person_unknown" in {place["kept_because"] for place in export["places"]}


@slow
async def test_a_requester_cannot_list_or_choose_the_people_at_a_mailbox(office):
    await change(office, await member(office), **SUCCESSOR)
    requester = office.app.as_(ADDRESS)
    path = path_of(await requester.post("/v1/deletion-requests", {}, 201))

    await requester.request("GET", f"{path}/people", expect=404)
    await requester.post(f"{path}/person", {"people": []}, 404)


@slow
async def test_a_person_who_is_not_at_the_mailbox_cannot_be_chosen(office):
    await change(office, await member(office), **SUCCESSOR)
    path = await request_for(office)

    refusal = await office.registrar.post(f"{path}/person", {"people": ["nobody"]}, 422)

    assert refusal["code"] == "person_not_listed"


@slow
async def test_an_approval_does_not_cover_a_person_who_was_chosen_afterwards(office):
    unit = await member(office)
    await change(office, unit, **SUCCESSOR)
    await change(office, unit, contact_person="第三人", contact_phone="010-12345678")
    path = await request_for(office, NAME)
    pending = await office.registrar.post(f"{path}/deletion", expect=202)
    await choose(office, path, SUCCESSOR["contact_person"])

    with pytest.raises(UnexpectedResponse, match="changed_since"):
        await second(office).approve(pending)

    assert set(SUCCESSOR.values()) <= await stored(office)


async def test_a_restore_repeats_the_deletion_of_exactly_the_deleted_fields(office):
    await change(office, await member(office), **SUCCESSOR)
    await delete(office, await request_for(office, NAME))
    lines = await export_deletions([office.service])
    await office.execute("DELETE FROM deletions")
    await office.execute(
        "UPDATE particulars SET contact_person = :name, contact_phone = :phone WHERE contact_person IS NULL",
        name=NAME,
        phone=PHONE,
    )

    await repeat([office.service], [Deletion.model_validate_json(line) for line in lines])

    assert await stored(office) == {ADDRESS, *SUCCESSOR.values()}
    assert await office.scalar("SELECT every(contact_email <> '') FROM particulars")


async def mandates_of(office: MembershipOffice, unit: Unit) -> list[tuple[str, bool]]:
    """Return the name on each of the member's mandates, and whether it has ended."""
    rows = await office.scalar(
        """
        SELECT json_agg(json_build_array(name, removed_at IS NOT NULL) ORDER BY valid_from)
        FROM mandates WHERE member_id = :id
        """,
        id=unit.member_id,
    )
    return [tuple(row) for row in rows]


async def name_by_form(office: MembershipOffice, unit: Unit, name: str) -> None:
    await change(office, unit, contact_person=name)


async def name_with_a_later_change(office: MembershipOffice, unit: Unit, name: str) -> None:
    tomorrow = str(await office.today() + DAY)
    await change(office, unit, contact_person=name, group="某集团", valid_from=tomorrow)


async def name_in_the_notes(office: MembershipOffice, unit: Unit, name: str) -> None:
    notes = {"contact_person": name, "postal_address": None, "function": None, "remark": None}
    path, headers = f"{unit.path}/extras", {"If-Match": "*"}
    await office.registrar.request("PUT", path, notes, headers=headers, expect=200)


async def name_by_import(office: MembershipOffice, unit: Unit, name: str) -> None:
    file = f"统一社会信用代码,联系人\n{unit.identifier},{name}\n".encode()
    await office.import_file(file, has_changes=True, query="&with_extras=true")


@pytest.mark.parametrize(
    "enter", [name_by_form, name_with_a_later_change, name_in_the_notes, name_by_import]
)
async def test_a_new_person_at_the_mailbox_gets_a_new_mandate(office, enter):
    unit = await member(office)
    await invite(office)

    await enter(office, unit, "秦朗")

    assert await mandates_of(office, unit) == [(NAME, True), ("秦朗", False)]
    (mandate,) = (await office.app.as_(ADDRESS).get("/v1/me"))["mandates"]
    assert mandate["scopes"] == ["circulars"]


@slow
@pytest.mark.parametrize(
    "changes", [{"contact_phone": "010-12345678"}, {"contact_person": "杨 柳"}]
)
async def test_the_same_person_keeps_the_mandate(office, changes):
    unit = await member(office)
    await invite(office)

    await change(office, unit, **changes)

    assert await mandates_of(office, unit) == [(NAME, False)]


@slow
async def test_a_successor_with_a_scheduled_address_gets_no_mandate_for_the_old_one(office):
    unit = await member(office)
    await invite(office)
    tomorrow = str(await office.today() + DAY)

    await change(
        office, unit, contact_person="秦朗", contact_email="qin@unit.example", valid_from=tomorrow
    )

    assert await mandates_of(office, unit) == [(NAME, False)]


async def test_a_stored_mandate_that_names_a_predecessor_is_replaced_once(office):
    unit = await member(office)
    await invite(office)
    await office.execute("UPDATE particulars SET contact_person = '秦朗'")

    for _ in range(2):
        await office.run_timer("renew_contact_mandates")

    assert await mandates_of(office, unit) == [(NAME, True), ("秦朗", False)]


@slow
async def test_ending_mandates_in_an_import_does_not_shift_the_versions_of_later_rows(office):
    units = await imported_contacts(office, (NAME, ADDRESS, PHONE), ("周杰", "z@unit.example", ""))
    await invite(office)
    rows = "".join(f"{unit.identifier},new{unit.number}@unit.example\n" for unit in units)

    await office.import_file(f"统一社会信用代码,联系邮箱\n{rows}".encode(), has_changes=True)

    assert await office.scalar("""
        SELECT count(*) = 4 AND every(aggregate_id = member_id)
        FROM particulars JOIN register_changes ON version = entered_version
    """)

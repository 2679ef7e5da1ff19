"""Erasure removes the copies of the erased data, and leaves other people's data and unrelated records unchanged."""

import json
from dataclasses import replace

import pytest

from deploy.demo.caller import if_match, path_of
from services.membership.personal_data.domain.held import DataLocation
from services.membership.personal_data.store.erasure import erase_copies
from services.membership.personal_data.usecases import erase_locations, repeat_deletions
from shared.contracts.membership import ContactsAnnounced
from shared.kernel.personal import ListedDeletion, PlaceKind
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.member_lists import (
    export_members,
    import_results,
    member_list_csv,
    to_csv,
)
from tests.support.membership.office import (
    DAY,
    Json,
    MembershipOffice,
    Unit,
    an_application,
    particulars_of,
)

pytestmark = pytest.mark.slow

ADDRESS = "liaison@unit.example"
NEW_ADDRESS = "successor@unit.example"


async def first_contact(office: MembershipOffice, member_id: str) -> DataLocation:
    """Return the location of the contact details with which a member joined."""
    version = await office.scalar(
        "SELECT min(entered_version) FROM particulars WHERE member_id = :id", id=member_id
    )
    return DataLocation(PlaceKind.CONTACT, member_id, version)


async def erase_first_contact(office: MembershipOffice, member_id: str) -> None:
    contact = await first_contact(office, member_id)
    async with office.database.begin() as tx:
        await erase_locations(tx, [contact])


async def erase_copies_of(office: MembershipOffice, address: str, *, about: str) -> None:
    async with office.database.begin() as tx:
        await erase_copies(tx, [about], {address})


async def import_members(office: MembershipOffice, *units: Unit) -> list[str]:
    """Import the units in one member list, and return their member ids."""
    job = await office.import_file(member_list_csv(*units))
    return [row["member_id"] for row in await import_results(office, job)]


async def write_remark(office: MembershipOffice, unit: Unit, remark: str) -> None:
    extras = {"contact_person": None, "postal_address": None, "function": None, "remark": remark}
    headers = if_match(await office.read(unit))
    await office.registrar.request(
        "PUT", f"{unit.path}/extras", extras, headers=headers, expect=200
    )


async def remark_of(office: MembershipOffice, unit: Unit) -> str:
    return str((await office.read(unit))["extras"]["remark"])


async def test_erasing_an_address_from_a_remark_leaves_the_remarks_of_other_members(
    office: MembershipOffice,
) -> None:
    unit, other = await office.member(), await office.member()
    await write_remark(office, unit, f"发票寄至 {ADDRESS}")
    await write_remark(office, other, "会费已缴")

    await erase_first_contact(office, unit.member_id)

    assert await remark_of(office, unit) == "发票寄至"
    assert await remark_of(office, other) == "会费已缴"


async def test_stored_response_without_the_erased_address_is_still_replayed(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    liaison, headers = office.liaison(unit), {"Idempotency-Key": "first-application"}
    first = await liaison.post("/v1/applications", an_application(unit), 201, headers=headers)

    await erase_copies_of(office, "former@unit.example", about=first["id"])

    repeated = await liaison.post("/v1/applications", an_application(unit), 201, headers=headers)
    assert repeated == first


async def test_contact_is_erased_from_an_import_preview_made_before_the_unit_joined(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    preview = await office.import_file(member_list_csv(unit), dry_run=True)
    (member_id,) = await import_members(office, unit)
    assert "a@unit.example" in str(await import_results(office, preview)), "nothing to erase"

    await erase_first_contact(office, member_id)

    assert "a@unit.example" not in str(await import_results(office, preview))


async def request_readmission(office: MembershipOffice, unit: Unit) -> Json:
    """Let a member leave and apply again with ``NEW_ADDRESS``. Return the pending approval request."""
    await office.withdraw(unit)
    await office.advance(DAY)
    application = await office.apply(
        unit, particulars=particulars_of(unit, contact_email=NEW_ADDRESS)
    )
    return await office.handle(application, "approval", expect=409)


async def address_change(office: MembershipOffice, pending: Json) -> tuple[str | None, str | None]:
    """Return the old and the new contact address that an approval request shows."""
    changes = (await office.registrar.get(path_of(pending)))["changes"]
    (change,) = (change for change in changes if change["name"] == "contact_email")
    return change["old"], change["new"]


@pytest.mark.parametrize(
    ("erased", "shown"),
    [(ADDRESS, (None, NEW_ADDRESS)), (NEW_ADDRESS, (ADDRESS, None))],
    ids=["old", "new"],
)
async def test_address_is_erased_from_either_side_of_a_change_that_awaits_approval(
    office: MembershipOffice, erased: str, shown: tuple[str | None, str | None]
) -> None:
    unit = await office.member()
    pending = await request_readmission(office, unit)

    await erase_copies_of(office, erased, about=unit.member_id)

    assert await address_change(office, pending) == shown


async def test_approval_request_about_another_unit_retains_a_shared_address(
    office: MembershipOffice,
) -> None:
    unit, other = await office.member(), await office.member()
    pending = await request_readmission(office, other)

    await erase_first_contact(office, unit.member_id)

    assert await address_change(office, pending) == (ADDRESS, NEW_ADDRESS)


async def listed_first_contact(office: MembershipOffice, member_id: str) -> ListedDeletion:
    """Return the line of a deletion list that names the contact details with which a member joined."""
    contact = await first_contact(office, member_id)
    entered_at = await office.scalar(
        "SELECT recorded_at FROM register_changes WHERE version = :version", version=contact.version
    )
    return ListedDeletion(contact.kind, contact.id, contact.version, entered_at=entered_at)


async def test_listed_contact_that_is_already_erased_is_not_erased_again(
    office: MembershipOffice,
) -> None:
    listed = [await listed_first_contact(office, (await office.member()).member_id)]

    async with office.database.begin() as tx:
        counts = [await repeat_deletions(tx, listed) for _ in range(2)]

    assert counts == [1, 0]


async def test_listed_contact_whose_deletion_is_only_promised_is_retained(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    promised = replace(await listed_first_contact(office, unit.member_id), is_promised=True)

    async with office.database.begin() as tx:
        await repeat_deletions(tx, [promised])

    assert await office.scalar(
        "SELECT contact_email <> '' FROM particulars WHERE member_id = :id", id=unit.member_id
    )


async def announced_contacts(office: MembershipOffice) -> list[Json]:
    events = await office.published_events(ContactsAnnounced)
    return [contact for event in events for contact in event.data["contacts"]]


async def test_events_retain_the_former_addresses_of_other_members(
    office: MembershipOffice,
) -> None:
    erased_id, other_id = await import_members(office, office.unit(), office.unit())
    await office.advance(DAY)
    changed = [row | {"contact_email": NEW_ADDRESS} for row in await export_members(office)]
    await office.import_file(to_csv(changed), has_changes=True)

    await erase_first_contact(office, erased_id)

    contacts = await announced_contacts(office)
    others = [contact["email"] for contact in contacts if contact["member_id"] == other_id]
    assert others == ["a@unit.example", NEW_ADDRESS]


async def test_events_retain_the_current_address_when_a_former_one_is_erased(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.advance(DAY)
    (await change_particulars(office, unit, contact_email=NEW_ADDRESS)).raise_for_status()

    await erase_first_contact(office, unit.member_id)

    assert await announced_contacts(office) == [{"member_id": unit.member_id, "email": NEW_ADDRESS}]


COPY_TO_INBOX = """
    INSERT INTO incoming_events (source, event_id, aggregate_id, sequence, follows, type, body, status)
    SELECT 'membership', event_id, aggregate_id, sequence, 0, type, body, 'done'
    FROM outgoing_events WHERE event_id = :id
    """
QUEUE_REPLAY = """
    INSERT INTO outgoing_replays (asker, event_id, type, body) VALUES ('notifications', :id, :type, :body)
    """


@pytest.mark.parametrize("table", ["outgoing_events", "incoming_events"])
async def test_erasing_a_replayed_event_does_not_overwrite_the_original(
    office: MembershipOffice, table: str
) -> None:
    """A replay has the id of the original, but another envelope: it says which event it follows."""
    contact = await first_contact(office, (await office.member()).member_id)
    (event,) = await office.published_events(ContactsAnnounced)
    replay = json.dumps(json.loads(event.to_json()) | {"follows": f"{0:012}"})
    stored_body = f"SELECT body FROM {table} WHERE event_id = :id"

    async with office.database.begin() as tx:
        await erase_locations(tx, [contact])
        await tx.run(COPY_TO_INBOX, id=event.id)
        await tx.run(QUEUE_REPLAY, id=event.id, type=event.type, body=replay)
        original = await tx.value(stored_body, id=event.id)

        await erase_locations(tx, [contact])

        assert ADDRESS not in await tx.value("SELECT body FROM outgoing_replays")
        assert await tx.value(stored_body, id=event.id) == original

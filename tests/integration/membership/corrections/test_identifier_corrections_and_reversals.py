"""Irreversible terminations, identifiers swapped between two units, and former identifiers."""

import asyncio
import csv
import io

import pytest

from deploy.demo.caller import if_match, path_of
from deploy.demo.member_list import invented_member_list
from shared.contracts.membership import MemberParticularsChanged, MemberRecordChanged
from shared.db.migration_runner import downgrade, upgrade
from shared.kernel.actor import Role
from tests.support.membership.office import Json, MembershipOffice, Unit

EVIDENCE = {"evidence": "来函〔2026〕第 9 号"}


async def ending_path(office: MembershipOffice, unit: Unit) -> str:
    return f"/v1/endings/{(await office.read(unit))['details']['periods'][0]['ending_id']}"


async def apply_correction(office: MembershipOffice, unit: Unit, **right: object) -> Json:
    """Submit a correction of the unit's register entry and approve it as a second registrar."""
    path, second = f"{unit.path}/correction", office.app.as_("second", Role.REGISTRAR)
    headers = if_match(await office.read(unit))
    entered = await office.registrar.post(path, {**right, **EVIDENCE}, headers=headers)
    done: Json = await second.post(f"{path}-confirmation", headers=if_match(entered))
    return done


@pytest.mark.slow
async def test_registrars_cannot_reverse_an_expulsion(
    office: MembershipOffice,
) -> None:
    expelled = await office.member()
    await office.cancel(expelled)
    ending = await ending_path(office, expelled)

    refused = await office.registrar.post(f"{ending}/reversal", EVIDENCE, expect=409)

    assert refused["code"] == "decided_in_case"
    assert (await office.registrar.get(ending))["allowed_actions"] == []


async def withdrawn_with_pending_reversal(office: MembershipOffice) -> Unit:
    """Create a former member whose withdrawal one registrar has asked to reverse."""
    unit = await office.member()
    await office.withdraw(unit)
    await office.registrar.post(f"{await ending_path(office, unit)}/reversal", EVIDENCE)
    return unit


async def assert_the_reversal_cannot_be_confirmed(
    office: MembershipOffice, unit: Unit, code: str
) -> None:
    second, ending = office.app.as_("second", Role.REGISTRAR), await ending_path(office, unit)
    assert (await second.post(f"{ending}/confirmation", expect=409))["code"] == code
    assert (await second.get(ending))["allowed_actions"] == []


@pytest.mark.slow
async def test_withdrawal_cannot_be_undone_once_a_case_has_expelled_the_unit(
    office: MembershipOffice,
) -> None:
    """Neither the unit's retraction nor the registrars' reversal can restore the membership."""
    fled = await withdrawn_with_pending_reversal(office)

    await office.cancel(fled)

    await office.chair(fled).request("DELETE", f"{fled.path}/withdrawal", expect=409)
    await assert_the_reversal_cannot_be_confirmed(office, fled, "expelled_meanwhile")


@pytest.mark.slow
async def test_withdrawal_cannot_be_reversed_once_the_unit_has_rejoined(
    office: MembershipOffice,
) -> None:
    returned = await withdrawn_with_pending_reversal(office)

    await office.member(returned)

    await assert_the_reversal_cannot_be_confirmed(office, returned, "nothing_to_confirm")


async def assert_both_changes_are_published(
    office: MembershipOffice, unit: Unit, other: Unit
) -> None:
    changes = await office.published_events(MemberParticularsChanged)
    assert [(event.data["member_id"], event.data["identifier"]) for event in changes] == [
        (unit.member_id, other.identifier),
        (other.member_id, unit.identifier),
    ]
    notified = {
        event.data["member_id"] for event in await office.published_events(MemberRecordChanged)
    }
    assert notified == {unit.member_id, other.member_id}


async def test_one_correction_exchanges_the_identifiers_of_two_units_and_notifies_both(
    office: MembershipOffice,
) -> None:
    unit, other = await office.member(), await office.member()

    corrected = await apply_correction(
        office, unit, identifier=other.identifier, identifiers_exchanged=True
    )

    assert corrected["identifier"] == other.identifier
    assert corrected["details"]["former_identifiers"] == [], "the other unit has it now"
    (other_member,) = await office.public.list_all(f"/v1/members?q={unit.identifier}")
    assert (other_member["id"], other_member["identifier"]) == (other.member_id, unit.identifier)
    await assert_both_changes_are_published(office, unit, other)


async def member_with_corrected_identifier(office: MembershipOffice) -> Unit:
    """Create a member and correct its identifier. The returned unit still has the former identifier."""
    unit = await office.member()
    await apply_correction(office, unit, identifier=office.unit().identifier)
    return unit


@pytest.mark.slow
async def test_member_can_be_found_by_its_former_identifier(
    office: MembershipOffice,
) -> None:
    unit = await member_with_corrected_identifier(office)

    (found,) = await office.public.list_all(f"/v1/members?q={unit.identifier}")

    assert found["id"] == unit.member_id


@pytest.mark.slow
async def test_only_registrars_learn_that_an_applicant_uses_a_former_identifier(
    office: MembershipOffice,
) -> None:
    unit = await member_with_corrected_identifier(office)

    application = path_of(await office.apply(unit))

    assert (await office.registrar.get(application))["formerly_used_by"] == [unit.member_id]
    assert (await office.liaison(unit).get(application))["formerly_used_by"] is None


@pytest.mark.slow
async def test_import_of_a_former_identifier_needs_confirmation(office: MembershipOffice) -> None:
    unit = await member_with_corrected_identifier(office)
    (row,) = csv.DictReader(io.StringIO(invented_member_list(1).decode("utf-8-sig")))

    async def imported(confirmed: str) -> Json:
        listed, file = (
            row | {"identifier": unit.identifier, "identifier_confirmed": confirmed},
            io.StringIO(),
        )
        csv.writer(file).writerows([listed, listed.values()])
        return await office.import_file(file.getvalue().encode())

    (refused,) = await office.registrar.list_all(f"{path_of(await imported(''))}/rows")
    assert refused["member_id"] == unit.member_id
    assert refused["problems"] == ["identifier: a unit on the register had this identifier before"]

    assert (await imported(unit.identifier))["status"] == "done"


@pytest.mark.slow
async def test_migration_backfills_former_identifiers_from_earlier_corrections(
    office: MembershipOffice,
) -> None:
    unit, service = await office.member(), office.service
    await apply_correction(office, unit, identifier=office.unit().identifier)
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "0024")
    await asyncio.to_thread(upgrade, url, service.migrations)
    assert await office.scalar("SELECT former_identifiers FROM members") == [unit.identifier]

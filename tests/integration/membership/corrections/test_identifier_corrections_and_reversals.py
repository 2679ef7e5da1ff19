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
async def test_registrars_cannot_reverse_an_expulsion_or_a_superseded_termination(
    office: MembershipOffice,
) -> None:
    expelled, fled, returned = [await office.member() for _ in range(3)]
    second = office.app.as_("second", Role.REGISTRAR)

    await office.cancel(expelled)
    ending = await ending_path(office, expelled)
    refused = await office.registrar.post(f"{ending}/reversal", EVIDENCE, expect=409)
    assert refused["code"] == "decided_in_case"
    assert (await office.registrar.get(ending))["allowed_actions"] == []

    for unit in (fled, returned):
        await office.withdraw(unit)
        await office.registrar.post(f"{await ending_path(office, unit)}/reversal", EVIDENCE)
    await office.cancel(fled)
    await office.chair(fled).request("DELETE", f"{fled.path}/withdrawal", expect=409)
    await office.member(returned)

    for unit, code in ((fled, "expelled_meanwhile"), (returned, "nothing_to_confirm")):
        ending = await ending_path(office, unit)
        assert (await second.post(f"{ending}/confirmation", expect=409))["code"] == code
        assert (await second.get(ending))["allowed_actions"] == []


async def test_two_units_exchange_their_identifiers_by_one_correction(
    office: MembershipOffice,
) -> None:
    unit, other = await office.member(), await office.member()

    corrected = await apply_correction(
        office, unit, identifier=other.identifier, identifiers_exchanged=True
    )

    assert corrected["identifier"] == other.identifier
    assert corrected["details"]["former_identifiers"] == []
    (other_member,) = await office.public.list_all(f"/v1/members?q={unit.identifier}")
    assert (other_member["id"], other_member["identifier"]) == (other.member_id, unit.identifier)

    changes = await office.published_events(MemberParticularsChanged)
    assert [(event.data["member_id"], event.data["identifier"]) for event in changes] == [
        (unit.member_id, other.identifier),
        (other.member_id, unit.identifier),
    ]
    notified = {
        event.data["member_id"] for event in await office.published_events(MemberRecordChanged)
    }
    assert notified == {unit.member_id, other.member_id}


@pytest.mark.slow
async def test_former_identifier_is_searchable_and_its_reuse_is_flagged_to_registrars(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await apply_correction(office, unit, identifier=office.unit().identifier)
    (found,) = await office.public.list_all(f"/v1/members?q={unit.identifier}")
    assert found["id"] == unit.member_id
    application = path_of(await office.apply(unit))
    assert (await office.registrar.get(application))["formerly_used_by"] == [unit.member_id]
    assert (await office.liaison(unit).get(application))["formerly_used_by"] is None
    (row,) = csv.DictReader(io.StringIO(invented_member_list(1).decode("utf-8-sig")))

    async def imported(again: str) -> Json:
        listed, file = (
            row | {"identifier": unit.identifier, "identifier_confirmed": again},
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

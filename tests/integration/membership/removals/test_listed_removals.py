"""What the removal list holds of this service, and what repeating it does."""

from deploy.demo.caller import path_of
from services.membership.officers.store import read_officers
from services.membership.officers.usecases import OfficerActions, sync_officers_from_settings
from services.membership.removals import store
from services.membership.removals.usecases import OPERATOR, end_mandates, removal_kinds
from shared.kernel.actor import Role, Subject
from shared.kernel.ids import new_id
from shared.stores.removals import Removal, Repeated
from tests.support.membership.office import DAY, Json, MembershipOffice
from tests.support.membership.representatives import (
    appoint,
    edit,
    mandates_of,
    removal_of,
    schedule_handover,
)
from tests.support.suite import ISSUER, SUITE

LI = "li@association.cn"
NAMED = {LI: frozenset({Role.MEDIATOR})}


async def listed(office: MembershipOffice, kind_name: str) -> list[Removal]:
    (kind,) = (kind for kind in removal_kinds({}, SUITE.trusted_issuer) if kind.name == kind_name)
    async with office.database.read() as db:
        return [Removal(kind=kind.name, **row._asdict()) for row in await db.rows(kind.query)]


async def repeat_all(office: MembershipOffice, removals: list[Removal], named=NAMED) -> None:
    async with office.database.begin() as tx:
        for kind in removal_kinds(named, SUITE.trusted_issuer):
            await kind.repeat(tx, [removal for removal in removals if removal.kind == kind.name])


async def listed_ids(office: MembershipOffice, query: str) -> list[str]:
    async with office.database.read() as db:
        return [row.id for row in await db.rows(query)]


async def repeat(office: MembershipOffice, *mandates: Json) -> Repeated:
    async with office.database.begin() as tx:
        removals = [Removal(kind="mandate", id=mandate["id"], at=tx.now) for mandate in mandates]
        return await end_mandates(tx, removals)


async def test_a_predecessors_mandate_is_listed_only_once_the_handover_has_taken_effect(office):
    unit = await office.member()
    (predecessor,) = await mandates_of(office, unit, unit.chair)
    await schedule_handover(office, unit, "successor", await office.now() + DAY)
    before = await listed_ids(office, store.ENDED_MANDATES)

    await office.skip(2 * DAY)

    assert (before, await listed_ids(office, store.ENDED_MANDATES)) == ([], [predecessor["id"]])


async def test_repeating_the_cancellation_of_a_handover_keeps_the_predecessor(office):
    unit = await office.member()
    successor = await schedule_handover(office, unit, "successor", await office.now() + DAY)

    await repeat(office, successor)
    await office.skip(2 * DAY)

    assert await mandates_of(office, unit, unit.chair)
    assert not await mandates_of(office, unit, "successor")


async def test_a_listed_predecessor_is_not_kept_when_the_successor_is_listed_too(office):
    unit = await office.member()
    (predecessor,) = await mandates_of(office, unit, unit.chair)
    successor = await schedule_handover(office, unit, "successor", await office.now() + DAY)

    await repeat(office, successor, predecessor)

    assert not await mandates_of(office, unit, unit.chair)


async def test_a_dismissed_external_person_is_listed_with_an_external_identity_provider(office):
    async with office.database.begin() as tx:
        actions = OfficerActions(tx, OPERATOR, by_mail=False)
        lawyer = await actions.appoint(Subject(ISSUER, "lawyer"), "王律师", ((), new_id("cas")))

        await actions.dismiss(lawyer.id)

    assert await listed_ids(office, store.REMOVED_OFFICERS) == [lawyer.id]


async def test_a_name_that_was_rejected_before_its_time_was_recorded_is_listed(office):
    unit = await office.member()
    name = {"legal_name_zh": "假冒名称有限公司"}
    await office.chair(unit).request(
        "PATCH", unit.path, name, headers={"If-Match": "*"}, expect=200
    )
    async with office.database.begin() as tx:
        await tx.run("UPDATE declared_names SET status = 'rejected'")

    assert len(await listed(office, "name")) == 1


async def test_a_webhook_that_was_kept_is_listed_with_the_mandate_from_before_an_edit(office):
    unit, kept = await office.member(), new_id("whe")
    edited = await edit(office.chair(unit), await appoint(office, unit, "clerk"), "vote")

    await office.chair(unit).post(removal_of(edited), {"keep_webhooks": [kept]})

    assert [removal.keep_webhooks for removal in await listed(office, "mandate")] == [(kept,)] * 2


async def test_a_removed_person_stays_out_if_the_backup_has_an_edit_that_the_list_lacks(office):
    """An earlier restore has lost the edit, and the person was removed under the mandate's first id."""
    unit = await office.member()
    first = await appoint(office, unit, "clerk")
    await edit(office.chair(unit), first, "vote")
    await office.skip(DAY)

    await repeat(office, first)

    assert not await mandates_of(office, unit, "clerk")


async def test_a_removed_person_who_was_appointed_again_stays(office):
    unit = await office.member()
    await office.chair(unit).post(removal_of(await appoint(office, unit, "clerk")))
    removals = await listed(office, "mandate")
    await appoint(office, unit, "clerk")

    await repeat_all(office, removals)

    assert removals
    assert await mandates_of(office, unit, "clerk")


async def test_a_later_appointment_stays_although_a_restore_has_ended_the_mandate_again(office):
    unit = await office.member()
    await office.chair(unit).post(removal_of(await appoint(office, unit, "clerk")))
    (removal,) = await listed(office, "mandate")
    await appoint(office, unit, "clerk")

    await repeat_all(office, [removal, removal.model_copy(update={"at": removal.at + DAY})])

    assert await mandates_of(office, unit, "clerk")


async def test_a_document_that_its_applicant_has_deleted_is_deleted_again(office):
    unit = office.unit()
    liaison, documents = office.liaison(unit), f"{path_of(await office.apply(unit))}/documents"
    deleted, restored, licence = [
        await liaison.post(f"{documents}?title={title}", content=b"%PDF-1.7", expect=201)
        for title in ("payroll.pdf", "payroll.pdf", "licence.pdf")
    ]
    await liaison.request("DELETE", f"{documents}/{deleted['id']}", expect=204)
    (removal,) = await listed(office, "application_document")

    await repeat_all(office, [removal, removal.model_copy(update={"id": restored["id"]})])

    assert removal.id == deleted["id"]
    assert (await office.registrar.get(documents))["items"] == [licence]


async def dismiss_an_officer_whom_the_backup_lacks(office: MembershipOffice) -> list[Removal]:
    """Return the list after an officer of the settings was dismissed on the page, and forget the officer."""
    async with office.database.begin() as tx:
        await sync_officers_from_settings(tx, NAMED, SUITE.trusted_issuer)
        (officer,) = await read_officers(tx)
        await OfficerActions(tx, OPERATOR, by_mail=True).dismiss(officer.id)
    removals = await listed(office, "officer")

    async with office.database.begin() as tx:
        await tx.run("DELETE FROM officers")
    return removals


async def in_office_after_a_start(office: MembershipOffice, named=NAMED) -> list[str]:
    async with office.database.begin() as tx:
        await sync_officers_from_settings(tx, named, SUITE.trusted_issuer)
        return [officer.account for officer in await read_officers(tx) if officer.is_in_office]


async def test_the_settings_do_not_appoint_a_dismissed_officer_whom_the_backup_lacks(office):
    removals = await dismiss_an_officer_whom_the_backup_lacks(office)

    await repeat_all(office, removals)

    assert await in_office_after_a_start(office) == []


async def test_a_dismissed_officer_whom_a_start_has_appointed_anew_is_removed(office):
    removals = await dismiss_an_officer_whom_the_backup_lacks(office)
    await in_office_after_a_start(office)

    await repeat_all(office, removals)

    assert await in_office_after_a_start(office) == []


async def test_a_changed_entry_in_the_settings_appoints_a_dismissed_officer(office):
    removals = await dismiss_an_officer_whom_the_backup_lacks(office)
    changed = {LI: frozenset({Role.SECRETARY})}

    await repeat_all(office, removals, changed)

    assert await in_office_after_a_start(office, changed) == [LI]

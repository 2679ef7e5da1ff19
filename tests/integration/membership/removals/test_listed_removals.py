"""Which mandates and officers the removal list holds, and what repeating them does to a scheduled handover."""

from services.membership.officers.usecases import OfficerActions
from services.membership.removals import store
from services.membership.removals.usecases import OPERATOR, end_mandates
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id
from shared.stores.removals import Removal, Repeated
from tests.support.membership.office import DAY, Json, MembershipOffice
from tests.support.membership.representatives import mandates_of, schedule_handover
from tests.support.suite import ISSUER


async def listed_ids(office: MembershipOffice, query: str) -> list[str]:
    async with office.database.read() as db:
        return [row.id for row in await db.rows(query)]


async def repeat(office: MembershipOffice, *mandates: Json) -> Repeated:
    async with office.database.begin() as tx:
        listed = [Removal(kind="mandate", id=mandate["id"], at=tx.now) for mandate in mandates]
        return await end_mandates(tx, listed)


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

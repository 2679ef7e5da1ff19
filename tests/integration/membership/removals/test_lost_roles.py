"""A restore does not give an officer the role or case back that was taken away after the backup."""

import pytest

from services.membership.officers.store import read_officers
from services.membership.officers.usecases import OfficerActions, sync_officers_from_settings
from services.membership.removals.usecases import OPERATOR, removal_kinds
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from shared.kernel.officer import Officer, RolesByAddress
from shared.kernel.versions import ANY_VERSION
from tests.support.membership.office import MembershipOffice
from tests.support.removals import RemovalList
from tests.support.suite import SUITE

LI = "li@association.cn"
MEDIATOR, CASES, BALLOTS = Role.MEDIATOR, Role.CASE_OFFICER, Role.BALLOT_OFFICER
NAMED = {LI: frozenset({MEDIATOR, CASES})}


@pytest.fixture
def removals(office: MembershipOffice) -> RemovalList:
    return RemovalList(office.database, removal_kinds(NAMED, SUITE.trusted_issuer))


async def start_in(tx: Transaction, named: RolesByAddress = NAMED) -> Officer:
    """Read the settings as a start does, and return the only officer."""
    await sync_officers_from_settings(tx, named, SUITE.trusted_issuer)
    (officer,) = await read_officers(tx)
    return officer


async def start(office: MembershipOffice, named: RolesByAddress = NAMED) -> Officer:
    async with office.database.begin() as tx:
        return await start_in(tx, named)


async def assign(tx: Transaction, *roles: Role, case_id: str | None = None) -> None:
    (officer,) = await read_officers(tx)
    actions = OfficerActions(tx, OPERATOR, by_mail=True)
    await actions.change(officer.id, None, None, (roles, case_id), ANY_VERSION)


async def test_an_officer_does_not_get_a_lost_role_back(office, removals):
    await start(office)
    async with removals.lost_changes() as tx:
        await assign(tx, MEDIATOR)

    await removals.repeat()

    assert (await start(office)).roles == {MEDIATOR}


async def test_several_changes_take_each_lost_role_and_give_none(office, removals):
    await start(office)
    async with removals.lost_changes() as tx:
        await assign(tx, MEDIATOR, BALLOTS)
        await assign(tx, BALLOTS)

    await removals.repeat()

    assert (await start(office)).roles == set()


async def test_a_role_that_the_settings_took_does_not_return_with_older_settings(office, removals):
    await start(office)
    async with removals.lost_changes() as tx:
        await start_in(tx, {LI: frozenset({MEDIATOR})})

    await removals.repeat()

    assert (await start(office)).roles == {MEDIATOR}


async def test_an_entry_that_is_newer_than_the_backup_does_not_give_a_lost_role(office, removals):
    await start(office, {LI: frozenset({MEDIATOR, BALLOTS})})
    async with removals.lost_changes() as tx:
        await start_in(tx)
        await assign(tx, MEDIATOR)

    await removals.repeat()

    assert (await start(office)).roles == {MEDIATOR}


async def test_the_settings_do_not_give_a_lost_role_to_an_officer_whom_the_backup_lacks(
    office, removals
):
    async with removals.lost_changes() as tx:
        await start_in(tx)
        await assign(tx, MEDIATOR)

    repeated = await removals.repeat()

    assert (await start(office)).roles == set()
    assert f"Needs their other roles or case again: {LI}" in [
        advice.en for advice in repeated.advice
    ]


async def test_an_external_person_does_not_get_their_former_case_back(office, removals):
    await start(office)
    async with office.database.begin() as tx:
        await assign(tx, case_id=new_id("cas"))
    async with removals.lost_changes() as tx:
        await assign(tx, case_id=new_id("cas"))

    await removals.repeat()

    assert (await start(office)).only_case is None


async def test_a_role_that_was_given_again_stays(office, removals):
    await start(office)
    async with office.database.begin() as tx:
        await assign(tx, MEDIATOR)
        await assign(tx, MEDIATOR, CASES)
    await removals.back_up()

    await removals.repeat()

    assert removals.lines
    assert (await start(office)).roles == {MEDIATOR, CASES}


async def test_roles_that_were_given_again_stay_after_a_second_restore(office, removals):
    """The first restore, of an older backup, has left the officer without any role."""
    await start(office)
    async with removals.lost_changes() as tx:
        await assign(tx, BALLOTS)
    async with removals.lost_changes() as tx:
        await removals.repeat_in(tx)
    async with office.database.begin() as tx:
        await assign(tx, BALLOTS)
        await assign(tx, MEDIATOR, CASES)
        # The first restore came after these changes.
        await tx.run(
            "UPDATE outgoing_events SET recorded_at = :at WHERE sequence > 1",
            at=removals.lines[0].at,
        )

    await removals.repeat()

    assert (await start(office)).roles == {MEDIATOR, CASES}


async def test_a_lost_role_is_taken_only_once(office, removals):
    await start(office)
    async with removals.lost_changes() as tx:
        await assign(tx, MEDIATOR)

    first, second = await removals.repeat(), await removals.repeat()

    assert (len(first.removals), len(second.removals)) == (1, 0)

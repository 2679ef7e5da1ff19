"""A restore does not give a representative the access back that was reduced after the backup."""

from datetime import datetime

import pytest

from deploy.demo.caller import path_of
from services.membership.mandates.domain.grants import MandateEdit
from services.membership.mandates.usecases.representatives import (
    edit_representative,
    remove_representative,
    set_reading,
)
from services.membership.removals.usecases import removal_kinds
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Scope, Subject
from shared.kernel.versions import ANY_VERSION
from shared.stores.removals import Removal
from tests.support.membership.office import DAY, MembershipOffice, Unit
from tests.support.membership.representatives import (
    appoint,
    edit,
    end_in,
    mandates_of,
    removal_of,
)
from tests.support.removals import RemovalList
from tests.support.suite import ISSUER, SUITE


@pytest.fixture
def removals(office: MembershipOffice) -> RemovalList:
    return RemovalList(office.database, removal_kinds({}, SUITE.trusted_issuer))


def chair_of(unit: Unit) -> Actor:
    return Actor(Subject(ISSUER, unit.chair))


async def edit_in(
    tx: Transaction, unit: Unit, mandate_id: str, *scopes: str, until: datetime | None = None
) -> str:
    """Edit a mandate as the unit's chair, and return the id of its replacement."""
    change = MandateEdit(frozenset(map(Scope, scopes)), until)
    _, mandate = await edit_representative(
        tx, unit.member_id, chair_of(unit), mandate_id, change, ANY_VERSION
    )
    return mandate.id


async def scopes_of_clerk(office: MembershipOffice, unit: Unit) -> list[list[str]]:
    return [sorted(mandate["scopes"]) for mandate in await mandates_of(office, unit, "clerk")]


@pytest.mark.parametrize(
    ("backed_up", "edited", "restored"),
    [
        (["all"], ["vote"], [["vote"]]),
        (["cases", "vote"], ["circulars", "vote"], [["vote"]]),
        (["cases"], ["vote"], []),
        (["vote"], ["all"], [["vote"]]),
    ],
)
async def test_a_representative_keeps_only_the_permissions_from_both_before_and_after_an_edit(
    office, removals, backed_up, edited, restored
):
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", *backed_up)
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, mandate["id"], *edited)

    await removals.repeat()

    assert await scopes_of_clerk(office, unit) == restored


@pytest.mark.parametrize("days_until_restore", [0, 3])
async def test_a_mandate_ends_on_the_last_day_that_was_brought_forward(
    office, removals, days_until_restore
):
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", "vote")
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, mandate["id"], "vote", until=tx.now + 2 * DAY)
    await office.skip(days_until_restore * DAY)

    await removals.repeat()

    await office.skip((3 - days_until_restore) * DAY)
    assert await scopes_of_clerk(office, unit) == []


async def test_a_system_does_not_read_everything_again(office, removals):
    unit = await office.member()
    system = await appoint(office, unit, "oa", kind="machine")
    reader = await office.chair(unit).post(f"{path_of(system)}/reading", {"reads_all": True})
    async with removals.lost_changes() as tx:
        by = chair_of(unit)
        await set_reading(tx, unit.member_id, by, reader["id"], ANY_VERSION, reads_all=False)

    await removals.repeat()

    assert [mandate["reads_all"] for mandate in await mandates_of(office, unit, "oa")] == [False]


async def test_a_reduction_is_repeated_if_the_backup_lacks_the_edit_before_it(office, removals):
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", "cases", "vote")
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, await edit_in(tx, unit, mandate["id"], "all"), "vote")

    await removals.repeat()

    assert await scopes_of_clerk(office, unit) == [["vote"]]


async def test_a_removal_and_a_narrower_appointment_are_listed_as_a_reduction(office, removals):
    unit = await office.member()
    first = await appoint(office, unit, "clerk", "all")
    await office.chair(unit).post(removal_of(first))
    await appoint(office, unit, "clerk", "vote")

    await removals.back_up()

    assert [(line.id, line.scopes) for line in removals.lines] == [(first["id"], ("vote",))]


async def two_mandates(office: MembershipOffice, unit: Unit) -> tuple[str, str]:
    """Give the clerk a current mandate and one that follows it, and return their ids."""
    change_at = await end_in(office, 10)
    current = await appoint(office, unit, "clerk", "all", valid_until=change_at)
    later = await appoint(office, unit, "clerk", "all", valid_from=change_at)
    return current["id"], later["id"]


async def test_a_later_mandate_that_an_edit_has_replaced_is_reduced_too(office, removals):
    unit = await office.member()
    current_id, _ = await two_mandates(office, unit)
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, current_id, "vote")

    await removals.repeat()

    assert await scopes_of_clerk(office, unit) == [["vote"], ["vote"]]


async def test_reducing_a_later_mandate_leaves_the_current_one(office, removals):
    unit = await office.member()
    _, later_id = await two_mandates(office, unit)
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, later_id, "vote")

    await removals.repeat()

    assert await scopes_of_clerk(office, unit) == [["all"], ["vote"]]


async def test_permissions_that_were_given_again_stay_after_a_second_restore(office, removals):
    """The list has the reduction, and its repetition by a first restore of an older backup."""
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", "all")
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, mandate["id"], "vote")
    async with removals.lost_changes() as tx:
        await removals.repeat_in(tx)
    await edit(office.chair(unit), await edit(office.chair(unit), mandate, "vote"), "all")

    repeated = await removals.repeat()

    assert len(removals.lines) == 2
    assert (repeated.removals, await scopes_of_clerk(office, unit)) == ([], [["all"]])


async def test_a_reduction_is_repeated_only_once(office, removals):
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", "all")
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, mandate["id"], "vote")

    first, second = await removals.repeat(), await removals.repeat()

    assert (len(first.removals), len(second.removals)) == (1, 0)


async def outdated_lines(removals: RemovalList, unit: Unit, mandate_id: str) -> list[Removal]:
    """Return a copy of the list from after a first reduction, which a restore then loses."""
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, mandate_id, "cases", "vote")
    return list(removals.lines)


async def test_a_newer_list_reduces_a_mandate_that_an_outdated_one_has_reduced(office, removals):
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", "all")
    outdated = await outdated_lines(removals, unit, mandate["id"])
    async with removals.lost_changes() as tx:
        await edit_in(tx, unit, mandate["id"], "vote")
    await removals.repeat(outdated)

    await removals.repeat()

    assert await scopes_of_clerk(office, unit) == [["vote"]]


async def test_a_newer_list_ends_a_mandate_that_an_outdated_one_has_reduced(office, removals):
    unit = await office.member()
    mandate = await appoint(office, unit, "clerk", "all")
    outdated = await outdated_lines(removals, unit, mandate["id"])
    async with removals.lost_changes() as tx:
        await remove_representative(tx, unit.member_id, chair_of(unit), mandate["id"], ANY_VERSION)
    await removals.repeat(outdated)

    await removals.repeat()

    assert await scopes_of_clerk(office, unit) == []

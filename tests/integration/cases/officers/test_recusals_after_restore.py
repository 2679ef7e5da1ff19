"""A restore does not show an officer the files again from which they were recused after the backup."""

import pytest

from deploy.demo.association import NO_CONFLICT
from services.cases.disputes.usecases import challenge_mediator
from services.cases.docket.domain.acts import Challenge
from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.store.matters import join_file, lock_matter
from services.cases.docket.usecases.docket import EntryContent
from services.cases.officers.usecases import declare_conflict, withdraw_conflict
from services.cases.removals.usecases import removal_kinds
from services.cases.violations.usecases.officers import challenge_officer
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.versions import ANY_VERSION
from tests.support.cases.disputes import file_dispute
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import Case
from tests.support.removals import RemovalList
from tests.support.suite import ISSUER

A, B, C = range(3)
INVESTIGATOR = Actor(Subject(ISSUER, "officer 1"), frozenset({Role.CASE_OFFICER}))
NEWCOMER = Actor(Subject(ISSUER, "officer 9"), frozenset({Role.CASE_OFFICER}))
MEDIATOR = Actor(Subject(ISSUER, "mediator"), frozenset({Role.MEDIATOR}))
COLLEAGUE = Actor(Subject(ISSUER, "colleague"), frozenset({Role.MEDIATOR}))
REASON = "配偶任职于该单位。"


@pytest.fixture
def removals(office: CaseOffice) -> RemovalList:
    return RemovalList(office.database, removal_kinds(named_officers=[]))


async def served_case(office: CaseOffice) -> Case:
    case = await Case.open(office)
    await case.serve()
    return case


async def mediation(office: CaseOffice) -> str:
    """Return the path of a dispute of A with B that ``MEDIATOR`` has taken."""
    path = await file_dispute(office, B)
    for place in (A, B):
        await office.unit(place).post(f"{path}/mediation-consent")
    await office.app.as_("mediator", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT)
    return path


def party(office: CaseOffice, place: int) -> Actor:
    return Actor(Subject(ISSUER, "representative"), member_id=office.units[place])


async def challenge_investigator(tx: Transaction, case: Case) -> None:
    content = EntryContent("有利害关系。", payload=Challenge(Capacity.INVESTIGATOR))
    await challenge_officer(tx, case.id, party(case.office, C), content)


async def can_read(office: CaseOffice, actor: Actor, path: str) -> bool:
    answer = await office.app.as_(actor.subject.sub, *actor.roles).request("GET", path)
    return answer.status_code == 200


async def test_an_officer_who_declared_a_conflict_cannot_read_the_case(office, removals):
    case = await served_case(office)
    async with removals.lost_changes() as tx:
        await declare_conflict(tx, INVESTIGATOR, office.units[C], REASON)

    await removals.repeat()

    assert not await can_read(office, INVESTIGATOR, case.path)


async def test_the_dispute_of_a_recused_mediator_passes_to_the_other_mediators(office, removals):
    path = await mediation(office)
    async with removals.lost_changes() as tx:
        await declare_conflict(tx, MEDIATOR, office.units[B], REASON)

    await removals.repeat()

    assert not await can_read(office, MEDIATOR, path)
    assert await can_read(office, COLLEAGUE, path)


async def test_a_challenged_mediator_cannot_read_what_the_parties_write_next(office, removals):
    path = await mediation(office)
    async with removals.lost_changes() as tx:
        await challenge_mediator(tx, path.rpartition("/")[2], party(office, A), ANY_VERSION)

    await removals.repeat()

    await office.unit(A).post(f"{path}/response", {"text": "新的陈述。"})
    docket = await office.app.as_("mediator", Role.MEDIATOR).request(
        "GET", f"{path}/docket", expect=200
    )
    assert "新的陈述" not in docket.text
    assert await can_read(office, COLLEAGUE, path)


async def test_the_successor_of_a_challenged_mediator_stays(office, removals):
    path = await mediation(office)
    await office.unit(A).post(f"{path}/challenge", headers={"If-Match": "*"})
    await office.app.as_("colleague", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT)
    await removals.back_up()

    repeated = await removals.repeat()

    assert "mediator" in {line.kind for line in removals.lines}
    assert repeated.removals == []


async def test_a_challenged_officer_cannot_read_the_case(office, removals):
    case = await served_case(office)
    async with removals.lost_changes() as tx:
        await challenge_investigator(tx, case)

    await removals.repeat()

    assert not await can_read(office, INVESTIGATOR, case.path)


async def test_a_challenged_officer_is_no_longer_assigned(office, removals):
    case = await served_case(office)
    async with removals.lost_changes() as tx:
        await challenge_investigator(tx, case)

    await removals.repeat()

    participants = (await office.officer(2).get(case.path))["participants"]
    (investigator,) = (person for person in participants if person["capacity"] == "investigator")
    assert investigator["until"] is not None


async def test_a_challenged_officer_cannot_read_a_report_that_joined_the_case_after_the_backup(
    office, removals
):
    case, report = await served_case(office), await file_report(office, office.unit(A))
    async with removals.lost_changes() as tx:
        await join_file(tx, await lock_matter(tx, report.rpartition("/")[2]), case.id)
        await challenge_investigator(tx, case)

    await removals.repeat()

    assert not await can_read(office, INVESTIGATOR, report)
    assert not await can_read(office, INVESTIGATOR, case.path)


async def test_an_officer_whom_only_the_settings_name_is_recused(office):
    case = await Case.open(office)
    removals = RemovalList(office.database, removal_kinds([NEWCOMER.subject]))
    async with removals.lost_changes() as tx:
        await declare_conflict(tx, NEWCOMER, office.units[C], REASON)

    await removals.repeat()

    assert not await can_read(office, NEWCOMER, case.path)


async def test_the_operator_is_told_of_a_recused_person_whom_the_backup_lacks(office, removals):
    async with removals.lost_changes() as tx:
        await declare_conflict(tx, NEWCOMER, office.units[C], REASON)

    repeated = await removals.repeat()

    (advice,) = repeated.advice
    assert "gongyue repeat-deletions" in advice.en


async def test_a_recusal_that_the_list_shows_as_withdrawn_is_not_repeated(office, removals):
    case = await served_case(office)
    async with removals.lost_changes() as tx:
        recusal = await declare_conflict(tx, INVESTIGATOR, office.units[C], REASON)
        await removals.add_lines(tx)
        await withdraw_conflict(tx, INVESTIGATOR, recusal.id, "选错了单位。")

    await removals.repeat()

    assert await can_read(office, INVESTIGATOR, case.path)


async def test_a_repeated_recusal_that_is_withdrawn_stays_withdrawn(office, removals):
    case, officer = await served_case(office), office.officer(1)
    async with removals.lost_changes() as tx:
        recusal = await declare_conflict(tx, INVESTIGATOR, office.units[C], REASON)
    await removals.repeat()
    withdrawal = f"/v1/recusals/{recusal.id}/withdrawal"
    await officer.request("POST", withdrawal, {"reason": "选错了单位。"}, expect=204)

    await removals.repeat()

    assert await can_read(office, INVESTIGATOR, case.path)


async def test_the_list_does_not_show_which_members_have_a_case_or_a_dispute(office, removals):
    """The list is stored off-site without encryption, and members' ids are public."""
    await served_case(office)
    await mediation(office)

    await removals.back_up()

    assert [line for line in removals.lines if line.member_id] == []

"""Use cases that open, merge and investigate violation cases (Art. 22)."""

from collections.abc import Sequence
from dataclasses import asdict, replace
from datetime import date

from services.cases.docket.domain.acts import (
    Accusation,
    ActionInput,
    Allegation,
    CaseJoining,
    Conduct,
    Finding,
    Findings,
    ServedAllegations,
)
from services.cases.docket.domain.lifecycle import (
    Action,
    Capacity,
    CaseStatus,
)
from services.cases.docket.domain.matter import Matter, MembershipSpan
from services.cases.docket.domain.procedures import ASSESSMENT, REPORT, VIOLATION_CASE
from services.cases.docket.errors import (
    NotServed,
    SourceUnknown,
)
from services.cases.docket.store.matters import (
    accusers_in_joined_cases,
    join_file,
    lock_matter,
    matters_in_file,
)
from services.cases.docket.store.roster import memberships_of
from services.cases.docket.usecases.docket import (
    EntryContent,
    act,
    add_system_entry,
    check_disclosures,
    enter,
    leave,
    lock_referenced_matter,
    open_matter,
)
from services.cases.officers.store import (
    move_recusals,
)
from services.cases.violations.domain import allegations_of, check_has_begun, is_accountable
from services.cases.violations.errors import (
    OutsideMembership,
    RespondentNotCovered,
    UnknownProvision,
)
from services.cases.violations.store import list_convention_versions
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Subject
from shared.kernel.versions import ExpectedVersions
from shared.stores.rulebook.rulebooks import rulebook_in_force

UNDECIDED_CASE_STATUSES = (CaseStatus.INVESTIGATION, CaseStatus.HEARING)
DECIDER_REMOVED = "决定人曾办理并入案件的立案或送达，不再担任本案决定人。The adjudicator opened or served a merged case, and has been removed from this one."


async def join_cases(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[CaseJoining],
    expected: ExpectedVersions,
) -> Matter:
    """Merge a violation case into another case about the same facts, which continues with the reports of both.

    Raises ``SourceUnknown`` if the other case is not open or concerns a different unit, and ``NotServed`` if
    allegations have been served in this case but not in the other.
    """
    other_id = content.payload.case_id
    # Lock in id order: two officers could merge the same cases in opposite directions.
    for id_to_lock in sorted((case_id, other_id)):
        if id_to_lock == other_id:
            other = await lock_referenced_matter(tx, other_id, actor)
        else:
            matter = await lock_matter(tx, case_id, actor)

    if (
        case_id == other_id
        or other.procedure is not VIOLATION_CASE
        or other.status not in UNDECIDED_CASE_STATUSES
    ):
        raise SourceUnknown
    if other.accused != matter.accused:
        raise SourceUnknown
    expected.check(matter.version)
    if matter.last(ServedAllegations) and not other.last(ServedAllegations):
        raise NotServed

    matter = await act(tx, matter, Action.JOINING, actor, content)

    # The reasons must not reveal the authors of the other case's reports either.
    readers = matter.readers_of(Action.JOINING, content.payload)
    if Capacity.RESPONDENT in readers:
        as_merged = replace(matter, file_id=other.file_id)
        await check_disclosures(tx, as_merged, Action.JOINING, readers, content)

    for procedure in (REPORT, VIOLATION_CASE):
        for moved_id in await matters_in_file(tx, case_id, procedure):
            await join_file(tx, await lock_matter(tx, moved_id), other_id)
    await move_recusals(tx, case_id, other_id)
    await _remove_accusing_decider(tx, await lock_matter(tx, other_id))
    return matter


async def _remove_accusing_decider(tx: Transaction, case: Matter) -> None:
    """Unassign a decider who opened or served a case that has been merged into this one, and note that in the docket."""
    accusers = await accusers_in_joined_cases(tx, case)
    for decider in map(Subject.parse, case.holders_of(Capacity.DECIDER)):
        if decider in accusers:
            case = await leave(tx, case, str(decider))
            note: EntryContent[ActionInput] = EntryContent(
                DECIDER_REMOVED, more={"removed_decider": asdict(decider)}
            )
            await add_system_entry(tx, case, Action.NOTE, note)


async def make_findings(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[Findings],
    expected: ExpectedVersions,
) -> Matter:
    """Record the investigator's findings in a violation case. Fail if they cite a provision that was not in force."""
    matter = await enter(
        tx,
        matter_id=case_id,
        action=Action.FINDINGS,
        actor=actor,
        content=content,
        expected=expected,
    )
    await check_provisions(tx, matter, content.payload.findings)
    return matter


async def check_provisions(tx: Transaction, matter: Matter, findings: Sequence[Finding]) -> None:
    """Check that the findings cite only provisions that were in force at the time of the conduct.

    Raises ``UnknownProvision`` or ``ProvisionRepealed``.
    """
    cited_by_allegation = {finding.allegation: finding.provision for finding in findings}
    conduct = []
    for allegation in matter.standing.allegations:
        provision = cited_by_allegation.get(allegation.number)
        if provision and provision != allegation.provision:
            first_day = allegation.from_on
            conduct.append(Conduct(provision, allegation.facts, from_on=first_day, to_on=first_day))

    if conduct:
        versions = await list_convention_versions(tx)
        always_a_member = [MembershipSpan(date.min)]
        try:
            # Called only for its errors.
            allegations_of(conduct, versions, always_a_member, tx.today)
        except OutsideMembership:  # the provision was added after the conduct
            raise UnknownProvision from None


AFTER_EXIT_TERM = "violation.after_exit_term"


async def open_case(
    tx: Transaction,
    actor: Actor,
    respondent: str,
    content: EntryContent[ActionInput],
    conduct: Sequence[Conduct],
    source_id: str | None,
) -> Matter:
    """Open a violation case against a current or former member.

    ``source_id`` is the report, inspection or assessment that led to the case. Raises ``RespondentNotCovered``,
    ``UnknownProvision`` or ``OutsideMembership``.
    """
    allegations = await _allegations_of(tx, respondent, conduct)
    return await open_matter(
        tx,
        procedure=VIOLATION_CASE,
        people={respondent: Capacity.RESPONDENT},
        action=Action.OPENING,
        actor=actor,
        content=replace(content, payload=Accusation(allegations)),
        source_id=source_id,
    )


async def open_own_case(
    tx: Transaction,
    actor: Actor,
    respondent: str,
    content: EntryContent[ActionInput],
    conduct: Sequence[Conduct],
    source_id: str | None,
) -> Matter:
    """Open a violation case on an officer's initiative, optionally based on the earlier matter ``source_id``.

    If the source is a report without a case, it becomes part of the new case's file. Officers who are recused from the
    reporter then cannot see the case. Raises ``SourceUnknown`` if the officer cannot see the source, or if it is
    another member's self-assessment.
    """
    source = None if source_id is None else await lock_referenced_matter(tx, source_id, actor)
    if source and source.procedure is ASSESSMENT and respondent not in source.units:
        raise SourceUnknown

    matter = await open_case(
        tx, actor, respondent=respondent, content=content, conduct=conduct, source_id=source_id
    )
    if source and source.procedure is REPORT and source.file_id == source.id:
        await join_file(tx, source, matter.id)
    return matter


async def memberships_of_respondent(tx: Transaction, unit: str) -> list[MembershipSpan]:
    """Return the membership periods of an accused unit.

    Raises ``RespondentNotCovered`` if the unit was never a member or left too long ago to be held accountable.
    """
    memberships = await memberships_of(tx, unit)
    after_exit = (await rulebook_in_force(tx)).term(AFTER_EXIT_TERM)
    if not is_accountable(memberships, after_exit, tx.today):
        raise RespondentNotCovered
    return memberships


async def _allegations_of(
    tx: Transaction, respondent: str, conduct: Sequence[Conduct]
) -> list[Allegation]:
    """Build the allegations for ``conduct``, based on the convention wording that was in force at the time."""
    memberships = await memberships_of_respondent(tx, respondent)
    check_has_begun(conduct, tx.today)
    return allegations_of(conduct, await list_convention_versions(tx), memberships, tx.today)


async def serve_allegations(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[ActionInput],
    conduct: Sequence[Conduct] | None,
) -> Matter:
    """Formally send the allegations for ``conduct`` to the respondent of a violation case.

    If ``conduct`` is None, the most recently served allegations are sent again, or otherwise those with which the case
    was opened.
    """
    matter = await lock_matter(tx, case_id, actor)
    if conduct is None:
        served = matter.last(ServedAllegations)
        (opening,) = matter.all(Accusation)
        allegations = (served or opening).payload.allegations
    else:
        allegations = await _allegations_of(tx, matter.accused, conduct)

    content = replace(content, payload=ServedAllegations(allegations))
    return await act(tx, matter, Action.SERVICE, actor, content)

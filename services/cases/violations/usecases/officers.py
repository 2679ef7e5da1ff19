"""Use cases that assign the officers of a violation case, and handle objections to them."""

from dataclasses import replace

from services.cases.docket.domain.acts import (
    Assignment,
    Challenge,
    Rejection,
)
from services.cases.docket.domain.lifecycle import (
    Action,
    Capacity,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import REPORT, VIOLATION_CASE
from services.cases.docket.domain.rules import (
    handles_no_opposite_case,
    last_about,
)
from services.cases.docket.errors import (
    TookPart,
)
from services.cases.docket.store.matters import (
    accusers_in_joined_cases,
    handled_cases,
    lock_matter,
)
from services.cases.docket.usecases.docket import (
    EntryContent,
    act,
    enter,
    leave,
    rejoin,
)
from services.cases.officers.store import (
    last_withdrawal_reason,
    lift_recusal,
    recuse_from_file,
)
from services.cases.officers.usecases import (
    assign_capacity,
    check_not_representative,
    may_handle,
    recuse_after_assignment,
    with_takeover_details,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Subject, subject_of
from shared.kernel.versions import ExpectedVersions
from shared.stores.officers.officers import find_officer_copy


async def check_not_accuser(tx: Transaction, case: Matter, actor: Actor) -> None:
    """Raise ``TookPart`` if the officer opened or served a case that has been merged into this one."""
    if actor.subject in await accusers_in_joined_cases(tx, case):
        raise TookPart


CASE_FILE_KINDS = (REPORT.prefix, VIOLATION_CASE.prefix)


async def assign_officer(
    tx: Transaction, case_id: str, actor: Actor, content: EntryContent[Assignment]
) -> Matter:
    """Assign the calling officer to a violation case, on their declaration that they have no conflict of interest.

    If the officer has withdrawn a conflict of interest with one of the units, the docket records their reason.

    The caller replaces the previous officer in that capacity. Raises ``CrossReport`` if the caller already handles an
    open case in which the same two units have the opposite roles.
    """
    capacity = content.payload.capacity
    matter = await lock_matter(tx, case_id, actor)
    subject = subject_of(actor)

    withdrawal_reason = await last_withdrawal_reason(tx, subject, matter.units)
    content = with_takeover_details(content, matter, capacity, subject)
    if withdrawal_reason and content.payload.taken_over_from:
        # The respondent must not read this reason, so it gets its own entry, apart from the takeover.
        declaration = Assignment(capacity, no_conflict=True, conflict_taken_back=withdrawal_reason)
        matter = await act(tx, matter, Action.ASSIGNMENT, actor, EntryContent(payload=declaration))
    else:
        content = replace(
            content, payload=replace(content.payload, conflict_taken_back=withdrawal_reason)
        )
    matter = await act(tx, matter, Action.ASSIGNMENT, actor, content)

    await check_not_representative(tx, subject, case_id)
    if capacity is not Capacity.INVESTIGATOR:
        await check_not_accuser(tx, matter, actor)
    respondents = matter.holders_of(Capacity.RESPONDENT)
    handled = await handled_cases(tx, str(subject))
    # Raises ``CrossReport``.
    handles_no_opposite_case(respondents[0], matter.units, handled)

    matter = await assign_capacity(tx, matter, capacity, subject)
    # An officer of the case must not also mediate the respondent's disputes.
    await recuse_after_assignment(tx, subject, VIOLATION_CASE, respondents)
    return matter


async def challenge_officer(
    tx: Transaction, case_id: str, actor: Actor, content: EntryContent[Challenge]
) -> Matter:
    """Recuse an officer from a violation case because the respondent alleges a conflict of interest.

    The case file is hidden from the officer immediately.
    """
    capacity = content.payload.capacity
    matter = await enter(tx, case_id, Action.CHALLENGE, actor, content)
    for holder in matter.holders_of(capacity):
        await recuse_from_file(
            tx,
            Subject.parse(holder),
            matter.file_id,
            CASE_FILE_KINDS,
            "challenged by the respondent",
        )
        matter = await leave(tx, matter, holder)
    return matter


async def reject_challenge(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[Rejection],
    expected: ExpectedVersions,
) -> Matter:
    """Reject the respondent's challenge to an officer, with reasons, and make the case file visible to that officer
    again.

    The officer is also reassigned, unless they have left, a replacement has been assigned in the meantime, or they
    would judge a merged case that they opened or served.
    """
    capacity = content.payload.capacity
    matter = await enter(tx, case_id, Action.REJECTION, actor, content, expected)

    challenge = last_about(matter, Challenge, capacity)
    left_at = challenge.entered_at if challenge else None
    (challenged,) = (
        participant
        for participant in matter.participants
        if participant.capacity is capacity and participant.until == left_at
    )
    await lift_recusal(tx, Subject.parse(challenged.holder), matter.file_id)

    officer = await find_officer_copy(tx, Subject.parse(challenged.holder))
    has_left = officer and officer.roles is not None and not may_handle(case_id, officer)
    is_accuser = Subject.parse(challenged.holder) in await accusers_in_joined_cases(tx, matter)
    is_barred = is_accuser and capacity is not Capacity.INVESTIGATOR
    if has_left or is_barred or matter.holders_of(capacity):
        return matter
    return await rejoin(tx, matter, challenged)

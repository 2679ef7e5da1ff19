"""Marks a recorded letter in a violation case or a self-assessment as entered in error."""

from dataclasses import replace

from services.cases.docket.domain.acts import ActionInput
from services.cases.docket.domain.error_marks import answers_in, mark_for
from services.cases.docket.domain.lifecycle import Action, AssessmentStatus, Capacity, EntryAccess
from services.cases.docket.domain.matter import Matter
from services.cases.docket.errors import WrongCapacity
from services.cases.docket.store.matters import lock_matter, save_deadline
from services.cases.docket.usecases.alerts import report_error_mark
from services.cases.docket.usecases.docket import EntryContent, capacities_of, record_action
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor

_ORGAN = frozenset({Capacity.ORGAN})


async def mark_letter(
    tx: Transaction, case_id: str, actor: Actor, number: int, reason: str
) -> Matter:
    """Mark the letter in entry ``number`` as entered in error, in any case status, and tell the other case officers.

    The mark is a ``reminder``, which changes no status or deadline. The reason may name another member, so it follows
    in an internal note, which the respondent cannot read.
    """
    case = await _lock_for_officer(tx, case_id, actor)
    mark = EntryContent(payload=mark_for(case, number))

    case = await _add_reminder(tx, case, actor, mark, Capacity.RESPONDENT)
    case = await record_action(tx, case, Action.NOTE, actor, EntryContent(reason))

    await report_error_mark(tx, case_id, actor)
    return case


async def mark_answer(
    tx: Transaction, assessment_id: str, actor: Actor, number: int, reason: str
) -> Matter:
    """Mark the letter in entry ``number`` of a self-assessment as entered in error, in any status.

    An acceptance lapses, because it relied on the letter. So does a request for more information if no answer is left.
    """
    assessment = await _lock_for_officer(tx, assessment_id, actor)
    mark = EntryContent(payload=mark_for(assessment, number))

    has_other_answer = bool(answers_in(assessment) - {number})
    if not (has_other_answer and assessment.status is AssessmentStatus.RETURNED):
        assessment = replace(assessment, status=AssessmentStatus.ANSWERED)
        assessment = await _end_deadlines(tx, assessment)

    assessment = await _add_reminder(tx, assessment, actor, mark, Capacity.INSPECTED)
    # A self-assessment has no ``note`` action, so the reason is a ``reminder`` that only the organ reads.
    return await _add_reminder(tx, assessment, actor, EntryContent(reason))


async def _lock_for_officer(tx: Transaction, matter_id: str, actor: Actor) -> Matter:
    """Lock a matter for any case officer, even one who is not assigned to it. Raises ``WrongCapacity``."""
    matter = await lock_matter(tx, matter_id, actor)
    if Capacity.ORGAN not in capacities_of(matter, actor):
        raise WrongCapacity
    return matter


async def _add_reminder(
    tx: Transaction,
    matter: Matter,
    actor: Actor,
    content: EntryContent[ActionInput],
    *other_readers: Capacity,
) -> Matter:
    access = EntryAccess(by=_ORGAN, visible_to=_ORGAN.union(other_readers))
    return await record_action(tx, matter, Action.REMINDER, actor, content, instead=access)


async def _end_deadlines(tx: Transaction, matter: Matter) -> Matter:
    ended = {
        rule: replace(deadline, met_at=tx.now)
        for rule, deadline in matter.deadlines.items()
        if deadline.is_running
    }
    for deadline in ended.values():
        await save_deadline(tx, matter.id, deadline)
    return replace(matter, deadlines={**matter.deadlines, **ended})

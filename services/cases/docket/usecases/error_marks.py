"""Marks a recorded letter in a violation case as entered in error."""

from services.cases.docket.domain.error_marks import mark_for
from services.cases.docket.domain.lifecycle import Action, Capacity, EntryAccess
from services.cases.docket.domain.matter import Matter
from services.cases.docket.errors import WrongCapacity
from services.cases.docket.store.matters import lock_matter
from services.cases.docket.usecases.alerts import report_error_mark
from services.cases.docket.usecases.docket import EntryContent, capacities_of, record_action
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor

_MARK_ACCESS = EntryAccess(
    by=frozenset({Capacity.ORGAN}),
    visible_to=frozenset({Capacity.ORGAN, Capacity.RESPONDENT}),
)


async def mark_letter(
    tx: Transaction, case_id: str, actor: Actor, number: int, reason: str
) -> Matter:
    """Mark the letter in entry ``number`` as entered in error, in any case status, and tell the other case officers.

    The mark is a ``reminder``, which changes no status or deadline. The reason may name another member, so it follows
    in an internal note, which earlier releases also hide from the respondent.
    """
    matter = await lock_matter(tx, case_id, actor)
    # Any case officer may do this, even one who is not assigned to the case.
    if Capacity.ORGAN not in capacities_of(matter, actor):
        raise WrongCapacity
    mark = EntryContent(payload=mark_for(matter, number))

    matter = await record_action(tx, matter, Action.REMINDER, actor, mark, instead=_MARK_ACCESS)
    matter = await record_action(tx, matter, Action.NOTE, actor, EntryContent(reason))

    await report_error_mark(tx, case_id, actor)
    return matter

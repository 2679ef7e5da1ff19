"""The use case that records a respondent's letter as its statement or its appeal."""

from dataclasses import replace
from datetime import date

from services.cases.docket.domain.acts import (
    ActionInput,
    Statement,
)
from services.cases.docket.domain.letters import MemberLetter, came_in_time
from services.cases.docket.domain.lifecycle import (
    Action,
    Capacity,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.rules import (
    RequestedAction,
    check,
)
from services.cases.docket.errors import (
    WrongCapacity,
)
from services.cases.docket.store.matters import (
    lock_matter,
)
from services.cases.docket.usecases.alerts import report_delay
from services.cases.docket.usecases.appeals import with_stay
from services.cases.docket.usecases.docket import (
    EntryContent,
    capacities_of,
    record_action,
    rulebook_of,
)
from services.cases.violations.usecases.reconsideration import unassign_earlier_reviewer
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor
from shared.kernel.time_limits import start_of


async def record_letter(
    tx: Transaction,
    case_id: str,
    action: Action,
    actor: Actor,
    content: EntryContent[ActionInput],
    received_on: date,
    *,
    is_verbatim: bool,
) -> Matter:
    """Record the respondent's letter as its statement or its request for reconsideration.

    Only a case officer (``ORGAN``) may do this. The respondent's own rules apply, with its deadlines as of the day of
    receipt. ``is_verbatim`` confirms that the text is the respondent's own, so it is not checked for secret names.
    """
    matter = await lock_matter(tx, case_id, actor)
    if Capacity.ORGAN not in capacities_of(matter, actor):
        raise WrongCapacity

    (unit, *_) = matter.holders_of(Capacity.RESPONDENT)
    payload = Statement(received_on=received_on)
    # A day in the future gets its own error below.
    arrived_at = start_of(min(received_on, tx.today), tx.zone)
    requested = RequestedAction(
        action=action,
        payload=payload,
        now=arrived_at,
        today=tx.today,
        subject=actor.subject,
        member_id=unit,
    )
    new_status = check(matter, requested, frozenset({Capacity.RESPONDENT}))

    rulebook = await rulebook_of(tx, matter)
    is_in_time = came_in_time(
        matter, action, received_on=received_on, rulebook=rulebook, today=tx.today, zone=tx.zone
    )
    letter = MemberLetter(
        unit, Capacity.RESPONDENT, received_on, is_in_time, is_verbatim=is_verbatim
    )
    if action is Action.RECONSIDERATION_REQUEST:
        payload = await with_stay(tx, matter, payload)
    content = replace(content, payload=payload, letter=letter)
    matter = await record_action(tx, replace(matter, status=new_status), action, actor, content)

    if action is Action.RECONSIDERATION_REQUEST:
        matter = await unassign_earlier_reviewer(tx, matter)
        # Tell the other case officers, because this delays the case without their approval.
        await report_delay(tx, case_id, actor, "appeal_recorded")
    return matter

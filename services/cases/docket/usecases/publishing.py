"""Publishes the events for a new docket entry, which seal it and notify its readers."""

from collections.abc import Sequence
from datetime import date
from typing import Any, cast, get_args

from services.cases.docket.domain.acts import ActionInput, Due, ErrorMark
from services.cases.docket.domain.deadlines import last_day_for_units
from services.cases.docket.domain.lifecycle import (
    ORGAN_DEADLINES,
    SUSPENSION_KEY,
    Action,
    Capacity,
)
from services.cases.docket.domain.matter import Deadline, DocketEntry, Matter
from services.cases.docket.domain.notice_details import deadline_name_of, notice_outcome_of
from services.cases.docket.domain.procedures import INSPECTION
from services.cases.docket.domain.reporters import address_for_receipt, addresses_to_notify
from services.cases.docket.domain.settlement import concludes_dispute
from services.cases.docket.domain.submissions import is_submission
from services.cases.docket.usecases.submissions import alert_to_submission
from shared.contracts.cases import (
    DocketSealed,
    FurtherStep,
    FurtherStepNamed,
    LetterSetAside,
    MatterExplained,
    MatterStepNamed,
    MatterUpdated,
    Recipient,
    ReporterAddressed,
    Step,
    UpdatedKind,
)
from shared.db.transaction import Transaction


async def publish_entry(
    tx: Transaction,
    matter: Matter,
    *,
    author: Capacity | None,
    readers: frozenset[Capacity],
    changed_deadlines: list[Deadline],
    is_letter: bool,
    is_about_commitment: bool,
) -> None:
    """Publish the hash of the latest docket entry, and notify the units and private reporters among its ``readers``.

    A unit is not notified of its own entry, unless that is a letter which an officer recorded for it. ``author`` is
    the capacity in which the entry was made. If it came from outside, whoever handles the matter is alerted.
    """
    entry = matter.entries[-1]
    await tx.publish(DocketSealed(matter_id=matter.id, entry=entry.number, head=matter.head))
    if matter.procedure is INSPECTION:
        return  # inspections notify their audience separately

    if is_submission(matter, author):
        await alert_to_submission(tx, matter)

    for address in addresses_to_notify(matter, readers, entry.subject):
        await tx.publish(ReporterAddressed(matter_id=matter.id, email=address))
    if own_address := address_for_receipt(matter):
        await tx.publish(
            ReporterAddressed(matter_id=matter.id, email=own_address, occasion="receipt")
        )

    recipients = matter.recipients_of(readers, author=None if is_letter else entry.member_id)
    if not recipients:
        return

    is_reminder = entry.action is Action.REMINDER and isinstance(entry.payload, Due)
    await notify_units(
        tx,
        matter,
        recipients=recipients,
        step=_step_name(
            entry, tx.today, is_letter=is_letter, is_about_commitment=is_about_commitment
        ),
        payload=entry.payload,
        # No deadline remains once the whole dispute is settled.
        changed=[] if concludes_dispute(matter) else changed_deadlines,
        reminder=entry.payload if is_reminder else None,
    )


def _step_name(
    entry: DocketEntry[Any], today: date, *, is_letter: bool, is_about_commitment: bool
) -> str:
    """Return what the notice to units calls the entry."""
    if entry.action is Action.MISSED and entry.payload.deadline in ORGAN_DEADLINES:
        return "association-late"  # with "missed", a unit would think that it is late itself
    if entry.action is Action.EXTENSION and entry.payload.deadline == SUSPENSION_KEY:
        return "suspension" if entry.payload.until > today else "resumption"
    if entry.action is Action.RESTART:
        return "extension"
    if is_about_commitment:
        return "commitment"
    if is_letter:
        return "letter"
    return entry.action.value


async def notify_units(
    tx: Transaction,
    matter: Matter,
    recipients: Sequence[str],
    step: str,
    payload: ActionInput,
    changed: list[Deadline],
    reminder: Due | None,
) -> None:
    """Notify units of a new docket entry.

    Events with the step's name, and with its outcome or deadline, are published first. The notice gives the due date
    of ``reminder`` if there is one, and otherwise the units' latest due date among the ``changed`` deadlines.
    """
    # An ``ErrorMark`` says that an officer recorded a unit's letter by mistake.
    if isinstance(payload, ErrorMark):
        await tx.publish(LetterSetAside(matter_id=matter.id))
    elif step in get_args(Step):
        await tx.publish(MatterStepNamed(matter_id=matter.id, step=cast("Step", step)))
    elif step in get_args(FurtherStep):
        await tx.publish(FurtherStepNamed(matter_id=matter.id, step=cast("FurtherStep", step)))

    outcome = notice_outcome_of(payload)
    term = deadline_name_of(changed, reminder)
    # These are sanctions. A unit that inherited the case in a merger would think that they are against itself.
    if outcome in ("circular", "cancellation") and matter.accused not in recipients:
        outcome = None
    if outcome or term:
        await tx.publish(MatterExplained(matter_id=matter.id, outcome=outcome, term=term))

    last_day = reminder.due_on if reminder else last_day_for_units(changed)
    await tx.publish(
        MatterUpdated(
            matter_id=matter.id,
            kind=cast("UpdatedKind", matter.procedure.path),
            recipients=[Recipient(member_id=unit) for unit in recipients],
            due_on=last_day,
            entered_at=tx.now,
        )
    )

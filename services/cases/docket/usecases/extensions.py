"""Deadline extensions in disputes and violation cases (Art. 21 to 23)."""

from dataclasses import replace

from services.cases.docket.domain.acts import Extension, ExtensionRequest
from services.cases.docket.domain.deadlines import latest_due_date, max_extension_key
from services.cases.docket.domain.lifecycle import SUSPENSION_KEY, Action
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.suspension import (
    check_suspension_limit,
    delays_decided_or_colleagues_case,
    resumption_date,
)
from services.cases.docket.errors import TooMuchTime
from services.cases.docket.store.matters import lock_matter
from services.cases.docket.usecases.alerts import report_delay
from services.cases.docket.usecases.docket import EntryContent, act, open_if_respondent, rulebook_of
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor


async def ask_for_more_time(
    tx: Transaction, case_id: str, actor: Actor, content: EntryContent[ExtensionRequest]
) -> Matter:
    """Record the respondent's extension request, which provisionally moves the deadline to the requested date.

    The entry stores the number of days that were left, in case the association refuses the request. Raises
    ``TooMuchTime``.
    """
    matter = await open_if_respondent(tx, await lock_matter(tx, case_id, actor), actor)
    deadline = matter.deadlines.get(content.payload.deadline)
    days_left = (deadline.due_on - resumption_date(matter, tx.today)).days if deadline else 0
    content = replace(content, payload=replace(content.payload, days_left=days_left))

    updated = await act(tx, matter, Action.EXTENSION_REQUEST, actor, content)
    await _check_extension_limit(tx, matter, content.payload)
    return updated


async def extend(
    tx: Transaction, matter_id: str, actor: Actor, content: EntryContent[Extension]
) -> Matter:
    """Extend a deadline, propose an extension to the other parties of a dispute, or suspend a case.

    Raises ``TooMuchTime`` or ``WaitsTooLong`` if the date exceeds the limit.
    """
    matter = await lock_matter(tx, matter_id, actor)
    extended = await act(tx, matter, Action.EXTENSION, actor, content)

    if content.payload.deadline == SUSPENSION_KEY:
        check_suspension_limit(matter, content.payload.until, actor.subject, tx.today, tx.zone)
        if delays_decided_or_colleagues_case(
            matter, content.payload.until, actor.subject, tx.today
        ):
            await report_delay(tx, matter_id, actor, "suspended")
    else:
        await _check_extension_limit(tx, matter, content.payload)

    return extended


async def _check_extension_limit(
    tx: Transaction, matter: Matter, extension: Extension | ExtensionRequest
) -> None:
    """Raise ``TooMuchTime`` if the new due date exceeds the total extension that the rulebook allows."""
    rulebook = await rulebook_of(tx, matter)
    latest_on = latest_due_date(matter, extension.deadline, rulebook, tx.zone)
    if extension.until > latest_on:
        raise TooMuchTime(
            latest_on=latest_on.isoformat(), rule=max_extension_key(extension.deadline)
        )

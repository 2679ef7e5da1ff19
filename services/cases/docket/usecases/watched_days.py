"""Use cases for watched days (dated commitments in a docket): closing them, sending reminders and quoting them."""

import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date

from services.cases.docket.domain.acts import NOTHING, ActionInput, Due
from services.cases.docket.domain.commitments import CommitmentHistory, quoted_term
from services.cases.docket.domain.lifecycle import Action, Capacity, EntryAccess
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.domain.watched_days import (
    closing_capacities,
    reporting_capacities,
    settlements_known_to,
    stays_bound,
)
from services.cases.docket.errors import DayUnknown, PostponementNotPossible, WrongCapacity
from services.cases.docket.store.matters import get_matter, lock_matter, text_of
from services.cases.docket.store.roster import members_among
from services.cases.docket.store.watched_days import (
    WatchedDay,
    matters_watching,
    save_watched_days,
    watch_lines,
    watched_days_of,
)
from services.cases.docket.usecases.docket import (
    EntryContent,
    capacities_of,
    open_if_respondent,
    record_action,
    rulebook_of,
)
from services.cases.docket.usecases.publishing import notify_units
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor
from shared.kernel.dated_lines import MAX_WATCHED_LINES, DatedLine, parse_dated_lines
from shared.kernel.errors import NotFound
from shared.kernel.time_limits import civil_day

_DISPUTE_ID = re.compile(rf"{DISPUTE.prefix}_[0-9a-f]{{32}}")
_MAX_QUOTED_DISPUTES = 10


async def watch_settlement_terms(tx: Transaction, matter: Matter, offer: int) -> None:
    """Start tracking the dated terms of the settlement in the latest docket entry.

    ``offer`` is the entry number of the accepted offer. A term whose date has passed since the offer is overdue
    immediately.
    """
    offer_entry = matter.entries[offer - 1]
    offered_on = civil_day(offer_entry.entered_at, tx.zone)
    dated_lines = parse_dated_lines(await text_of(tx, matter.id, offer), offered_on)
    listed_terms = [
        DatedLine(commitment.due_on, commitment.text)
        for commitment in offer_entry.payload.commitments
    ]

    lines = [*dated_lines, *listed_terms][:MAX_WATCHED_LINES]
    await watch_lines(tx, matter.id, matter.version, lines, await rulebook_of(tx, matter))


async def review_day(
    tx: Transaction,
    matter_id: str,
    actor: Actor,
    content: EntryContent[ActionInput],
    line: str,
    *,
    is_done: bool,
    postpone_to: date | None = None,
) -> Matter:
    """Record whether a watched line (a dated commitment) is done, in an entry visible to the line's readers.

    The entry uses the ``reminder`` action, which changes no status or deadline. ``postpone_to`` proposes or agrees
    to a new day. Raises ``WrongCapacity``, ``DayUnknown`` or ``PostponementNotPossible``.
    """
    matter = await lock_matter(tx, matter_id, actor)
    capacities = reporting_capacities(matter.procedure, capacities_of(matter, actor))
    if not capacities:
        raise WrongCapacity
    # A respondent may only report progress, which leaves the commitment as it is.
    may_close = bool(closing_capacities(matter.procedure, capacities))

    days = await watched_days_of(tx, matter_id)
    day = next((day for day in days if day.id == line), None)
    if day is None or not (may_close or capacities.intersection(day.visible_to)):
        raise DayUnknown

    details = {"watched_day": line, "words": day.words, "is_done": is_done}
    if postpone_to:
        if is_done or matter.procedure is not DISPUTE:
            raise PostponementNotPossible
        details["postpone_to"] = postpone_to.isoformat()
        if agreed_day := await _day_agreed_with(tx, matter, actor, day, postpone_to):
            details["postponed_from"] = day.due_on.isoformat()
            day = replace(day, due_on=agreed_day)

    if may_close:
        await save_watched_days(tx, replace(day, closed_at=tx.now if is_done else None))

    matter = await open_if_respondent(tx, matter, actor)
    readers = day.visible_to - {Capacity.AUTHORITY}
    content = replace(content, more=details)
    return await record_action(
        tx,
        matter,
        action=Action.REMINDER,
        actor=actor,
        content=content,
        instead=EntryAccess(by=capacities, visible_to=readers),
    )


async def _day_agreed_with(
    tx: Transaction, dispute: Matter, actor: Actor, day: WatchedDay, proposed: date
) -> date | None:
    """Return the working day to which the caller's proposal moves a commitment, or None if a party has yet to agree."""
    history = CommitmentHistory.of(dispute, day.id)
    if not history.can_postpone(actor.member_id):
        raise WrongCapacity

    due_on = (await rulebook_of(tx, dispute)).working_day(proposed)
    if proposed < tx.today or due_on == day.due_on:
        raise PostponementNotPossible
    return due_on if history.is_agreed_with(actor.member_id, proposed) else None


async def remind_of_days(tx: Transaction, matter_id: str) -> bool:
    """Send units the due reminders for a matter's watched lines. Return True if any were due."""
    matter = await lock_matter(tx, matter_id)
    days = await watched_days_of(tx, matter_id)
    due = [day for day in days if day.remind_at and day.remind_at <= tx.now]

    await save_watched_days(tx, *due)  # schedules their next reminders
    await _notify(tx, matter, due)
    return bool(due)


async def move_days(tx: Transaction, moves: Mapping[date, date]) -> None:
    """Reschedule watched lines whose due dates have become non-working days. ``moves`` maps old dates to new ones.

    Closed lines are moved too, because they can be reopened.
    """
    for matter_id in await matters_watching(tx, list(moves)):
        matter = await lock_matter(tx, matter_id)
        days = await watched_days_of(tx, matter_id)
        moved = [replace(day, due_on=moves[day.due_on]) for day in days if day.due_on in moves]
        await save_watched_days(tx, *moved)
        await _notify(tx, matter, [day for day in moved if not day.closed_at])


async def _notify(tx: Transaction, matter: Matter, days: Collection[WatchedDay]) -> None:
    """Remind units of the dated commitments in ``days``, with one notification per due date.

    A member that settled its part and left the dispute is still notified, because it remains bound by its terms.
    """
    left_at = {
        participant.holder: participant.until
        for participant in matter.participants
        if participant.capacity is Capacity.PARTY and participant.until
    }
    former_parties = await members_among(tx, list(left_at)) if left_at else ()

    units_by_date: dict[date, set[str]] = {}
    for day in days:
        units = units_by_date.setdefault(day.due_on, set())
        units.update(matter.recipients_of(day.visible_to, author=None))
        for unit in former_parties:
            entered_at = matter.entries[day.number - 1].entered_at
            # ``stays_bound`` excludes a unit that only inherited the commitment in a merger that was reversed.
            if stays_bound(matter, unit, day.number) and entered_at <= left_at[unit]:
                units.add(unit)

    for due_on, units in units_by_date.items():
        if units:
            await notify_units(
                tx,
                matter,
                recipients=sorted(units),
                step="commitment",
                payload=NOTHING,
                changed=[],
                reminder=Due(due_on=due_on),
            )


async def with_earlier_settlements[S: ActionInput](
    tx: Transaction, content: EntryContent[S], earlier: Matter, units: Collection[str]
) -> EntryContent[S]:
    """Return a new dispute's claim with the settlements and broken terms of an earlier dispute added, for the mediator.

    Only settlements that all of ``units`` can read are included.
    """
    settlements = settlements_known_to(earlier, units)
    quotes = {
        "settlements": [
            await text_of(tx, earlier.id, entry.payload.offer) for entry in settlements
        ],
        "broken_terms": await _broken_terms(tx, earlier, units),
    }
    return replace(content, more={name: texts for name, texts in quotes.items() if texts})


async def with_broken_terms[S: ActionInput](
    tx: Transaction, content: EntryContent[S], actor: Actor, respondent: str
) -> EntryContent[S]:
    """Return a violation report's content with the overdue settlement terms of the disputes whose ids it mentions.

    The association learns nothing else about those disputes.
    """
    if actor.member_id is None:
        return content

    mentions = _DISPUTE_ID.findall(str(content.as_request_body()))
    dispute_ids = list(dict.fromkeys(mentions))[:_MAX_QUOTED_DISPUTES]

    broken = list[str]()
    for dispute_id in dispute_ids:
        with suppress(NotFound):  # an id that the caller cannot see is treated as plain text
            dispute = await get_matter(tx, dispute_id, actor)
            broken += await _broken_terms(tx, dispute, (actor.member_id, respondent))

    return replace(content, more={"broken_terms": broken}) if broken else content


async def _broken_terms(tx: Transaction, dispute: Matter, units: Collection[str]) -> list[str]:
    """Return the agreed settlement terms of a dispute that are overdue, and not done or reported as unmet by a party.

    A date that only one side has named does not count as evidence.
    """
    agreed = {entry.number for entry in settlements_known_to(dispute, units)}
    days = await watched_days_of(tx, dispute.id)
    overdue = [day for day in days if day.number in agreed and day.due_on < tx.today]

    terms = []
    for day in overdue:
        history = CommitmentHistory.of(dispute, day.id)
        if not day.closed_at or history.unmet_for:
            terms.append(quoted_term(day.words, history.original_day, day.due_on))
    return terms

"""Use cases for watched days (dated commitments in a docket): closing them, sending reminders and quoting them."""

import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date
from typing import TypeVar

from services.cases.docket.domain.acts import NOTHING, ActionInput, Due
from services.cases.docket.domain.lifecycle import Action, Capacity, EntryAccess
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.domain.watched_days import (
    closing_capacities,
    reporting_capacities,
    settlements_known_to,
    stays_bound,
)
from services.cases.docket.errors import DayUnknown, WrongCapacity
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
    Content,
    capacities_of,
    notify_units,
    record_action,
    rulebook_of,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor
from shared.kernel.dated_lines import MAX_WATCHED_LINES, Line, parse_dated_lines
from shared.kernel.errors import NotFound
from shared.kernel.time_limits import civil_day

S = TypeVar("S", bound=ActionInput)
_DISPUTE_ID = re.compile(rf"{DISPUTE.prefix}_[0-9a-f]{{32}}")


async def watch_settlement_terms(tx: Transaction, matter: Matter, offer: int) -> None:
    """Start tracking the dated terms of the settlement in the latest docket entry.

    ``offer`` is the entry number of the accepted offer. A term whose date has passed since the offer is overdue
    immediately.
    """
    offered_on = civil_day(matter.entries[offer - 1].entered_at, tx.zone)
    lines = parse_dated_lines(await text_of(tx, matter.id, offer), offered_on)
    chosen = matter.entries[offer - 1].payload.commitments
    lines = [*lines, *(Line(one.due_on, one.text) for one in chosen)][:MAX_WATCHED_LINES]
    await watch_lines(tx, matter.id, matter.version, lines, await rulebook_of(tx, matter))


async def review_day(
    tx: Transaction,
    matter_id: str,
    actor: Actor,
    content: Content[ActionInput],
    line: str,
    *,
    is_done: bool,
) -> Matter:
    """Record whether a watched line (a dated commitment) is done, in an entry visible to the line's readers.

    The entry uses the ``reminder`` action, which changes no status or deadline and which all releases support in
    disputes and cases. Raises ``WrongCapacity`` or ``DayUnknown``.
    """
    matter = await lock_matter(tx, matter_id, actor)
    own = reporting_capacities(matter.procedure, capacities_of(matter, actor))
    if not own:
        raise WrongCapacity
    closes = closing_capacities(matter.procedure, own)
    days = (
        day for day in await watched_days_of(tx, matter_id) if f"{day.number}.{day.line}" == line
    )
    day = next(days, None)
    if day is None or not (closes or own.intersection(day.visible_to)):
        raise DayUnknown
    if closes:
        await save_watched_days(tx, replace(day, closed_at=tx.now if is_done else None))
    readers = day.visible_to - {Capacity.AUTHORITY}
    content = replace(content, more={"watched_day": line, "words": day.words, "is_done": is_done})
    return await record_action(
        tx,
        matter,
        action=Action.REMINDER,
        actor=actor,
        content=content,
        instead=EntryAccess(by=own, visible_to=readers),
    )


async def remind_of_days(tx: Transaction, matter_id: str) -> bool:
    """Send units the due reminders for a matter's watched lines. Return True if any were due."""
    matter = await lock_matter(tx, matter_id)
    due = [d for d in await watched_days_of(tx, matter_id) if d.remind_at and d.remind_at <= tx.now]
    await save_watched_days(tx, *due)
    await _notify(tx, matter, due)
    return bool(due)


async def move_days(tx: Transaction, moves: Mapping[date, date]) -> None:
    """Reschedule watched lines whose due dates have become non-working days. ``moves`` maps old dates to new ones.

    Closed lines are moved too, because they can be reopened.
    """
    for id in await matters_watching(tx, list(moves)):
        matter = await lock_matter(tx, id)
        days = await watched_days_of(tx, id)
        moved = [replace(day, due_on=moves[day.due_on]) for day in days if day.due_on in moves]
        await save_watched_days(tx, *moved)
        await _notify(tx, matter, [day for day in moved if not day.closed_at])


async def _notify(tx: Transaction, matter: Matter, days: Collection[WatchedDay]) -> None:
    """Notify units of the given watched lines, with one notification per due date.

    A member that settled its part and left the dispute is still notified, because it remains bound by its terms.
    """
    left = {
        p.holder: p.until for p in matter.participants if p.capacity is Capacity.PARTY and p.until
    }
    members = await members_among(tx, list(left)) if left else ()
    units_by_date: dict[date, set[str]] = {}
    for day in days:
        units = units_by_date.setdefault(day.due_on, set())
        units.update(matter.recipients_of(day.visible_to, None))
        bound = [unit for unit in members if stays_bound(matter, unit, day.number)]
        units.update(u for u in bound if matter.entries[day.number - 1].entered_at <= left[u])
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


async def with_earlier_settlements(
    tx: Transaction, content: Content[S], earlier: Matter, units: Collection[str]
) -> Content[S]:
    """Return a new dispute's claim with the settlements and broken terms of an earlier dispute added, for the mediator.

    Only settlements that all of ``units`` can read are included.
    """
    settled = settlements_known_to(earlier, units)
    more = {
        "settlements": [await text_of(tx, earlier.id, entry.payload.offer) for entry in settled],
        "broken_terms": await _broken_terms(tx, earlier, units),
    }
    return replace(content, more={name: texts for name, texts in more.items() if texts})


async def with_broken_terms(
    tx: Transaction, content: Content[S], actor: Actor, respondent: str
) -> Content[S]:
    """Return a report's content with the broken settlement terms of the disputes whose ids it mentions.

    The association learns nothing else about those disputes.
    """
    broken = list[str]()
    if actor.member_id is not None:
        for id in list(dict.fromkeys(_DISPUTE_ID.findall(str(content.as_sent()))))[:10]:
            with suppress(NotFound):  # an id that the caller cannot see is treated as plain text
                dispute = await get_matter(tx, id, actor)
                broken += await _broken_terms(tx, dispute, (actor.member_id, respondent))
    return replace(content, more={"broken_terms": broken}) if broken else content


async def _broken_terms(tx: Transaction, dispute: Matter, units: Collection[str]) -> list[str]:
    """Return the agreed settlement terms of a dispute that are overdue and not done.

    A date that only one side has named does not count as evidence.
    """
    agreed = {entry.number for entry in settlements_known_to(dispute, units)}
    return [
        day.words
        for day in await watched_days_of(tx, dispute.id)
        if day.number in agreed and not day.closed_at and day.due_on < tx.today
    ]

"""What falls due in circulars: their issue, and the acknowledgements of members."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date, datetime
from typing import Any
from zoneinfo import ZoneInfo

from sqlalchemy import bindparam, select

from services.notifications.domain.circular import (
    ACKNOWLEDGEMENT_TERM,
    Circular,
    next_reminder,
)
from services.notifications.domain.lifecycle import CircularStatus
from services.notifications.domain.notice import Deadline, Wording
from services.notifications.store.queries import IS_UNANSWERED, inbox
from services.notifications.store.tables import circulars, notices
from shared.db.rows import from_row
from shared.db.rulebooks import rulebook_in_force
from shared.db.work import Reading
from shared.kernel.actor import Actor, Role
from shared.kernel.agenda import WAITING, Due, Span
from shared.kernel.rulebook import Rulebook
from shared.kernel.terms import civil_day, end_of, morning_of, start_of

_SCHEDULED = select(circulars).where(
    circulars.c.status == CircularStatus.SCHEDULED, circulars.c.issue_at <= bindparam("until")
)
_REMIND_ON = (
    select(circulars.c.remind_on)
    .where(circulars.c.id == notices.c.about_id)
    .scalar_subquery()
    .label("remind_on")
)
_UNACKNOWLEDGED = inbox(frozenset({"owed"})).add_columns(
    _REMIND_ON, IS_UNANSWERED.label("is_unanswered")
)


async def coming(reading: Reading, actor: Actor, span: Span) -> list[Due]:
    """The circulars that will be issued by themselves, for the secretary, or those that a unit must acknowledge or reply to."""
    rulebook = await rulebook_in_force(reading)
    if actor.has(Role.SECRETARY):
        rows = await reading.rows(_SCHEDULED, until=span.until)
        return [
            due
            for row in rows
            for due in _ahead(from_row(Circular, row), row.issue_at, rulebook, reading.zone)
        ]
    if actor.member_id is None:
        return []
    rows = await reading.rows(_UNACKNOWLEDGED, member_id=actor.member_id)
    today = start_of(await reading.read_today(), reading.zone)
    found = (
        _acknowledgement(
            f"inbox/{row.id}", row.title, _deadline(row), row.remind_on, rulebook, reading.zone
        )
        for row in rows
    )
    marked = (due if today < due.ends_at else replace(due, then=WAITING) for due in found)
    return [due for due in marked if span.overdue or due.then != WAITING]


def _deadline(row: Any) -> Deadline:
    """The last day of a notice, by the name of what the unit owes."""
    deadline: Deadline = row.acknowledge_by
    if not row.is_unanswered:
        return deadline
    return replace(deadline, basis=replace(deadline.basis, rule="circular.reply"))


def _ahead(
    circular: Circular, issue_at: datetime, rulebook: Rulebook, zone: ZoneInfo
) -> Iterator[Due]:
    """The issue of a scheduled circular, and what then falls due for its addressees."""
    path, title = f"circulars/{circular.id}", circular.content.title
    yield Due(
        path=path,
        title_zh=title.zh,
        title_en=title.en,
        basis=replace(rulebook.basis(ACKNOWLEDGEMENT_TERM), rule="circular.issue"),
        ends_at=issue_at,
        binds=("secretary",),
        is_mine=True,
        then="issue",
        waits_for="time",
    )
    issued_on = civil_day(issue_at, zone)
    if deadline := circular.deadline_from(rulebook, issued_on):
        remind_on = next_reminder(deadline.on, issued_on, rulebook)
        due = _acknowledgement(path, title, deadline, remind_on, rulebook, zone)
        yield replace(due, is_mine=False)


def _acknowledgement(
    path: str,
    title: Wording,
    deadline: Deadline,
    remind_on: date | None,
    rulebook: Rulebook,
    zone: ZoneInfo,
) -> Due:
    """What a unit must acknowledge. ``remind_on``: the day of the next reminder. The last one comes when the term is over."""
    reminders = list[datetime]()
    while remind_on is not None:
        reminders.append(morning_of(remind_on, zone))
        remind_on = next_reminder(deadline.on, remind_on, rulebook)
    return Due(
        path=path,
        title_zh=title.zh,
        title_en=title.en,
        basis=deadline.basis,
        ends_at=end_of(deadline.on, zone),
        binds=("member",),
        is_mine=True,
        then="late",
        reminders=tuple(reminders),
    )

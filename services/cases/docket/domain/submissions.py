"""Defines submissions: the later entries in a matter that come from outside the association."""

from dataclasses import dataclass
from datetime import date, datetime
from zoneinfo import ZoneInfo

from services.cases.docket.domain.lifecycle import (
    Action,
    Capacity,
    CaseStatus,
    DisputeStatus,
    ReportStatus,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import (
    DISPUTE,
    FINISHED_CASE_STATUSES,
    REPORT,
    VIOLATION_CASE,
)
from shared.kernel.time_limits import civil_day
from shared.kernel.versions import ReadPosition

SENDERS = frozenset({Capacity.PARTY, Capacity.REPORTER, Capacity.INFORMANT, Capacity.RESPONDENT})
"""The capacities in which members and citizens write in a dispute, a report or a case."""

HANDLED_STATUSES = frozenset(
    {
        *(status for status in CaseStatus if status not in FINISHED_CASE_STATUSES),
        ReportStatus.RECEIVED,
        ReportStatus.CONTESTED,
        DisputeStatus.MEDIATION,
    }
)
"""The statuses in which staff handle a file. A report that belongs to a case is part of the case's file."""


def is_submission(matter: Matter, capacity: Capacity | None) -> bool:
    """Check whether the latest entry, which was made in ``capacity``, is a submission.

    A first entry and a self-assessment are not, because they have a task of their own.
    """
    entry = matter.entries[-1]
    if entry.number == 1 or matter.procedure not in (DISPUTE, REPORT, VIOLATION_CASE):
        return False

    # An officer responds only for a complainant who has written by post.
    is_by_post = capacity is Capacity.ORGAN and entry.action is Action.RESPONSE
    return capacity in SENDERS or is_by_post


def not_to_be_alerted(matter: Matter) -> set[str]:
    """Return the person who made the latest entry, such as an officer who recorded a letter, and any whom it removes."""
    entry = matter.entries[-1]
    people = {str(entry.subject)}

    if entry.action is Action.CHALLENGE:
        capacity = Capacity.MEDIATOR if matter.procedure is DISPUTE else entry.payload.capacity
        people.update(matter.holders_of(capacity))
    return people


def first_entry_of_sender_on(matter: Matter, day: date, zone: ZoneInfo) -> int:
    """Return the number of the first entry that the sender of the latest entry made on ``day``.

    All representatives of a member are one sender.
    """
    latest = matter.entries[-1]
    sender = latest.member_id or latest.subject
    return min(
        entry.number
        for entry in matter.entries
        if (entry.member_id or entry.subject) == sender and civil_day(entry.entered_at, zone) == day
    )


@dataclass(frozen=True, slots=True)
class SeenByAuthor:
    """How much of a file the author of an entry could see. The entry answers only the submissions in that part.

    ``read_up_to`` is an entry number in the same docket, and ``file_read_at`` a time in the file's other dockets. None
    stands for everything before the entry.
    """

    read_up_to: int | None = None
    file_read_at: datetime | None = None


def seen_by_author(
    matter: Matter, action: Action, has_read: ReadPosition | None, *, is_from_outside: bool
) -> SeenByAuthor:
    """Return what the author of a matter's next entry could see."""
    # A mediator cannot read a dispute before taking it.
    if matter.procedure is DISPUTE and action is Action.ASSIGNMENT:
        beginnings = (entry.number for entry in matter.entries if entry.action is Action.MEDIATION)
        return SeenByAuthor(read_up_to=max(beginnings, default=0))

    read_up_to = None
    if has_read and has_read.resource_id == matter.id:
        read_up_to = min(has_read.version, matter.version)

    if is_from_outside:  # an external person cannot read the reports
        return SeenByAuthor(read_up_to, matter.created_at)
    return SeenByAuthor(read_up_to, has_read.related_at if has_read else None)

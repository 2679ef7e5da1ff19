"""The mornings on which officers, mediators and the secretary hear of work that waits."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from zoneinfo import ZoneInfo

from shared.kernel.rulebook import Rulebook
from shared.kernel.terms import OPENING, civil_day

SOON = (0, 3, 7)
"""How many days before a last day its notice comes."""

VACANT_DAYS, WEEK = 3, 7
"""A mediation without a mediator is news after the first number of days, and then every week."""


@dataclass(frozen=True, slots=True)
class OpenWork:
    """What is to be done until the same last day, in disputes or in the matters of the organ.

    ``is_hidden``: somebody has declared a conflict of interest with a unit of these matters. ``is_stuck``: the organ is late, or
    words wait for a second officer. ``vacant_since``: since when a mediation has had no mediator.
    """

    in_disputes: bool
    is_hidden: bool
    due_on: date
    is_stuck: bool
    vacant_since: datetime | None
    changed_at: datetime


def mornings_for(
    work: OpenWork, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> Iterator[tuple[str, date]]:
    """The roles that hear of ``work``, each with a working day. Of what is stuck, these are the days of this week and the next.

    The holders of a role get the same notices. So they hear nothing of a matter that one of them must not know of.
    """
    role = "mediator" if work.in_disputes else "case_officer"
    days = {
        civil_day(work.changed_at + later, zone) for later in (timedelta(), timedelta(1) - OPENING)
    }
    if work.is_stuck:
        days |= {today + timedelta(days=later - today.weekday()) for later in (0, WEEK)}
    else:
        days |= {work.due_on - timedelta(days=before) for before in SOON}
    if work.vacant_since is not None:
        since = civil_day(work.vacant_since, zone)
        waited = range(VACANT_DAYS, (work.due_on - since).days + 1, WEEK)
        vacant = {since + timedelta(days=later) for later in waited}
        yield from (("secretary", rulebook.working_day(day)) for day in vacant)
        days |= vacant
    if not work.is_hidden:
        yield from ((role, rulebook.working_day(day)) for day in days)

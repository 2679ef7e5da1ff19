"""The rule that a respondent's time runs out only after the paper that started it has reached the respondent.

Such a paper is awaited until a person opens the case. If nobody does in time, or nobody can, it goes by post and its
deadline is on hold. The first opening or posting after that restarts the deadline.
"""

from collections.abc import Collection, Iterable
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any, cast
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Delivery, Restart
from services.cases.docket.domain.lifecycle import DEADLINES, Capacity
from services.cases.docket.domain.matter import Deadline, DocketEntry, Matter
from services.cases.docket.domain.papers import PaperKind, paper_kind
from services.cases.docket.domain.suspension import resumption_date
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day, end_of

TIME_TO_OPEN = timedelta(days=5)
"""How long after the day of its issue a paper can stay unopened. The rulebook allows no deadline that is as short."""

_STARTS_DEADLINE = frozenset(
    {
        PaperKind.SERVICE,
        PaperKind.FINDINGS,
        PaperKind.DECISION,
        PaperKind.REOPENING,
        PaperKind.RECONSIDERATION,
        PaperKind.SUCCESSION,
    }
)


def awaiting(
    paper: DocketEntry[Any], changed: Iterable[Deadline], zone: ZoneInfo
) -> list[Deadline]:
    """Return the deadlines that a new paper has changed. One that it starts for the respondent now awaits it."""
    if paper_kind(paper) not in _STARTS_DEADLINE:
        return list(changed)

    hold_at = end_of(civil_day(paper.entered_at, zone) + TIME_TO_OPEN, zone)
    return [
        replace(deadline, awaited_paper=paper.number, hold_at=hold_at)
        if deadline.is_running and Capacity.RESPONDENT in DEADLINES[deadline.rule].binds
        else deadline
        for deadline in changed
    ]


def deadlines_awaiting(case: Matter, papers: Collection[int]) -> list[Deadline]:
    """Return the deadlines that await one of the papers with these entry numbers."""
    return [
        deadline
        for deadline in case.deadlines.values()
        if deadline.awaits_paper and deadline.awaited_paper in papers
    ]


def unopened_too_long(case: Matter, now: datetime) -> list[int]:
    """Return the entry numbers of the awaited papers that must go by post from now on."""
    return [
        deadline.awaited_paper
        for deadline in case.deadlines.values()
        if deadline.is_running
        and deadline.awaited_paper
        and deadline.hold_at
        and deadline.hold_at <= now
    ]


def has_been_on_hold(case: Matter) -> bool:
    """Check whether a deadline of the case has been put on hold, even if it has restarted or ended since."""
    return case.last(Restart) is not None or any(
        deadline.awaited_paper and not deadline.hold_at for deadline in case.deadlines.values()
    )


def restart_of(
    case: Matter, deadline: Deadline, delivery: Delivery, rulebook: Rulebook, today: date
) -> Restart:
    """Return the restart of a deadline that is on hold: its full time from today, but no less than an extension gave."""
    paper = cast("int", deadline.awaited_paper)
    last_day = rulebook.last_day(deadline.rule, resumption_date(case, today))
    return Restart(deadline.rule, max(last_day, deadline.due_on), paper, delivery)

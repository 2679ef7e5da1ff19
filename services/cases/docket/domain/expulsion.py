"""Rules for when a membership cancellation takes effect and when it is stayed (Art. 23)."""

from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Effect
from services.cases.docket.domain.lifecycle import Action, Capacity, CaseStatus
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import is_moot
from services.cases.docket.domain.review import RECONSIDERATION, open_reopening
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day

ONE_DAY = timedelta(days=1)


def proposed_effective_date(rulebook: Rulebook, today: date) -> date:
    """Return the suggested effective date of a cancellation decided today: the day after the reconsideration
    deadline.
    """
    return rulebook.last_day(RECONSIDERATION, today) + ONE_DAY


def cancellation_date(matter: Matter, rulebook: Rulebook, zone: ZoneInfo) -> date | None:
    """Return the effective date of the membership cancellation currently imposed in a case.

    Return None if there is no cancellation or if it took effect immediately. A date that was set after the
    reconsideration deadline stays after it, even if the case is suspended or the deadline moves.
    """
    standing = matter.standing
    day = standing.effective_on
    if standing.measure != "cancellation" or day is None:
        return None
    imposed, *later = matter.entries[standing.imposed_in - 1 :]
    is_early = day <= rulebook.term(RECONSIDERATION).last_day(civil_day(imposed.entered_at, zone))
    if is_early or any(isinstance(entry.payload, Effect) for entry in later):
        return day
    return max(day, matter.deadlines[RECONSIDERATION].due_on + ONE_DAY)


def expelled_unit(matter: Matter) -> str:
    """Return the id of the unit expelled by the case's current membership cancellation.

    This is normally the accused unit, but earlier releases expelled its successor after a merger.
    """
    at = matter.entries[matter.standing.imposed_in - 1].entered_at
    respondents = (p for p in matter.participants if p.capacity is Capacity.RESPONDENT)
    then = {p.holder for p in respondents if p.since <= at and (p.until is None or at < p.until)}
    is_own = is_moot(matter) or matter.accused in then
    return matter.accused if is_own else min(then, default=matter.accused)


def is_stayed(matter: Matter) -> bool:
    """Check whether a cancellation is on hold because a reconsideration requested by the respondent is in progress.

    A reopening does not count, so that a single officer cannot delay a cancellation.
    """
    return matter.status is CaseStatus.RECONSIDERATION and open_reopening(matter) is None


def was_stayed(matter: Matter, ended_on: date, zone: ZoneInfo) -> bool:
    """Check whether the pending reconsideration was requested before ``ended_on``, the date the membership ended.

    If so, the member register reverses the termination.
    """
    asked = [e.entered_at for e in matter.entries if e.action is Action.RECONSIDERATION_REQUEST]
    return is_stayed(matter) and civil_day(asked[-1], zone) < ended_on

"""The day on which a cancellation takes effect, and when it waits (Art. 23)."""

from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Effect
from services.cases.docket.domain.lifecycle import Action, Capacity, CaseStatus
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import is_moot
from services.cases.docket.domain.review import RECONSIDERATION, open_reopening
from shared.kernel.rulebook import Rulebook
from shared.kernel.terms import civil_day

ONE_DAY = timedelta(days=1)


def proposed_day(rulebook: Rulebook, today: date) -> date:
    """The day after the last day to ask for the reconsideration of a decision of today."""
    return rulebook.last_day(RECONSIDERATION, today) + ONE_DAY


def day_of_effect(matter: Matter, rulebook: Rulebook, zone: ZoneInfo) -> date | None:
    """The day of the cancellation that stands. None if there is none, or if it took effect at once.

    A day after the last day to ask for reconsideration stays after it, if the case waits or that last day moves.
    """
    stands = matter.standing
    day = stands.effective_on
    if stands.measure != "cancellation" or day is None:
        return None
    imposed, *later = matter.entries[stands.imposed_in - 1 :]
    is_early = day <= rulebook.term(RECONSIDERATION).last_day(civil_day(imposed.entered_at, zone))
    if is_early or any(isinstance(entry.payload, Effect) for entry in later):
        return day
    return max(day, matter.deadlines[RECONSIDERATION].due_on + ONE_DAY)


def expelled_unit(matter: Matter) -> str:
    """The unit that the cancellation which stands has hit: the accused one, but earlier releases expelled its buyer."""
    at = matter.entries[matter.standing.imposed_in - 1].entered_at
    respondents = (p for p in matter.participants if p.capacity is Capacity.RESPONDENT)
    then = {p.holder for p in respondents if p.since <= at and (p.until is None or at < p.until)}
    is_own = is_moot(matter) or matter.accused in then
    return matter.accused if is_own else min(then, default=matter.accused)


def is_stayed(matter: Matter) -> bool:
    """True while a reconsideration runs for which the respondent asked. One officer cannot hold up a cancellation by a reopening."""
    return matter.status is CaseStatus.RECONSIDERATION and open_reopening(matter) is None


def was_stayed(matter: Matter, ended_on: date, zone: ZoneInfo) -> bool:
    """True if a reconsideration runs that began before the day on which the membership ended. The register then takes that back."""
    asked = [e.entered_at for e in matter.entries if e.action is Action.RECONSIDERATION_REQUEST]
    return is_stayed(matter) and civil_day(asked[-1], zone) < ended_on

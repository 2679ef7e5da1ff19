"""Rules for when a membership cancellation takes effect and when it is stayed (Art. 23)."""

from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Effect
from services.cases.docket.domain.lifecycle import (
    RECONSIDERATION_TERM,
    Action,
    Capacity,
    CaseStatus,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import is_moot
from services.cases.docket.domain.review import open_reopening
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day

ONE_DAY = timedelta(days=1)


def proposed_effective_date(rulebook: Rulebook, today: date) -> date:
    """Return the suggested effective date of a cancellation decided today: the day after the reconsideration
    deadline.
    """
    return rulebook.last_day(RECONSIDERATION_TERM, today) + ONE_DAY


def cancellation_date(matter: Matter, rulebook: Rulebook, zone: ZoneInfo) -> date | None:
    """Return the effective date of the membership cancellation currently imposed in a case.

    Return None if there is no cancellation or if it took effect immediately. A date that was set after the
    reconsideration deadline stays after it, even if the case is suspended or the deadline moves.
    """
    standing = matter.standing
    effective_on = standing.effective_on
    if standing.measure != "cancellation" or effective_on is None:
        return None

    # ``imposed_in`` is the ruling's entry number. A later ``Effect`` records that the membership has ended.
    ruling, *later_entries = matter.entries[standing.imposed_in - 1 :]
    ruled_on = civil_day(ruling.entered_at, zone)
    is_within_appeal_period = effective_on <= rulebook.term(RECONSIDERATION_TERM).last_day(ruled_on)
    has_recorded_effect = any(isinstance(entry.payload, Effect) for entry in later_entries)
    if is_within_appeal_period or has_recorded_effect:
        return effective_on

    return max(effective_on, matter.deadlines[RECONSIDERATION_TERM].due_on + ONE_DAY)


def expelled_unit(matter: Matter) -> str:
    """Return the id of the unit expelled by the case's current membership cancellation.

    This is normally the accused unit, but earlier releases expelled its successor after a merger.
    """
    imposed_at = matter.entries[matter.standing.imposed_in - 1].entered_at
    respondents_then = {
        participant.holder
        for participant in matter.participants
        if participant.capacity is Capacity.RESPONDENT
        and participant.since <= imposed_at
        and (participant.until is None or imposed_at < participant.until)
    }

    # A moot cancellation expelled no unit, because the membership had already ended.
    if is_moot(matter) or matter.accused in respondents_then:
        return matter.accused
    return min(respondents_then, default=matter.accused)


def is_stayed(matter: Matter) -> bool:
    """Check whether a cancellation is on hold because a reconsideration requested by the respondent is in progress.

    A reopening does not count, so that a single officer cannot delay a cancellation.
    """
    return matter.status is CaseStatus.RECONSIDERATION and open_reopening(matter) is None


def was_stayed(matter: Matter, ended_on: date, zone: ZoneInfo) -> bool:
    """Check whether the pending reconsideration was requested before ``ended_on``, the date the membership ended.

    If so, the member register reverses the termination.
    """
    request_times = [
        entry.entered_at
        for entry in matter.entries
        if entry.action is Action.RECONSIDERATION_REQUEST
    ]
    return is_stayed(matter) and civil_day(request_times[-1], zone) < ended_on

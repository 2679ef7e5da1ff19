"""The dates on which officers get a morning reminder of pending work."""

from dataclasses import replace
from datetime import date, datetime
from zoneinfo import ZoneInfo

from services.cases.docket.domain.work_reminders import OpenWork, reminder_days_for
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import Term

ZONE = ZoneInfo("Asia/Shanghai")
EARLY = datetime(2025, 9, 24, 8, tzinfo=ZONE)
WORK = OpenWork(
    in_disputes=False,
    hidden_id=None,
    due_on=date(2025, 10, 13),
    is_stuck=False,
    vacant_since=None,
    changed_at=EARLY,
)


def reminder_dates(work: OpenWork, rulebook: Rulebook = REFERENCE_RULEBOOK) -> set[str]:
    found = reminder_days_for(work, rulebook, date(2025, 10, 15), ZONE)
    return {f"{role} {day:%m-%d}" for role, day in found}


def test_work_changed_after_the_reminder_time_is_included_the_next_morning() -> None:
    later = replace(WORK, changed_at=EARLY.replace(hour=10))
    assert reminder_dates(later) - reminder_dates(WORK) == {"case_officer 09-25"}


def test_reminder_is_postponed_until_after_the_holidays() -> None:
    holidays = RuleDefinition("holidays.CN", Term(days=1), "22", "house")
    rulebook = Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), holidays), ())
    assert reminder_dates(WORK, rulebook) - reminder_dates(WORK) == {"case_officer 10-09"}
    assert reminder_dates(WORK) - reminder_dates(WORK, rulebook) == {"case_officer 10-06"}


def test_a_conflict_of_interest_does_not_hide_a_missing_mediator_from_the_secretary() -> None:
    vacant = replace(WORK, in_disputes=True, hidden_id="dsp_1", vacant_since=EARLY)
    assert reminder_dates(vacant) == {"secretary 09-27", "secretary 10-04", "secretary 10-11"}

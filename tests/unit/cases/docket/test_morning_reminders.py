"""The dates on which officers get a morning reminder of pending work."""

from dataclasses import replace
from datetime import date, datetime
from zoneinfo import ZoneInfo

from services.cases.docket.domain.mornings import OpenWork, mornings_for
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Entry, Rulebook
from shared.kernel.terms import Term

ZONE = ZoneInfo("Asia/Shanghai")
EARLY = datetime(2025, 9, 24, 8, tzinfo=ZONE)
WORK = OpenWork(
    in_disputes=False,
    is_hidden=False,
    due_on=date(2025, 10, 13),
    is_stuck=False,
    vacant_since=None,
    changed_at=EARLY,
)


def days_of(work: OpenWork, rulebook: Rulebook = REFERENCE_RULEBOOK) -> set[str]:
    found = mornings_for(work, rulebook, date(2025, 10, 15), ZONE)
    return {f"{role} {day:%m-%d}" for role, day in found}


def test_what_comes_after_the_morning_is_also_news_on_the_next_one() -> None:
    later = replace(WORK, changed_at=EARLY.replace(hour=10))
    assert days_of(later) - days_of(WORK) == {"case_officer 09-25"}


def test_a_notice_waits_for_the_end_of_the_holidays() -> None:
    holidays = Entry("holidays.CN", Term(days=1), "22", "house")
    rulebook = Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), holidays), ())
    assert days_of(WORK, rulebook) - days_of(WORK) == {"case_officer 10-09"}
    assert days_of(WORK) - days_of(WORK, rulebook) == {"case_officer 10-06"}


def test_a_conflict_of_interest_does_not_hide_a_missing_mediator_from_the_secretary() -> None:
    vacant = replace(WORK, in_disputes=True, is_hidden=True, vacant_since=EARLY)
    assert days_of(vacant) == {"secretary 09-27", "secretary 10-04", "secretary 10-11"}

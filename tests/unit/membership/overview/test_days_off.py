"""A new holiday postpones a termination whose waiting period ends on it, but not a chosen or decided date."""

from dataclasses import replace
from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.membership.overview.domain import postponed_ending
from services.membership.register.domain.period import AnnouncedEnding, Ending, RegisterMoment
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import CalendarOverrides, Term, morning_of

ZONE = ZoneInfo("Asia/Shanghai")
AT = RegisterMoment(morning_of(date(2026, 11, 2), ZONE), ZONE, 1)


def postponed_date(
    kind: Ending, days: int, notice: int = 0, case_id: str | None = None
) -> date | None:
    """Return a termination's new effective date if the day before it becomes a holiday, or None if it is unchanged.

    The holiday is ``days`` days from today.
    """
    off = AT.today + timedelta(days=days)
    own = (
        RuleDefinition("holidays.CN", Term(days=1), "22", "house"),
        RuleDefinition("withdrawal.notice_term", Term(days=notice), "28", "house"),
    )
    entries = (*REFERENCE_RULEBOOK.entries.values(), *own)
    rulebook = Rulebook(2, entries, (), CalendarOverrides(frozenset({off})))
    ending = AnnouncedEnding.from_day("end_1", kind, off + timedelta(days=1), AT)
    moves = rulebook.moves([off], AT.today)
    moved = postponed_ending(replace(ending, case_id=case_id), moves, rulebook, AT)
    return moved.effective_on if moved else None


def test_termination_is_postponed_if_objection_or_notice_period_ends_on_a_holiday() -> None:
    assert postponed_date(Ending.DISSOLVED, 10) == date(2026, 11, 14)
    assert postponed_date(Ending.WITHDRAWN, 30, notice=30) == date(2026, 12, 4)


def test_effective_date_not_set_by_a_waiting_period_is_unchanged() -> None:
    assert postponed_date(Ending.DISSOLVED, 30) is None
    assert postponed_date(Ending.WITHDRAWN, 10) is None
    assert postponed_date(Ending.CANCELLED, 10, case_id="cas_1") is None

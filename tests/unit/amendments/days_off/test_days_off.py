"""Parsing holiday announcements, and postponing open deadlines that fall on a holiday. Deadlines never move earlier."""

from datetime import date

import pytest

from services.amendments.days_off.domain.calendar import (
    apply_day_entries,
    format_date_ranges,
    holidays_and_working_weekends,
    is_year_known,
    missing_year,
)
from services.amendments.days_off.domain.parser import DayTexts, parse_days
from services.amendments.days_off.errors import DayIsOver, DaySaidTwice, DaysUnreadable, DayTooFar
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import NO_CALENDAR_OVERRIDES, CalendarOverrides, Term

NOTICE = """一、元旦：2039年12月31日（周六）至2040年1月2日（周一）放假，共3天。
二、春节：2月11日（农历除夕、周六）至19日（农历正月初八、周日）放假调休，共9天。2月5日（周日）、2月25日（周六）上班。

三、劳动节：5月1日至5日放假调休，共5天。4月29日（星期日）上班。
四、国庆节、中秋节：9月30日至10月7日放假调休，共8天。"""
TODAY = date(2039, 12, 5)
FRIDAY, SATURDAY, SUNDAY, MONDAY = (date(2039, 12, day) for day in range(9, 13))


def read(text: str) -> list[tuple[date, bool | None]]:
    return parse_days(DayTexts(2040, text)).entries


def rulebook_with_holidays(days: CalendarOverrides) -> Rulebook:
    switch = RuleDefinition("holidays.CN", Term(days=1), "22", "house")
    return Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), switch), (), days)


def test_state_council_notice_provides_the_holidays_of_a_year() -> None:
    days = apply_day_entries(NO_CALENDAR_OVERRIDES, read(NOTICE), TODAY)
    assert format_date_ranges(days.off).en == (
        "2039-12-31 to 2040-01-02, 2040-02-11 to 2040-02-19, "
        "2040-05-01 to 2040-05-05, 2040-09-30 to 2040-10-07"
    )
    assert format_date_ranges(days.working).zh == "2040年2月5日、2040年2月25日、2040年4月29日"
    assert (date(2040, 2, 25), date(2040, 2, 25), False) in holidays_and_working_weekends(
        2040, days
    )
    assert (missing_year(TODAY, NO_CALENDAR_OVERRIDES), is_year_known(2040, days)) == (2040, True)


def test_next_year_is_reported_missing_from_december_even_with_one_holiday() -> None:
    assert missing_year(date(2025, 12, 1), NO_CALENDAR_OVERRIDES) is None
    assert missing_year(date(2039, 11, 30), NO_CALENDAR_OVERRIDES) == 2039
    assert (
        missing_year(TODAY, apply_day_entries(NO_CALENDAR_OVERRIDES, read("1月1日至3日"), TODAY))
        == 2040
    )


@pytest.mark.parametrize(
    "text",
    [
        "2040-10-01 to 2040-10-03",
        "2040/10/1~2040/10/3",
        "10.1-10.3",
        "20401001-20401003",
        "2040\u201110\u201101 to \u200e2040\u221210\u221203",
        "10月1-3日",
        "2040年国庆节（10月1日）放假1天，10月2日至3日补休。",
        "１０月１日——３日",
        "10 月 1 号到 3 号",
        "10月1日、2日，3日",
        "1. 国庆节：10月1日\n2、放假：10月2日至3日",
    ],
)
def test_dates_are_parsed_in_common_formats(text: str) -> None:
    assert read(text) == [(date(2040, 10, day), True) for day in (1, 2, 3)]


@pytest.mark.parametrize(
    "line",
    [
        "2月30日",
        "十月一日",
        "国庆节",
        "5日",
        "10月7日至1日",
        "1月1日至10月7日",
        "10月1日至",
        "204010011",
    ],
)
def test_unparsable_line_is_reported_with_its_number(line: str) -> None:
    with pytest.raises(DaysUnreadable) as refused:
        read(f"5月1日\n{line}")
    assert refused.value.facts == {"line": 2}


def test_past_distant_and_conflicting_dates_are_rejected() -> None:
    with pytest.raises(DayIsOver):
        apply_day_entries(NO_CALENDAR_OVERRIDES, [(FRIDAY, True)], SATURDAY)
    with pytest.raises(DayIsOver):
        apply_day_entries(CalendarOverrides(frozenset({FRIDAY})), [(FRIDAY, None)], SATURDAY)
    with pytest.raises(DayTooFar):
        apply_day_entries(NO_CALENDAR_OVERRIDES, [(date(2041, 5, 1), True)], TODAY)
    with pytest.raises(DaySaidTwice):
        apply_day_entries(NO_CALENDAR_OVERRIDES, [(FRIDAY, True), (FRIDAY, False)], TODAY)
    assert apply_day_entries(NO_CALENDAR_OVERRIDES, [(SATURDAY, True)], MONDAY).off == {SATURDAY}


def test_deadline_moves_to_the_next_working_day_which_can_be_a_sunday() -> None:
    days = apply_day_entries(NO_CALENDAR_OVERRIDES, [(FRIDAY, True), (SUNDAY, False)], TODAY)
    assert rulebook_with_holidays(days).moves([FRIDAY, SUNDAY], FRIDAY) == {FRIDAY: SUNDAY}
    assert rulebook_with_holidays(days).moves([FRIDAY], SATURDAY) == {}
    assert (
        Rulebook(1, tuple(REFERENCE_RULEBOOK.entries.values()), (), days).moves([FRIDAY], TODAY)
        == {}
    )


def test_removing_entered_dates_never_moves_a_deadline_earlier() -> None:
    days = CalendarOverrides(frozenset({FRIDAY}), frozenset({SUNDAY}))
    days = apply_day_entries(days, [(FRIDAY, None), (SUNDAY, None)], TODAY)
    assert rulebook_with_holidays(days).moves([FRIDAY, SUNDAY], TODAY) == {SUNDAY: MONDAY}

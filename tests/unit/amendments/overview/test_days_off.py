"""Parsing holiday announcements, and postponing open deadlines that fall on a holiday. Deadlines never move earlier."""

from datetime import date

import pytest

from services.amendments.overview.domain import (
    is_known,
    missing_year,
    read_days,
    unusual_days,
    with_days,
    written,
)
from services.amendments.overview.errors import DayIsOver, DaySaidTwice, DaysUnreadable, DayTooFar
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Entry, Rulebook
from shared.kernel.terms import NONE_ENTERED, EnteredDays, Term

NOTICE = """一、元旦：2039年12月31日（周六）至2040年1月2日（周一）放假，共3天。
二、春节：2月11日（农历除夕、周六）至19日（农历正月初八、周日）放假调休，共9天。2月5日（周日）、2月25日（周六）上班。

三、劳动节：5月1日至5日放假调休，共5天。4月29日（星期日）上班。
四、国庆节、中秋节：9月30日至10月7日放假调休，共8天。"""
TODAY = date(2039, 12, 5)
FRIDAY, SATURDAY, SUNDAY, MONDAY = (date(2039, 12, day) for day in range(9, 13))


def read(text: str) -> list[tuple[date, bool]]:
    return list(read_days(text, 2040, are_off=True, pointer="/days_off"))


def observing(days: EnteredDays) -> Rulebook:
    switch = Entry("holidays.CN", Term(days=1), "22", "house")
    return Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), switch), (), days)


def test_the_notice_of_the_state_council_makes_a_year_known() -> None:
    days = with_days(NONE_ENTERED, read(NOTICE), TODAY)
    assert written(days.off).en == (
        "2039-12-31 to 2040-01-02, 2040-02-11 to 2040-02-19, "
        "2040-05-01 to 2040-05-05, 2040-09-30 to 2040-10-07"
    )
    assert written(days.working).zh == "2040年2月5日、2040年2月25日、2040年4月29日"
    assert (date(2040, 2, 25), date(2040, 2, 25), False) in unusual_days(2040, days)
    assert (missing_year(TODAY, NONE_ENTERED), is_known(2040, days)) == (2040, True)


def test_next_year_is_missed_from_december_on_and_one_holiday_does_not_make_it_known() -> None:
    assert missing_year(date(2025, 12, 1), NONE_ENTERED) is None
    assert missing_year(date(2039, 11, 30), NONE_ENTERED) == 2039
    assert missing_year(TODAY, with_days(NONE_ENTERED, read("1月1日至3日"), TODAY)) == 2040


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
def test_days_are_read_in_the_usual_spellings(text: str) -> None:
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
def test_a_line_that_cannot_be_read_is_named(line: str) -> None:
    with pytest.raises(DaysUnreadable) as refused:
        read(f"5月1日\n{line}")
    assert refused.value.facts == {"line": 2}


def test_past_far_and_contradictory_days_are_refused() -> None:
    with pytest.raises(DayIsOver):
        with_days(NONE_ENTERED, [(FRIDAY, True)], SATURDAY)
    with pytest.raises(DayIsOver):
        with_days(EnteredDays(frozenset({FRIDAY})), [(FRIDAY, None)], SATURDAY)
    with pytest.raises(DayTooFar):
        with_days(NONE_ENTERED, [(date(2041, 5, 1), True)], TODAY)
    with pytest.raises(DaySaidTwice):
        with_days(NONE_ENTERED, [(FRIDAY, True), (FRIDAY, False)], TODAY)
    assert with_days(NONE_ENTERED, [(SATURDAY, True)], MONDAY).off == {SATURDAY}


def test_a_last_day_moves_to_the_next_working_day_which_can_be_a_sunday() -> None:
    days = with_days(NONE_ENTERED, [(FRIDAY, True), (SUNDAY, False)], TODAY)
    assert observing(days).moves([FRIDAY, SUNDAY], FRIDAY) == {FRIDAY: SUNDAY}
    assert observing(days).moves([FRIDAY], SATURDAY) == {}
    assert (
        Rulebook(1, tuple(REFERENCE_RULEBOOK.entries.values()), (), days).moves([FRIDAY], TODAY)
        == {}
    )


def test_days_that_are_taken_back_make_no_last_day_earlier() -> None:
    days = EnteredDays(frozenset({FRIDAY}), frozenset({SUNDAY}))
    days = with_days(days, [(FRIDAY, None), (SUNDAY, None)], TODAY)
    assert observing(days).moves([FRIDAY, SUNDAY], TODAY) == {SUNDAY: MONDAY}

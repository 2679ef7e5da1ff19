"""Parsing docket lines that start with a date, which are tracked on the agenda."""

from datetime import date, datetime
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.watched_days import reminders_before
from shared.kernel.dated_lines import MAX_WATCHED_LINE_LENGTH, DatedLine, parse_dated_lines

FIRST_ON, MARCH = date(2026, 10, 1), date(2027, 3, 1)


@pytest.mark.parametrize("before", ["", "　 ", "1. ", "1.", "12、", "（一）", "(a) ", "- ", "• ", "①", "第二期：", "2.1 "])  # fmt: skip
def test_bullet_or_number_may_precede_the_date(before: str) -> None:
    assert parse_dated_lines(f"{before}2027.3.1 付款", FIRST_ON) == [
        DatedLine(MARCH, "2027.3.1 付款")
    ]


@pytest.mark.parametrize(
    "line",
    [
        "2027-03-01 B pays.",
        "2027/3/1: 10,000 yuan",
        "2027.3.1付款",
        "２０２７－０３－０１　付款",
        "２０２７年３月１日前付款",
        "2027 年 3 月 1 号，付款",
        "2027年3月1日一次付清",
        "二〇二七年三月一日前付款",
    ],
)
def test_date_is_recognized_in_common_formats(line: str) -> None:
    assert parse_dated_lines(f"协议如下：\r\n{line}\r\n完", FIRST_ON) == [DatedLine(MARCH, line)]


def test_chinese_numerals_from_ten_upward_are_parsed() -> None:
    days = parse_dated_lines(
        "二〇二七年十月十日付\n二〇二七年十二月三十一日付\n二零二七年十一月二十日付", FIRST_ON
    )
    assert [str(line.due_on) for line in days] == ["2027-10-10", "2027-12-31", "2027-11-20"]


@pytest.mark.parametrize(
    "text",
    [
        "It pays on 2027-03-01 at noon.",
        "2026-09-30 is over",
        "2027-02-30 never comes",
        "2027-13-01 never comes",
        "9999-12-31 is no promise",
        "2027-03-011 is a number",
        "2027.3.1.5 is a version",
        "12027-03-01 is a number",
        "2027年3月底付款",
        "2027-03-11\nA day alone dates a letter",
        "2027年3月11日。",
        None,
    ],
)
def test_lines_without_a_valid_leading_date_and_text_are_ignored(text: str | None) -> None:
    assert parse_dated_lines(text, FIRST_ON) == []


def test_a_long_line_is_shortened() -> None:
    (line,) = parse_dated_lines(f"2027-03-01 {'付' * 5000}", FIRST_ON)
    assert len(line.words) <= MAX_WATCHED_LINE_LENGTH


def test_only_future_reminders_are_scheduled() -> None:
    zone = ZoneInfo("Asia/Shanghai")
    left = reminders_before(MARCH, datetime(2027, 2, 22, 9, tzinfo=zone), zone)
    assert [f"{at.astimezone(zone):%d %H}" for at in left] == ["26 09", "01 09"]

"""The parser of holiday notices reads a line as its author meant it, or rejects it with the word that is in doubt."""

from datetime import date

import pytest

from services.amendments.days_off.domain.calendar import days_between
from services.amendments.days_off.domain.parser import DayTexts, parse_days
from services.amendments.days_off.errors import DaysAmbiguous, DaysUnreadable
from shared.kernel.time_limits import CalendarOverrides
from tests.unit.amendments.days_off.notices import NOTICES

YEAR = 2027
"""The examples state weekdays. The parser does not depend on today's date."""


def days(text, year=YEAR):
    """Expand a list such as "02-05/02-12 2026-12-31"."""
    found = set()
    for run in text.split():
        ends = [date.fromisoformat(e if len(e) > 5 else f"{year}-{e}") for e in run.split("/")]
        found.update(days_between(ends[0], ends[-1]))
    return found


def read(text, field="days_off", year=YEAR):
    entries = parse_days(DayTexts(year, **{field: text})).entries
    return tuple({day for day, is_off in entries if is_off is kind} for kind in (True, False))


def warnings_of(text, **options):
    found = parse_days(DayTexts(YEAR, text), **options).warnings
    return [(one.line, one.code, one.text) for one in found]


@pytest.mark.parametrize("name", NOTICES)
def test_whole_notice_is_read(name):
    year, text, off, working = NOTICES[name]
    assert read(text, year=year) == (days(off, year), days(working, year))


def test_title_of_a_notice_gives_the_year():
    year, text, off, working = NOTICES["2014: 补休 and 连休"]
    assert read(text, year=year - 1) == (days(off, year), days(working, year))


READ = """
2月12日 春节 | 02-12 |
2月12日休 2月20日班 | 02-12 | 02-20
休 2/12 班 2/20 | 02-12 | 02-20
日期\t安排⏎2月12日\t休⏎2月20日\t班 | 02-12 | 02-20
2027-02-12,春节,休⏎2027-02-20,春节,班 | 02-12 | 02-20
上班：⏎2月20日⏎放假：⏎2月12日 | 02-12 | 02-20
放假：10月1日至7日，上班：10月9日 | 10-01/10-07 | 10-09
放假时间为2月5日至12日，2月13日正式上班 | 02-05/02-12 | 02-13
2月20日，2月21日上班 | | 02-20/02-21
补班：2月20日（春节），5月8日（劳动节） | | 02-20 05-08
2月20日上班，2月12日春节 | 02-12 | 02-20
2月11日放假（2月20日补班） | 02-11 | 02-20
2月11日（工作日）放假 | 02-11 |
2月20日（休息日）上班 | | 02-20
2月12日改为上班 | | 02-12
2月20日 補班 | | 02-20
2月11日调休 | 02-11 |
1月1日 元旦，不调休 | 01-01 |
2月5日至12日放假，初八上班，值班人员除外。 | 02-05/02-12 |
从2月5日开始放假到2月12日 | 02-05/02-12 |
6月18日 公司成立10周年 | 06-18 |
8月16日 办公楼装修 | 08-16 |
3月8日 妇女节、5月25日 非洲解放日、12月22日 冬至 | 03-08 05-25 12-22 |
2026年12月31日放假，12月26日上班 | 2026-12-31 | 2026-12-26
2027-11-26 Day after Thanksgiving | 11-26 |
2027-07-26 July 23 Revolution Day | 07-26 |
2027-12-25 Noël | 12-25 |
2027-09-15 Mid-Autumn Festival | 09-15 |
2027-02-12 is not a working day | 02-12 |
2027-02-12 holiday, 2027-02-20 workday | 02-12 | 02-20
Working days: 2027-02-20; holidays: 2027-02-12 | 02-12 | 02-20
Closed from 5 February through 12 February 2027, back to work on Feb 15 | 02-05/02-12 | 02-15
2027-10-01..2027-10-07 | 10-01/10-07 |
10月1日一7日放假，值班电话：010-12345678 | 10-01/10-07 |
2月16日上午9:00上班 | | 02-16
2月20日不休 | | 02-20
"""
AS_RELEASED = """
2月20日上班（补2月11日） | 02-11 | 02-20
2月20日（周六）上班，补2月11日（周四）的班 | 02-11 | 02-20
2月11日休息（调至2月20日上班） | 02-11 | 02-20
5月1日至5日放假 5月8日上班 10月1日至7日放假 | 05-01/05-05 10-01/10-07 | 05-08
2月20日上班，2月12日 | 02-12 | 02-20
2月20日我会正常上班，不得请假，请勿迟到 | | 02-20
2月15日收假上班 | | 02-15
10月1日至7日放假，期间不再受理申请。如有变更，另行通知。 | 10-01/10-07 |
根据有关部门通知10月1日起至7日为止放假 | 10-01/10-07 |
为方便员工返乡2月3日至13日提前放假 | 02-03/02-13 |
10月1日至7日工作人员放假（不安排值班） | 10-01/10-07 |
10月1日至7日 不对外办公 | 10-01/10-07 |
元旦\t1月1日至3日\t无\t3天 | 01-01/01-03 |
7月26日 换届大会 | 07-26 |
3月6日 工作人员培训 | 03-06 |
3月5日 年度工作会议 | 03-05 |
"""
"""Lines that release 4706886b reads in the same way."""

REJECTED = """
2月12日取消放假 | 取消 | changed
2月12日放假。这一安排现已作废。 | 作废 | changed
2月12日放假⏎以上安排取消 | 以上安排取消 | changed
2月20日不是不上班 | 不是 | changed
2月7日放假挪到2月10日 | 挪 | changed
2月20日补2月11日的班 | 补 | changed
2月20日 待确认 | 待确认 | changed
2月20日上班，不得到岗 | 不得 | changed
5月1日 劳动节不用补休 | 不用补休 | changed
2月20日公休日调至2月11日 | 公休日调至 | changed
2027-02-12 Cancelled | Cancelled | changed
2月5日起放假 | 起 | open_range
放假至2月15日 | 至 | open_range
2月15日前不上班 | 前 | open_range
2月5日放假，持续一周 | 一周 | open_range
10月1日放假3天 | 3天 | open_range
国庆节 10月1日 10月7日 共7天 | 7天 | open_range
3月8日放假半天 | 半天 | partial
3月8日女職工放假 | 女職工 | partial
10月1日至7日（不含10月3日） | 不含 | partial
2月16日14点上班 | 14点 | partial
2月20日调休 | 调休 | unclear
2月12日放假，2月13日归队 | 归队 | unclear
2月12日放假⏎注：当天照常上班 | 照常上班 | unclear
2月11日与2月20日调休 | 调休 | unclear
2月20日 串休 | 串休 | unclear
2月20日 远程 | 远程 | unclear
2月19日加班和2月22日放假 | 加班 | unclear
2月20日上周四的班 | 上 | unclear
8月16日犯不着上班 | 犯不着 | changed
8月16日懒得上班 | 懒得 | unclear
2月12日、2月20日（补班） | 补班 | unclear
春节：2月5日至12日，2月20日上班 | 上班 | unclear
2月20日上班，2月21日同上 | 同上 | unclear
上班：⏎2月20日⏎劳动节：5月1日至5日 | 劳动节 | unclear
2月5日至12日放假。2月20日、⏎2月21日上班。 | 上班 | unclear
"""


def table(text):
    rows = (line.replace("⏎", "\n").split("|") for line in text.strip().split("\n"))
    return [[cell.strip() for cell in row] for row in rows]


def test_common_forms_are_read():
    for text, off, working in table(READ) + table(AS_RELEASED):
        assert read(text) == (days(off), days(working)), text


def test_ambiguous_line_is_rejected_with_its_number_the_word_and_advice():
    for text, word, reason in table(REJECTED):
        with pytest.raises(DaysAmbiguous) as rejected:
            read(f"1月1日放假\n{text}")
        line = 2 + text.count("\n")
        assert rejected.value.facts == {"line": line, "word": word, "reason": reason}, text
        assert f"第 {line} 行的“{word}”" in rejected.value.explained("zh")
        assert f"“{word}”" in rejected.value.explained("en")


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("Arbeitstage:\n2月20日", 1),
        ("节日\t放假\t上班\n春节\t2月12日\t2月20日", 1),
        ("2月12日\n放假\n2月20日\n上班", 2),
        ("2月12日放假\n十月一日放假", 2),
        ("端午节 6月9日 1", 1),
        ("农历8月15日", 1),
        ("1/10/2027", 1),
        ("2027-02-20,1", 1),
        ("关于放假的通知", 1),
    ],
)
def test_line_without_a_date_is_not_skipped_if_it_could_matter(text, line):
    with pytest.raises(DaysUnreadable) as rejected:
        read(text)
    assert rejected.value.facts == {"line": line}


def test_working_days_and_removed_days_have_their_own_defaults():
    assert read("2月20日 春节调休\n2月21日上周四的班", "working_days") == (
        set(),
        days("02-20/02-21"),
    )
    for text in ("2027-02-12 holiday", "2月20日 春节放假调休"):
        with pytest.raises(DaysAmbiguous):
            read(text, "working_days")
    removed = parse_days(DayTexts(YEAR, days_taken_back="取消2月12日放假")).entries
    assert removed == [(date(YEAR, 2, 12), None)]
    with pytest.raises(DaysAmbiguous):
        read("2月5日至12日（2月8日除外）", "days_taken_back")


def test_extension_continues_the_recorded_holiday():
    text, stored = "假期延长至8月20日", CalendarOverrides(frozenset(days("08-16/08-17")))
    entries = parse_days(DayTexts(YEAR, text), stored).entries
    assert entries == [(day, True) for day in sorted(days("08-18/08-20"))]
    assert warnings_of(text, stored=stored) == [(1, "extension_filled", "2027-08-18")]
    assert read(text) == (days("08-20"), set())
    assert warnings_of(text) == [(1, "extension_unknown", "2027-08-20")]


def test_skipped_text_and_wrong_weekdays_are_warnings():
    assert warnings_of("2月12日 春节\n3月1日 团建\n2月20日（周日）上班\n5月1日放假，次日上班") == [
        (2, "text_skipped", "团建"),
        (3, "weekday_differs", "2027-02-20"),
        (4, "text_skipped", "次日上班"),
    ]
    assert warnings_of("5月1日放假，请勿酒驾") == [(1, "text_skipped", "请勿酒驾")]
    assert warnings_of("春节\t2月5日至12日\t2月20日") == [(1, "weekend_off", "2027-02-20")]

"""API errors for the holiday calendar."""

from collections.abc import Mapping
from typing import ClassVar

from shared.kernel.errors import Invalid
from shared.kernel.text import Text


class DaysUnreadable(Invalid):
    """Line ``line`` contains no date, or a date that is not recognized. Write dates as 2027-10-01 or 10月1日至7日. A range
    can cover at most 31 days. If it extends into the next year, give the year at both ends.
    """

    zh = "第 ``line`` 行没有日期，或日期无法识别。请按“10月1日至7日”或“2027-10-01”的格式填写。每段最长31天；跨年的，起止日期均须写明年份。"
    title = Text("日期无法识别", "Date not recognized")


class DaysAmbiguous(Invalid):
    """Line ``line`` could be misread because of “``word``”. Put each date or range on its own line, followed by “off” or
    “working day”.

    ``word`` is the word that could change the meaning of the line. ``reason`` is `changed` (a negation, cancellation or
    change), `open_range` (a period with only one end), `partial` (part of a day, an exception or a group of people) or
    `unclear`.
    """

    zh = "第 ``line`` 行的“``word``”可能造成误读。请每行写一个日期或时段，并在后面注明“放假”或“上班”。"
    title = Text("日期安排的含义不明确", "The line could be misread")
    reasons: ClassVar[Mapping[str, Text]] = {
        "changed": Text(
            "第 ``line`` 行的“``word``”可能改变日期的含义。请只写最终的安排，如“2月11日放假，2月20日上班”。",
            "In line ``line``, “``word``” could change the meaning of a date. Write only the final "
            "arrangement, such as “2027-02-11 off, 2027-02-20 working day”.",
        ),
        "open_range": Text(
            "第 ``line`` 行的“``word``”没有说明起止日期。请写明第一天和最后一天，如“2月5日至12日放假”。",
            "In line ``line``, “``word``” leaves a period open. Give its first and last day, such as "
            "“2027-02-05 to 2027-02-12 off”.",
        ),
        "partial": Text(
            "第 ``line`` 行的“``word``”可能表示例外、部分时段或部分人员。请只写全体人员全天放假或上班的日期，如“2月5日至12日放假”。",
            "In line ``line``, “``word``” could mean an exception, part of a day or a group of people. "
            "List only whole days that apply to everybody, such as “2027-02-05 to 2027-02-12 off”.",
        ),
    }


class DaySaidTwice(Invalid):
    """``day`` is listed twice with different meanings. A date can only be one of the following: a day off, a working
    day, or removed.
    """

    zh = "``day`` 重复出现且安排不一致。同一天只能设为休息日、上班日或撤销登记中的一种。"
    title = Text("同一日期的安排不一致", "Conflicting entries for the same date")
    places = ("/days_off", "/working_days", "/days_taken_back")


class DayIsOver(Invalid):
    """``day`` is in the past and can no longer be changed. Check the year, or leave out this date."""

    zh = "``day`` 已过，不能更改。请核对年份，或删除该日期。"
    title = Text("不能更改过去的日期", "Past dates cannot be changed")
    places = ("/days_off", "/working_days", "/days_taken_back")


class DayTooFar(Invalid):
    """``day`` is too far in the future. You can only record dates in this year and next year."""

    zh = "``day`` 超出范围，只能录入今年和明年的日期。"
    title = Text("日期超出范围", "The date is too far in the future")
    places = ("/days_off", "/working_days", "/days_taken_back")

"""The parser never inverts a day. Texts are generated from a known meaning, without the parser's word lists."""

from datetime import date, timedelta
from random import Random

import pytest

from services.amendments.days_off.domain.parser import DayTexts, parse_days
from services.amendments.days_off.errors import DaysAmbiguous, DaysUnreadable

TEXTS = 1_000


def phrases(text):
    return [one.strip() for one in text.replace("\n", "|").split("|") if one.strip()]


# In a phrase, @ is a date or a range, and # is the name of a holiday.
COMMON = {
    True: phrases("""@放假 | #：@放假调休 | @休息 | @（放假） | @\t休 | @\t#\t休 | @补休 | @不上班 | @为休息日 | 放假：@
        @ # 放假 | @，放假 | @無需上班 | @ off | @ (day off) | @ is not a working day | Closed: @ | @非工作日"""),
    False: phrases("""@上班 | @（补班） | @\t班 | @\t#\t班 | @为工作日 | @不放假 | @照常上班 | @调休上班 | 上班：@ | 补班 @
        @ # 補班 | @，上班 | @不休息 | @ working day | @ (workday) | @ is not a holiday | Working days: @ | @正常办公"""),
}
UNUSUAL = {
    True: phrases("""@取消上班 | @补班取消 | 取消@的补班 | @免于上班 | @毋庸上班 | @严禁上班 | @暂缓复工 | @谢绝办公 | @不得不放假
        @由上班改为放假 | 原定@上班，现放假 | @（原为工作日） | @上班（已作废） | @别来上班 | @唔使返工 | @并非工作日 | @豁免出勤
        @歇一天 | @关门 | @在家 | @上班？否 | @\t上班\t× | @加班补休 | @停班停課 | @上班的安排不再执行 | @不用来公司 | @ 假期
        @ no work | @ work cancelled | @ we don't work | @ office shut | @ instead of a working day | @ never a workday
        @ work suspended | @ nobody is working | @ holiday | @ ex-working day | @ hardly a working day | @上班。此条撤回。"""),
    False: phrases("""@取消放假 | @放假取消 | 撤销@的假期 | @不予放假 | @没有假 | @不得休假 | @不是不上班 | @由放假调整为上班
        原定@放假，现上班 | @（原为休息日） | @放假（已作废） | @照旧 | @全员到岗 | @开门 | @加班 | @上周五的班 | @按周一课表上课
        @（班） | @不休 | @并非假日 | @\t放假\t否 | @恢復營業 | @要返工 | @停止休假 | @休息日照常开门 | @不补休 | @ 工 | @收假 | @按周四作息 |
        @为节前最后一个工作日 | @照常
        @ holiday cancelled | @ no holiday | @ isn't a day off | @ business as usual | @ office open | @ normal hours
        @ everybody works | @ no longer off | @ Arbeitstag | @ open as usual | @放假。此条撤回。| @，全体员工都要来单位干活"""),
}
NOT_A_WHOLE_DAY = phrases("""@下午放假 | @放假半天 | @上午上班 | @仅客服上班 | @女员工放假 | @部分人员上班 | @ half day | @ off after 2 pm
    @（待定） | 如遇台风则@放假 | @以后放假 | @之前上班 | closed before @ | off until @ | @除外 | except @ | @轮休""")
NAMES = phrases("""春节 | 国庆节 | 端午 | 开斋节 | 復活節 | 非洲解放日 | 劳工节 | 公司年会 | 厂庆 | 泼水节 | Diwali | Boxing Day
    Workers' Day | Mid-Autumn Festival | Fête nationale | Day after Christmas""")
FORMATS = phrases(
    "{m}月{d}日 | {y}年{m}月{d}日 | {y}-{m:02}-{d:02} | {y}/{m}/{d} | {m}.{d} | {m}月{d}号（周{w}）"
)
SEPARATORS = ["\n", "\n", "\n", "。", "；", "，", "; ", " "]


def written(random, day):
    weekday = "一二三四五六日"[day.weekday()]
    return random.choice(FORMATS).format(y=day.year, m=day.month, d=day.day, w=weekday)


def dates(random, month):
    """Return one date, a range or a list in ``month``, with its text."""
    first = month + timedelta(days=random.randrange(20))
    last = first + timedelta(days=random.randint(1, 7))
    joint = random.choice([None, None, None, "至", " to ", "～", "、", "和"])
    if joint is None:
        return [first], written(random, first)
    span = [first + timedelta(days=n) for n in range((last - first).days + 1)]
    days = [first, last] if joint in "、和" else span
    return days, written(random, first) + joint + written(random, last)


def generate(random, kinds):
    """Return a field, a text with up to three statements, and its meaning. None means that no status is right."""
    year, default = random.randint(2026, 2035), random.random() < 0.7
    text, meaning = "", {}
    for month in random.sample(range(1, 13), random.randint(1, 3)):
        days, when = dates(random, date(year, month, 1))
        kind, is_off = random.choice(kinds), random.random() < 0.5
        separator = random.choice(SEPARATORS)
        if kind == "bare":
            # Only a line of its own says that a date without a status does not belong to its neighbors.
            phrase, is_off, separator = (
                random.choice(["\n@", "\n@ #", "\n#：@", "\n@（#）"]),
                default,
                "\n",
            )
        elif kind == "partial":
            phrase, is_off, when = random.choice(NOT_A_WHOLE_DAY), None, written(random, days[0])
        else:
            phrase = random.choice((COMMON if kind == "common" else UNUSUAL)[is_off])
        text += phrase.replace("@", when).replace("#", random.choice(NAMES)) + separator
        meaning |= dict.fromkeys(days, is_off)
    return DayTexts(year, **{"days_off" if default else "working_days": text}), meaning


@pytest.mark.parametrize(
    ("kinds", "least_accepted"),
    [
        (["common", "common", "bare"], 0.85),
        (["common", "bare", "unusual", "unusual", "partial"], 0.2),
    ],
    ids=["common wording", "any wording"],
)
def test_text_is_read_as_it_was_meant_or_rejected(kinds, least_accepted):
    random, accepted = Random(11), 0
    for _ in range(TEXTS):
        texts, meaning = generate(random, kinds)
        try:
            entries = parse_days(texts).entries
        except DaysAmbiguous, DaysUnreadable:
            continue
        assert set(entries) == set(meaning.items()), texts
        accepted += 1
    assert accepted / TEXTS >= least_accepted

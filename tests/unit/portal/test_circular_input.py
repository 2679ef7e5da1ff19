"""Pasted recipients, and the text that the builder writes for a reply form."""

import itertools

import pytest

from services.notifications.notices.domain.reply_slip import parse_questions
from services.portal.client.circulars import Question
from services.portal.views.circulars.pasted_names import names_in
from services.portal.views.circulars.slip_text import options_in, repeated_for, slip_text

A, B, C = "北京甲公司", "上海乙公司", "云川市广播、电视中心"
ENGLISH = "Northern Access Co., Ltd."


@pytest.mark.parametrize(
    ("pasted", "names"),
    [
        (f"{A}\n\n{B}\n{A}", [A, B]),
        (f"{A}、{B}，{C}；{A}。", [A, B, C]),
        (f"{ENGLISH}, {A}", [ENGLISH, A]),
        (f"Unknown Co., Ltd., {A}", ["Unknown Co., Ltd.", A]),
        (f"1. {A}\n2、{B}\n（3）{C}", [A, B, C]),
        (f"{A} {B}", [A, B]),
        (f"单位名称\n{A}\n甲", [A, "甲"]),
        (f'序号\t单位\t联系人\n1\t{A}\t王敏\n2\t"{B}"\t李强\n3\t错字\t张伟', [A, B, "错字"]),
        (f"{A}\t广州丙公司\t{B}", [A, "广州丙公司", B]),
        ("甲\t乙", ["甲", "乙"]),
        ("91110108MA01ABCD2X、110108000000001", ["91110108MA01ABCD2X", "110108000000001"]),
    ],
)
def test_pasted_names_are_separated(pasted, names):
    assert names_in(pasted, {A, B, C, ENGLISH}.__contains__) == names


def question(text, kind="text", options=(), repeated=False):
    return Question(text=text, kind=kind, options=list(options), repeated=repeated)


def words(text):
    return "".join(filter(str.isalnum, text))


TEXTS = (
    "姓名",
    "姓名：",
    "时间：上午/下午",
    "附件: file",
    "每人",
    "Each comment:",
    "9:00 到达",
    "见 https://a.example/b",
    "A:b/c",
)


@pytest.mark.parametrize(
    ("text", "kind"), list(itertools.product(TEXTS, ("text", "number", "file", "choice")))
)
def test_the_api_reads_each_question_with_its_type_and_all_its_words(text, kind):
    options = ["5/20 上午", "□ 线上", "https://a.example"] if kind == "choice" else []
    slip = slip_text([question(text, kind, options), question("手机", repeated=True)], "comment")
    first, second = parse_questions(slip)
    assert (words(first.text), first.kind, first.repeated) == (words(text), kind, False)
    assert list(map(words, first.options)) == list(map(words, options))
    assert (second.text, second.repeated, repeated_for(slip)) == ("手机", True, "comment")


def test_a_colon_that_the_api_reads_as_text_stays():
    assert slip_text([question("备注：请注明车次")], "person") == "备注：请注明车次"


@pytest.mark.parametrize(
    ("typed", "options"),
    [
        ("是/否", ["是", "否"]),
        ("单间、合住", ["单间", "合住"]),
        ("5/20\n\n5/21\n5/20", ["5/20", "5/21"]),
    ],
)
def test_options_are_on_separate_lines_or_on_one(typed, options):
    assert options_in(typed) == options

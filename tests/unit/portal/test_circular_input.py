"""Pasted recipients, and the text that the builder writes for a reply form."""

from dataclasses import asdict

import httpx
import pytest
import wtforms
from hypothesis import given, settings
from hypothesis import strategies as st

from services.notifications.notices.domain.reply_slip import parse_questions
from services.portal.api import Api, Visitor
from services.portal.client.notifications.circulars import ReplyFormQuestion
from services.portal.client.root import Client
from services.portal.views.circulars.pasted_names import names_in
from services.portal.views.circulars.recipients import RecipientsField
from services.portal.views.circulars.slip_text import options_in, repeated_for, slip_text
from shared.slips.lines import clean_option, clean_question
from tests.support.checks.cost import executed_lines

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


async def test_pasted_names_are_not_separated_on_the_event_loop():
    class Form(wtforms.Form):
        recipients = RecipientsField("Recipients")

    ids = [f"mem_{number:032}" for number in range(100)]
    field = Form(recipients="、".join(ids)).recipients
    no_members = httpx.MockTransport(
        lambda _request: httpx.Response(200, json={"items": [], "next_cursor": None})
    )

    async with httpx.AsyncClient(transport=no_members, base_url="http://api.test") as http:
        with executed_lines("circulars/pasted_names") as on_event_loop:
            await field.prepare(Client(Api(http, Visitor(), "en")))

    assert field.ids == ids
    assert on_event_loop.value == 0


def question(text, kind="text", options=(), repeated=False, **rules):
    return ReplyFormQuestion(
        text=text, kind=kind, options=list(options), repeated=repeated, **rules
    )


PIECES = [
    *"/／□☐○①②：:（）()【】“”{}\\、，_＿ 31甲a",
    *(
        "每人",
        "each comment",
        "数字",
        "file",
        "（可多选）",
        "A.",
        "B.",
        "3/15",
        "9：00",
        "元/晚",
        "https://",
    ),
]
LABELS = st.lists(st.sampled_from(PIECES) | st.characters(), min_size=1, max_size=5).map("".join)


@st.composite
def questions(draw):
    text = draw(LABELS.map(clean_question).filter(bool))
    kind = draw(st.sampled_from(("choice", "choice", "text", "number", "file")))
    if kind != "choice":
        return question(text, kind)
    options = st.lists(LABELS.map(clean_option).filter(bool), min_size=2, max_size=4, unique=True)
    rules = draw(st.sampled_from([{}, {"multiple": True}, {"multiple": True, "max_answers": 2}]))
    return question(text, kind, draw(options), required=draw(st.booleans()), **rules)


@settings(max_examples=150)
@given(questions(), st.sampled_from(("person", "comment")))
def test_the_api_reads_exactly_the_questions_that_the_builder_writes(first, unit):
    entered = [first, question("手机号码", repeated=True)]
    slip = slip_text(entered, unit)
    assert [question(**asdict(one)) for one in parse_questions(slip)] == entered
    assert repeated_for(slip) == unit


@pytest.mark.parametrize(
    ("entered", "line"),
    [
        (question("备注：请注明车次"), "备注：请注明车次"),
        (question("住宿", "choice", ["单间（480元/晚）", "不住"]), "住宿：单间（480元/晚）/不住"),
        (question("方式", "choice", ["线上/线下", "不参加"]), "方式：□线上/线下 □不参加"),
        (question("论坛", "choice", ["甲", "乙"], multiple=True), "论坛：甲/乙（可多选）"),
        (question("时间：上午/下午"), '{"text": "时间：上午/下午", "kind": "text"}'),
    ],
)
def test_the_builder_writes_the_simplest_line(entered, line):
    assert slip_text([entered], "person") == line


@pytest.mark.parametrize(
    ("typed", "options"),
    [
        ("是/否", ["是", "否"]),
        ("单间、合住", ["单间", "合住"]),
        ("单间（480元/晚）、不住", ["单间（480元/晚）", "不住"]),
        ("□线上/线下 □不参加", ["线上/线下", "不参加"]),
        ("5/20\n\n5/21\n5/20", ["5/20", "5/21"]),
    ],
)
def test_options_are_on_separate_lines_or_on_one(typed, options):
    assert options_in(typed) == options

"""Parsing a circular's reply slip from plain text, and validating replies against its questions."""

from datetime import UTC, datetime

import pytest

from services.notifications.circulars.domain.reply import (
    MAX_REPLY_FILES,
    Answers,
    ReplyFile,
    build_reply,
    check_can_add_file,
    with_questions,
)
from services.notifications.circulars.errors import ReplyIncorrect, TooManyReplyFiles
from services.notifications.notices.domain.notice import Wording
from services.notifications.notices.domain.reply_slip import IssuedSlip, parse_questions
from shared.slips.lines import AnswerKind, ReplySlipQuestion

SLIP = "来否：来／不来\n人数：数字\n盖章/签字：文件\n发票抬头：____\n\n每人：\n姓名"
CHOICE = AnswerKind.CHOICE
QUESTIONS = (
    ReplySlipQuestion("来否", CHOICE, ("来", "不来")),
    ReplySlipQuestion("人数", AnswerKind.NUMBER),
    ReplySlipQuestion("盖章/签字", AnswerKind.FILE),
    ReplySlipQuestion("发票抬头"),
    ReplySlipQuestion("姓名", repeated=True),
)
FILES = [ReplyFile(id, "回执.pdf", 1, "a" * 64) for id in ("doc_1", "doc_2")]
NOW = datetime(2026, 10, 9, tzinfo=UTC)


def test_each_line_is_a_question() -> None:
    assert parse_questions(SLIP) == QUESTIONS
    assert parse_questions(" \n每人\n____") is None
    assert parse_questions("电话\n每人\n电话") == (
        ReplySlipQuestion("电话"),
        ReplySlipQuestion("电话 (2)", repeated=True),
    )


def test_a_reply_drops_empty_rows_and_unreferenced_files() -> None:
    given: Answers = [{"来否": "来", "人数": "２", "盖章/签字": "doc_2"}, {}, {"姓名": "doc_1"}]
    reply = build_reply(QUESTIONS, given, FILES, NOW, by_office=False)
    assert reply.answers == [{"来否": "来", "人数": 2, "盖章/签字": "doc_2"}, {"姓名": "doc_1"}]
    assert reply.files == (FILES[1],)


@pytest.mark.parametrize(
    ("given", "pointer", "code"),
    [
        ([{"姓名": "甲"}], "/answers/0/来否", "answer_missing"),
        ([{"来否": "也许"}], "/answers/0/来否", "not_a_choice"),
        ([{"来否": "来", "人数": "两人"}], "/answers/0/人数", "not_a_number"),
        ([{"来否": "来", "人数": -1}], "/answers/0/人数", "not_a_number"),
        ([{"来否": "来", "人数": "9" * 5000}], "/answers/0/人数", "not_a_number"),
        ([{"来否": "来", "盖章/签字": "doc_3"}], "/answers/0/盖章~1签字", "not_a_file"),
        ([{"来否": ["来", "不来"]}], "/answers/0/来否", "one_answer_only"),
        ([{"来否": "来\n不来"}], "/answers/0/来否", "not_a_choice"),
        ([{"来否": "来"}, {"人数": 2}], "/answers/1", "question_unknown"),
    ],
)
def test_an_invalid_answer_is_rejected_with_a_pointer_and_code(
    given: Answers, pointer: str, code: str
) -> None:
    with pytest.raises(ReplyIncorrect) as refused:
        build_reply(QUESTIONS, given, FILES, NOW, by_office=False)
    assert refused.value.errors == [{"pointer": pointer, "code": code}]


def test_uploads_are_limited_in_number_and_require_a_file_question() -> None:
    check_can_add_file(QUESTIONS, MAX_REPLY_FILES - 1)
    for questions, count in ((QUESTIONS, MAX_REPLY_FILES), (QUESTIONS[:2], 0)):
        with pytest.raises(TooManyReplyFiles):
            check_can_add_file(questions, count)


FORUMS = ReplySlipQuestion("分论坛", CHOICE, ("数据", "安全、合规", "出海"), multiple=True)


@pytest.mark.parametrize(
    ("given", "stored"),
    [
        (["出海", "数据", "出海"], "数据\n出海"),
        ("出海\n安全、合规", "安全、合规\n出海"),
        ("安全、合规", "安全、合规"),
    ],
)
def test_several_options_are_stored_as_one_text_in_the_order_of_the_slip(given, stored):
    reply = build_reply([FORUMS], [{"分论坛": given}], [], NOW, by_office=False)
    assert reply.answers == [{"分论坛": stored}]


@pytest.mark.parametrize(
    ("given", "code"), [([], "answer_missing"), (["数据", "其他"], "not_a_choice")]
)
def test_a_required_multiple_choice_needs_options_of_the_slip(given, code):
    with pytest.raises(ReplyIncorrect) as refused:
        build_reply([FORUMS], [{"分论坛": given}], [], NOW, by_office=False)
    assert refused.value.errors == [{"pointer": "/answers/0/分论坛", "code": code}]


def test_the_notice_text_says_once_that_several_options_can_be_chosen():
    questions = parse_questions("论坛：甲/乙（可多选）\n晚宴（多选）：丙/丁\n来否：是/否")
    body = with_questions(Wording("正文", "Text"), questions)
    assert body.zh.endswith("论坛（可多选）；晚宴（多选）；来否")
    assert body.en.endswith("论坛 (select all that apply); 晚宴（多选）; 来否")


PROFIT = parse_questions("利润：小数")


@pytest.mark.parametrize(
    ("given", "stored"),
    [
        ("356.8", "356.8"),
        (-35, "-35"),
        ("－３５．５０", "-35.50"),
        ("+007", "7"),
        ("-1,356.85", "-1356.85"),
        ("-0.0", "0.0"),
        ("999999999999999", "999999999999999"),
        ("99999999999.9999", "99999999999.9999"),
    ],
)
def test_a_decimal_is_stored_as_a_plain_string(given, stored):
    reply = build_reply(PROFIT, [{"利润": given}], [], NOW, by_office=False)
    assert reply.answers == [{"利润": stored}]


@pytest.mark.parametrize(
    "given",
    ["1.23456", "1" * 16, "1234567890123.456", "1e3", "NaN", "3,5", "0,125", "1,2345", "5万", "-"],
)
def test_a_decimal_has_only_up_to_15_digits_and_4_places(given):
    with pytest.raises(ReplyIncorrect) as refused:
        build_reply(PROFIT, [{"利润": given}], [], NOW, by_office=False)
    assert refused.value.errors == [{"pointer": "/answers/0/利润", "code": "not_a_decimal"}]


def test_only_the_unchanged_text_of_a_corrected_circular_keeps_its_questions():
    issued = IssuedSlip(
        "日期：3/15、\u200b3/16", (ReplySlipQuestion("日期", CHOICE, ("3", "15、3", "16")),)
    )
    assert parse_questions("日期：3/15、3/16", issued) == issued.questions
    assert parse_questions("日期：3/15、3/17", issued)[0].options == ("3/15", "3/17")
    assert parse_questions(None, issued) is None


@pytest.mark.parametrize("given", ["1,200", "１，２００"])
def test_a_whole_number_can_have_thousands_separators(given):
    reply = build_reply(QUESTIONS, [{"来否": "来", "人数": given}], [], NOW, by_office=False)
    assert reply.answers[0]["人数"] == 1200


RULES = parse_questions(
    """进度：已完成/未完成
    {"text": "联系人", "required": true}
    {"text": "盖章件", "kind": "file", "required_if": ["已完成"], "max_answers": 2}
    候选人（最多选2项）：甲/乙/丙
    每人
    {"text": "姓名", "required_if": ["已完成"]}
    职务"""
)
UNFINISHED = {"进度": "未完成", "联系人": "王敏"}
FINISHED = {"进度": "已完成", "联系人": "王敏", "盖章件": "doc_1"}
PAGES = [*FILES, ReplyFile("doc_3", "回执.pdf", 1, "a" * 64)]


def errors_of(given, *, by_office=False):
    try:
        build_reply(RULES, given, PAGES, NOW, by_office=by_office)
    except ReplyIncorrect as refused:
        return [(error["pointer"], error["code"]) for error in refused.errors]
    return []


@pytest.mark.parametrize(
    ("given", "missing"),
    [
        ([UNFINISHED], []),
        ([{"进度": "未完成"}], ["0/联系人"]),
        ([UNFINISHED | {"进度": "已完成", "姓名": "李强"}], ["0/盖章件"]),
        ([FINISHED], ["0/姓名"]),
        ([FINISHED, {}, {"姓名": "李强"}], []),
        ([FINISHED | {"姓名": "李强"}, {"职务": "法务"}], ["1/姓名"]),
    ],
    ids=["not triggered", "always", "triggered", "no row", "blank rows", "incomplete row"],
)
def test_a_member_must_give_the_required_answers(given, missing):
    assert errors_of(given) == [(f"/answers/{place}", "answer_missing") for place in missing]


def test_the_office_may_leave_required_answers_empty():
    assert errors_of([{"进度": "已完成"}], by_office=True) == []


def test_an_invalid_answer_is_not_also_called_missing():
    given = [FINISHED | {"盖章件": "doc_9", "姓名": "李强"}]
    assert errors_of(given) == [("/answers/0/盖章件", "not_a_file")]


@pytest.mark.parametrize(
    ("question", "chosen"),
    [("候选人（最多选2项）", ["甲", "乙", "丙"]), ("盖章件", ["doc_1", "doc_2", "doc_3"])],
)
def test_an_answer_has_at_most_the_maximum_of_options_or_files(question, chosen):
    assert errors_of([UNFINISHED | {question: chosen[:2]}]) == []
    assert errors_of([UNFINISHED | {question: chosen}], by_office=True) == [
        (f"/answers/0/{question}", "too_many_answers")
    ]


def test_several_files_keep_the_order_in_which_they_were_given():
    given = [UNFINISHED | {"盖章件": ["doc_2", "doc_1", "doc_2"]}]
    reply = build_reply(RULES, given, PAGES, NOW, by_office=False)
    assert (reply.answers[0]["盖章件"], reply.files) == ("doc_2\ndoc_1", tuple(FILES))


def test_a_file_question_without_a_maximum_takes_one_file():
    with pytest.raises(ReplyIncorrect):
        build_reply(
            QUESTIONS, [{"来否": "来", "盖章/签字": "doc_1\ndoc_2"}], FILES, NOW, by_office=False
        )


def test_a_slip_that_was_issued_without_a_limit_keeps_taking_every_option():
    slip = "候选人（最多选2项）：甲/乙/丙"
    issued = ReplySlipQuestion("候选人（最多选2项）", CHOICE, ("甲", "乙", "丙"), multiple=True)
    questions = parse_questions(slip, IssuedSlip(slip, (issued,)))

    reply = build_reply(questions, [{issued.text: ["甲", "乙", "丙"]}], [], NOW, by_office=False)

    assert reply.answers == [{issued.text: "甲\n乙\n丙"}]

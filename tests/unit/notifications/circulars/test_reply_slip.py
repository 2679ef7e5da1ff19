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
        ("-0.0", "0.0"),
        ("999999999999999", "999999999999999"),
        ("99999999999.9999", "99999999999.9999"),
    ],
)
def test_a_decimal_is_stored_as_a_plain_string(given, stored):
    reply = build_reply(PROFIT, [{"利润": given}], [], NOW, by_office=False)
    assert reply.answers == [{"利润": stored}]


@pytest.mark.parametrize(
    "given", ["1.23456", "1" * 16, "1234567890123.456", "1e3", "NaN", "3,5", "5万", "-"]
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

"""Parsing a circular's reply slip from plain text, and validating replies against its questions."""

from datetime import UTC, datetime

import pytest

from services.notifications.circulars.domain.reply import (
    MAX_REPLY_FILES,
    Answers,
    ReplyFile,
    build_reply,
    check_can_add_file,
)
from services.notifications.circulars.errors import ReplyIncorrect, TooManyReplyFiles
from services.notifications.notices.domain.reply_slip import AnswerKind, Question, parse_questions

SLIP = "来否：来／不来\n人数：数字\n盖章/签字：文件\n发票抬头：____\n\n每人：\n姓名"
CHOICE = AnswerKind.CHOICE
QUESTIONS = (
    Question("来否", CHOICE, ("来", "不来")),
    Question("人数", AnswerKind.NUMBER),
    Question("盖章/签字", AnswerKind.FILE),
    Question("发票抬头"),
    Question("姓名", repeated=True),
)
FILES = [ReplyFile(id, "回执.pdf", 1, "a" * 64) for id in ("doc_1", "doc_2")]
NOW = datetime(2026, 10, 9, tzinfo=UTC)


def test_each_line_is_a_question() -> None:
    assert parse_questions(SLIP) == QUESTIONS
    assert parse_questions(" \n每人\n____") is None
    assert parse_questions("电话\n每人\n电话") == (
        Question("电话"),
        Question("电话 (2)", repeated=True),
    )


@pytest.mark.parametrize(
    ("line", "question"),
    [
        ("Here by 9:30: yes/no", Question("Here by 9:30", CHOICE, ("yes", "no"))),
        ("场次:9:30/14:00", Question("场次", CHOICE, ("9:30", "14:00"))),
        ("住宿：□单住 □合住", Question("住宿", CHOICE, ("单住", "合住"))),
        ("参会人员：姓名、职务", Question("参会人员：姓名、职务")),
        ("意见：见 https://example.org/a", Question("意见：见 https://example.org/a")),
        ('是否同意"草案"', Question("是否同意“草案”")),
    ],
)
def test_common_question_formats_are_parsed(line: str, question: Question) -> None:
    assert parse_questions(line) == (question,)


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

"""The names of reply files in an archive are safe and unique, and tell the member, the row and the question."""

import pytest

from services.notifications.notices.domain.reply_slip import parse_questions
from shared.slips.file_names import ReplyFileNames


def names_of(member: str, *titles: str, question: str = "问") -> list[str]:
    files = {f"doc_{number}": title for number, title in enumerate(titles)}
    names = ReplyFileNames(parse_questions(f"{question}：文件"))
    return list(names.add_reply(member, [{question: "\n".join(files)}], files).values())


def test_a_name_has_the_question_and_the_row_of_a_repeated_one() -> None:
    questions = parse_questions("盖章/签字：文件\n每人\n姓名\n照片：文件")
    answers = [{"盖章/签字": "a", "照片": "b"}, {"姓名": "c"}, {"照片": "c"}]

    names = ReplyFileNames(questions).add_reply("甲", answers, dict.fromkeys("abc", "image.jpg"))

    assert names == {
        "a": "甲_盖章_签字_image.jpg",
        "b": "甲_第1行_照片_image.jpg",
        "c": "甲_第3行_照片_image.jpg",
    }


@pytest.mark.parametrize(
    ("member", "title", "expected"),
    [
        ("甲（北京）公司", "回执.pdf", "甲（北京）公司_问_回执.pdf"),
        ("甲", "回执", "甲_问_回执"),
        ("../甲", "../../etc/passwd", "甲_问_etc_passwd"),
        ("甲/乙", "C:\\临时\\a?.doc", "甲_乙_问_C__临时_a.doc"),
        ("甲", "..／回执.pdf", "甲_问_回执.pdf"),
        ("甲\n", "a\x00\u202efdp.exe", "甲_问_afdp.exe"),
        ("甲", "回执. .", "甲_问_回执"),
        ("..", ".pdf", "单位_问_附件.pdf"),
        ("CON", "a.pdf", "CON_问_a.pdf"),
        ("nul.com", "a.pdf", "_nul.com_问_a.pdf"),
        ("COM1 .cn", "a.pdf", "_COM1 .cn_问_a.pdf"),
    ],
)
def test_a_name_is_safe(member: str, title: str, expected: str) -> None:
    assert names_of(member, title) == [expected]


@pytest.mark.parametrize("character", ["a", "甲", "𠮷"])
def test_a_long_name_is_shortened_and_keeps_its_extension(character: str) -> None:
    (name,) = names_of(character * 200, f"{character * 195}.docx", question=character * 200)
    assert name.endswith(f"{character}.docx")
    assert len(name) <= 160
    assert len(name.encode()) <= 225


def test_names_are_unique_regardless_of_case_and_normalization() -> None:
    assert names_of("甲", "é (2).pdf", "é.pdf", "É.PDF", "e\u0301.pdf", "é (3).pdf") == [
        "甲_问_é (2).pdf",
        "甲_问_é.pdf",
        "甲_问_É (3).PDF",
        "甲_问_é (4).pdf",
        "甲_问_é (3) (2).pdf",
    ]

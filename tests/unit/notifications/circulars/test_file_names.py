"""The names of reply files in an archive are safe, unique and start with the member's name."""

import pytest

from services.notifications.circulars.domain.file_names import ReplyFileNames


@pytest.mark.parametrize(
    ("member", "title", "expected"),
    [
        ("甲（北京）公司", "回执.pdf", "甲（北京）公司_回执.pdf"),
        ("甲", "回执", "甲_回执"),
        ("../甲", "../../etc/passwd", "甲_etc_passwd"),
        ("甲/乙", "C:\\临时\\a?.doc", "甲_乙_C__临时_a.doc"),
        ("甲", "..／回执.pdf", "甲_回执.pdf"),
        ("甲\n", "a\x00\u202efdp.exe", "甲_afdp.exe"),
        ("甲", "回执. .", "甲_回执"),
        ("..", ".pdf", "单位_附件.pdf"),
        ("CON", "a.pdf", "CON_a.pdf"),
        ("nul.com", "a.pdf", "_nul.com_a.pdf"),
        ("COM1 .cn", "a.pdf", "_COM1 .cn_a.pdf"),
    ],
)
def test_a_name_is_safe(member: str, title: str, expected: str) -> None:
    assert ReplyFileNames().add(member, title) == expected


@pytest.mark.parametrize("character", ["a", "甲", "𠮷"])
def test_a_long_name_is_shortened_and_keeps_its_extension(character: str) -> None:
    name = ReplyFileNames().add(character * 200, f"{character * 195}.docx")
    assert name.endswith(f"{character}.docx")
    assert len(name) <= 110
    assert len(name.encode()) <= 240


def test_names_are_unique_regardless_of_case_and_normalization() -> None:
    names = ReplyFileNames()
    titles = ["é (2).pdf", "é.pdf", "É.PDF", "e\u0301.pdf", "é (3).pdf"]
    assert [names.add("甲", title) for title in titles] == [
        "甲_é (2).pdf",
        "甲_é.pdf",
        "甲_É (3).PDF",
        "甲_é (4).pdf",
        "甲_é (3) (2).pdf",
    ]

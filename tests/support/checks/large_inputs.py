"""The most expensive inputs that the limits allow. The benchmark measures them, and tests count the work that they
cause.
"""

import json
import random
from collections.abc import Iterator
from itertools import islice, product
from string import ascii_letters
from typing import Any

from deploy.demo.member_list import invented_identifier, invented_member_list
from shared.kernel.chinese_numerals import chinese
from tests.unit.membership.imports.workbook import workbook

ARTICLES, INSERTED = 100, 200
SENTENCE = "成员单位应当遵守国家有关法律和行业规范，接受社会监督"


def as_json(body: object) -> bytes:
    return json.dumps(body, ensure_ascii=False, separators=(",", ":")).encode()


def prose(length: int, shift: int = 0) -> str:
    """Return a Chinese sentence of ``length`` characters. Each ``shift`` produces a different sentence."""
    return (SENTENCE * (length // len(SENTENCE) + 2))[shift : shift + length - 1] + "。"


def names(count: int) -> list[str]:
    """Return ``count`` distinct two-letter names."""
    return ["".join(letters) for letters in islice(product(ascii_letters, repeat=2), count)]


def convention(characters: int, articles: int = ARTICLES) -> str:
    """Return a convention text of about ``characters`` characters, in ten chapters. Each article has four items."""
    length = characters // (5 * articles) - 8

    def lines() -> Iterator[str]:
        for number in range(articles):
            if number % (articles // 10) == 0:
                yield f"第{chinese(number * 10 // articles + 1)}章 规定"
            yield f"第{chinese(number + 1)}条 {prose(length)[:-1]}："
            yield from (f"（{item}）{prose(length)}" for item in "一二三四")

    return "\n".join(lines())


def proposal(changes: list[dict[str, Any]]) -> dict[str, Any]:
    return {
        "base_version": 1,
        "changes": changes,
        "title": {"zh": "全面修订"},
        "reasons": {"zh": "理由。"},
    }


def insertions(length: int = 1_500) -> list[dict[str, Any]]:
    """Return proposal changes that add the maximum number of articles to the text from ``convention()``."""
    numbers = range(ARTICLES + 1, ARTICLES + INSERTED + 1)
    return [{"kind": "insert", "id": f"art_{n}", "texts": {"zh": prose(length)}} for n in numbers]


def replacements() -> list[dict[str, Any]]:
    """Return proposal changes that replace 200 items of ``convention()`` with texts made of the same characters."""
    ids = [f"art_{number}_{item}" for number in range(51, 101) for item in (1, 2, 3, 4)]
    return [{"kind": "replace", "id": id, "texts": {"zh": prose(1_500)[::-1]}} for id in ids]


def reply_slip(questions: int = 1_000) -> str:
    """Return a circular's reply form (reply slip) whose questions can all be answered in every row."""
    return "\n".join(["每人", *names(questions)])


def answers(value: object, rows: int = 110) -> dict[str, Any]:
    """Return a reply that answers every question of ``reply_slip()`` with ``value``, in ``rows`` rows."""
    return {"answers": [dict.fromkeys(names(1_000), value)] * rows}


EQUAL_LINES = "姓名\n" * 6_600


def merged_notes(rows: int = 3_000, notes: int = 20) -> bytes:
    """Return a valid member list as an Excel file under 300 kB, with long notes in cells merged across all rows."""
    header, *members = (line.split(",") for line in _plain_list(rows).splitlines())
    width = len(header)
    header += [f"说明{number}" for number in range(notes)]
    members[0] += [prose(32_000, shift) for shift in range(notes)]

    def merge(book: Any) -> None:
        for column in range(width + 1, width + notes + 1):
            letter = book.active.cell(1, column).column_letter
            book.active.merged_cells.add(f"{letter}2:{letter}{rows + 1}")

    return workbook(header, *members, shaped=merge)


def _plain_list(rows: int) -> str:
    rng = random.Random(1)
    lines = (
        f"示例{number}有限公司,{invented_identifier(rng)},product_maker,张磊,a@unit.example,2014-08-21"
        for number in range(rows)
    )
    header = "legal_name_zh,identifier,sectors,legal_representative,contact_email,acceded_on"
    return "\n".join([header, *lines])


def wide_list(size: int, rows: int) -> bytes:
    """Return a valid member list as a CSV file of almost ``size`` bytes, most of them in 90 ignored columns."""
    header, *members = invented_member_list(rows, seed=2).decode().splitlines()
    cell = "x" * ((size // rows - 400) // 90 - 1)
    lines = [",".join([header, *names(90)]), *(",".join([m, *[cell] * 90]) for m in members)]
    return "\n".join(lines).encode()


def many_cells(size: int) -> bytes:
    """Return a headerless CSV file of almost ``size`` bytes with as many cells as possible."""
    line = ",".join(["ab"] * 69).encode() + b"\n"
    return line * min(size // len(line), 99_000)


def combining_marks(size: int) -> str:
    """Return about ``size`` bytes of combining marks, in the order that is slowest for Unicode normalization."""
    return "a" + "\u0301" * (size // 4 - 50) + "\u0316" * (size // 4 - 50)


def bounce(size: int) -> bytes:
    """Return an e-mail delivery status report of almost ``size`` bytes that lists many failed addresses."""
    failure = "Final-Recipient: rfc822; n{:05}@unit.example\nAction: failed\nStatus: 5.1.1\n\n"
    failures = (failure.format(number) for number in range(size // len(failure) - 10))
    return f"Content-Type: message/delivery-status\n\n{''.join(failures)}".encode()

"""Reads a typed or pasted text as paragraphs, headings and tables. Pages, Word files and e-mails share this rule."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import ClassVar, Literal

_HAN = re.compile("[\u4e00-\u9fff]")
_HEADING = re.compile("[一二三四五六七八九十]+、[^。]{1,24}")
_LIST_ITEM = re.compile(r"(?:[(（]?\w{1,3}[.．、)）]|\W)\t[^\t]*")
"""Word puts a tab after the number or bullet of an item."""
_GREETINGS = ("各", "尊敬的", "Dear ", "To ")
_MAX_SALUTATION_LENGTH = 40


@dataclass(frozen=True)
class DocumentLink:
    """The words of a paragraph that are a link on screen."""

    words: str
    href: str


@dataclass(frozen=True)
class Paragraph:
    """A paragraph of plain text.

    Only ``text`` and ``heading`` are indented. ``language`` is set if it may not be the document's.
    ``links_addresses`` makes its web addresses links on screen.
    """

    kind: ClassVar = "paragraph"

    text: str
    style: Literal["text", "flush", "small", "heading", "addressee"] = "text"
    language: str = ""
    link: DocumentLink | None = None
    links_addresses: bool = False


@dataclass(frozen=True)
class Table:
    """A table with borders. An empty cell is filled in by hand.

    Without ``headings``, each row is a label and its value. The columns of a list are as wide as their texts, and it
    can continue on the next page. ``links_addresses`` makes its web addresses links on screen.
    """

    kind: ClassVar = "table"

    rows: Sequence[Sequence[str]]
    headings: Sequence[str] = ()
    is_list: bool = False
    links_addresses: bool = False


DocumentBlock = Paragraph | Table


def paragraphs(text: str) -> list[Paragraph]:
    """Split a user's text into paragraphs, one for each line that is not blank."""
    lines = filter(None, map(str.strip, text.splitlines()))
    return [Paragraph(line, language="zh" if _is_chinese(line) else "") for line in lines]


def _is_chinese(line: str) -> bool:
    """Check whether a line is Chinese. An English line with a Chinese name in it is not."""
    return len(_HAN.findall(line)) > len(re.findall("[A-Za-z]+", line))


def letter_text(text: str) -> list[DocumentBlock]:
    """Split a whole letter into blocks, and recognize its salutation, headings such as 一、时间, and pasted tables."""
    blocks: list[DocumentBlock] = []
    for _has_tabs, group in groupby(text.splitlines(), lambda line: "\t" in line):
        blocks += _with_table(list(group))

    is_second_a_table = len(blocks) > 1 and isinstance(blocks[1], Table)
    for index, block in enumerate(blocks):
        if isinstance(block, Table):
            continue
        if _HEADING.fullmatch(block.text.rstrip("：:")):
            blocks[index] = replace(block, style="heading")
        elif index == 0 and _is_salutation(block.text, precedes_table=is_second_a_table):
            blocks[index] = replace(block, style="flush")
    return blocks


def _is_salutation(line: str, *, precedes_table: bool) -> bool:
    """Check whether a letter's first line is its salutation. Before a table, it must start with a known greeting."""
    return (
        len(line) < _MAX_SALUTATION_LENGTH
        and line.endswith(("：", ":", ","))
        and (line.startswith(_GREETINGS) or not precedes_table)
    )


def _with_table(lines: Sequence[str]) -> list[DocumentBlock]:
    """Turn lines into paragraphs, with one table from the first row to the last if there are several rows.

    A row has tabs between its cells. An indented line or a list item does not start a table.
    """
    row_indexes = [index for index, line in enumerate(lines) if "\t" in line.lstrip()]
    start = next((index for index in row_indexes if _can_start_table(lines[index])), None)
    if start is None or start == row_indexes[-1]:
        return [*paragraphs("\n".join(lines))]

    end = row_indexes[-1] + 1
    before = paragraphs("\n".join(lines[:start]))
    after = paragraphs("\n".join(lines[end:]))
    return [*before, _pasted_table(lines[start:end]), *after]


def _can_start_table(line: str) -> bool:
    content = line.strip()
    return "\t" in content and not _LIST_ITEM.fullmatch(content)


def _pasted_table(lines: Sequence[str]) -> Table:
    """Make a table of rows that were pasted from a spreadsheet. The first row holds the headings."""
    rows = [[cell.strip() for cell in line.rstrip().split("\t")] for line in lines]
    width = max(map(len, rows))
    padded_rows = [row + [""] * (width - len(row)) for row in rows]
    headings, *body = padded_rows
    return Table(body, headings, is_list=True)


def circular_text(text: str) -> list[DocumentBlock]:
    """Split a circular's body into blocks whose web addresses are links.

    Other texts get no such links, because they quote what members wrote.
    """
    return [replace(block, links_addresses=True) for block in letter_text(text)]

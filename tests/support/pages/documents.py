"""Reads documents as their users get them: on a page, and as a Word file. The reader does not use python-docx."""

import re
from dataclasses import dataclass
from io import BytesIO
from zipfile import ZipFile

from docx2python import docx2python
from lxml import html


@dataclass(frozen=True)
class WordFile:
    """``lines`` are the paragraphs and table cells that are not empty. ``source`` joins all parts of the file."""

    lines: list[str]
    footer: str
    properties: dict[str, str | None]
    source: str

    @property
    def text(self) -> str:
        return "\n".join(self.lines)


def read_word(content: bytes) -> WordFile:
    with docx2python(BytesIO(content)) as file, ZipFile(BytesIO(content)) as archive:
        return WordFile(
            [line for line in _flattened(file.body) if line.strip()],
            "".join(_flattened(file.footer)),
            file.core_properties,
            "".join(archive.read(name).decode(errors="ignore") for name in archive.namelist()),
        )


def _flattened(nested) -> list[str]:
    return (
        [nested]
        if isinstance(nested, str)
        else [line for one in nested for line in _flattened(one)]
    )


def printed_text(page: str) -> str:
    """Return the text of the documents on a page, without white space."""
    return squeezed(
        "".join(one.text_content() for one in html.fromstring(page).find_class("paper"))
    )


@dataclass(frozen=True)
class PrintedPaper:
    """A paper on a page. ``body`` has a line for each paragraph and table row, without the remark and the notes."""

    body: list[str]
    remark: str
    notes: list[str]
    has_notes_first: bool

    @property
    def corrections(self) -> list[str]:
        """The notes that mark replaced text."""
        return [note for note in self.notes if re.search("Correction: |更正说明：", note)]


_LINES = (
    ".//*[self::p or self::h2 or self::h3 or self::tr or self::svg]"
    "[not(@class='remark' or parent::*[@class='later-notes'])]"
)


def printed_papers(page: str) -> list[PrintedPaper]:
    papers = []
    for paper in html.fromstring(page).find_class("paper"):
        notes = [_line(note) for note in paper.xpath(".//*[@class='later-notes']/p")]
        papers.append(
            PrintedPaper(
                body=[_line(block) for block in paper.xpath(_LINES)],
                remark="".join(map(_line, paper.find_class("remark"))),
                notes=notes[1:],  # the first line is their heading
                has_notes_first=bool(paper.xpath("*[@class='sheet']/*[@class='later-notes']")),
            )
        )
    return papers


def _line(element: html.HtmlElement) -> str:
    cells = element if element.tag == "tr" else [element]
    return " | ".join(" ".join(cell.text_content().split()) for cell in cells)


def squeezed(text: str) -> str:
    return re.sub(r"\s", "", text)

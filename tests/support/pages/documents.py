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


def squeezed(text: str) -> str:
    return re.sub(r"\s", "", text)

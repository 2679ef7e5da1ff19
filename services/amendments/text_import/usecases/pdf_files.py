"""Reading the printed lines of a PDF file with pypdf."""

import io
import logging
import math
import re
import sys
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import pairwise
from logging.handlers import BufferingHandler
from typing import Any
from unicodedata import normalize

from pypdf import PageObject, PdfReader, mult
from pypdf.errors import DependencyError
from pypdf.generic import (
    ArrayObject,
    ContentStream,
    DictionaryObject,
    NameObject,
    NumberObject,
    PdfObject,
)

from services.amendments.text_import.domain.extraction import Extraction, Failure
from services.amendments.text_import.domain.pdf_layout import PdfPage, Row, read_pages
from services.amendments.text_import.domain.typography import printed_width, without_radicals

MAX_PAGES = 500
MIN_CURVES = 200
"""A page with this many curves may have text that was converted to outlines."""
MIN_GAP = 250
"""The narrowest gap that can hold a character, in thousandths of the font size."""
_MOVES = (b"BT", b"Td", b"TD", b"Tm", b"T*", b"'", b'"')
_INVISIBLE = 3
"""The text rendering mode with which OCR programs lay their text over a scan."""
_UNITS = tuple("章节節条條")
_COMPATIBILITY_FORMS = re.compile("[\uf900-\ufb06]")
"""Duplicates of Chinese characters, and ligatures such as ﬁ."""


def read_pdf(data: bytes) -> Extraction | Failure:
    """Read a file, and watch the log, which is the only place where pypdf reports skipping damaged parts."""
    log = BufferingHandler(sys.maxsize)
    logger = logging.getLogger("pypdf")
    log.setLevel(logging.WARNING)
    logger.addHandler(log)
    try:
        found = _read_file(data)
    finally:
        logger.removeHandler(log)
    if any(record.name == "pypdf.filters" for record in log.buffer):  # compressed data was lost
        return "damaged"
    if log.buffer and isinstance(found, Extraction):
        return replace(found, warnings=found.warnings | {"repaired"})
    return found


def _read_file(data: bytes) -> Extraction | Failure:
    if b"%%EOF" not in data[-4096:]:  # pypdf might return the pages before the cut
        return "damaged"
    try:
        reader = PdfReader(io.BytesIO(data))
        # A file that only restricts printing or editing opens with the empty password.
        if reader.is_encrypted and not reader.decrypt(""):
            return "password"
    except (DependencyError, NotImplementedError):  # other kinds of encryption
        return "password"
    if len(reader.pages) > MAX_PAGES:
        return "too_large"
    return read_pages([_read_page(page) for page in reader.pages])


@dataclass
class _Visitor:
    """Collects the pieces of text on a page, each with its angle in degrees, and counts the drawing operators.

    pypdf reports the same position for all pieces up to the next move. ``_advance`` estimates their distance from it in
    font sizes. ``_kerning`` is the sum of the gaps inside the current piece.
    """

    pieces: list[tuple[int, Row]] = field(default_factory=list)
    operators: Counter[bytes] = field(default_factory=Counter)
    has_invisible_text: bool = False
    is_split: bool = False
    _advance: float = 0
    _kerning: float = 0
    _space: str = ""

    def on_operator(self, operator: bytes, operands: Sequence[Any], *_: Any) -> None:
        self.operators[operator] += 1
        self.has_invisible_text |= operator == b"Tr" and list(operands) == [_INVISIBLE]
        if operator in _MOVES:
            self._advance = self._kerning = 0
        elif operator == b"TJ" and self.is_split:
            gaps = [-one / 1000 if isinstance(one, int | float) else 0 for one in operands[0]]
            self._advance += sum(gaps[:1])
            self._kerning += sum(gaps[1:])

    def on_text(self, text: str, cm: list[float], tm: list[float], _: Any, size: float) -> None:
        text = text.replace("\n", "")
        if not text.strip():
            self._space += text
            return
        a, b, c, d, x, y = mult(tm, cm)
        angle = math.atan2(b, a)
        cos = math.cos(angle)
        sin = math.sin(angle)
        height = abs(size * (d * cos - c * sin))
        start = x * cos + y * sin + self._advance * height
        piece = Row(text, start, y * cos - x * sin, height)
        if self._space and self.pieces and abs(self.pieces[-1][1].y - piece.y) < height:
            piece = replace(piece, text=f" {text}")
        self.pieces.append((round(math.degrees(angle) / 10) * 10, piece))
        if self.is_split:
            self._advance += printed_width(text.strip()) / 2 + self._kerning
        self._kerning = 0
        self._space = ""

    def read(self, page: PageObject) -> tuple[list[Row], list[Row]]:
        """Return the pieces in the page's main direction, and the others."""
        page.extract_text(visitor_operand_before=self.on_operator, visitor_text=self.on_text)
        lengths = Counter[int]()
        for angle, piece in self.pieces:
            lengths[angle] += len(piece.text) if angle % 90 == 0 else 0
        main = max(lengths, key=lengths.__getitem__) if lengths.total() else 0
        return (
            [piece for angle, piece in self.pieces if angle == main],
            [piece for angle, piece in self.pieces if angle != main],
        )


def _read_page(page: PageObject) -> PdfPage:
    visitor = _Visitor()
    upright, slanted = visitor.read(page)
    lines = _lines(upright, reach=-2)
    # Some programs draw the quotation marks or the digits of a line separately, into gaps in the other text.
    if any(after.x < one.x - one.size / 2 for line in lines for one, after in pairwise(line)):
        _split_at_gaps(page)
        pieces, _ = _Visitor(is_split=True).read(page)
        lines = [sorted(line, key=lambda piece: piece.x) for line in _lines(pieces, reach=1.5)]
    drawn = visitor.operators
    return PdfPage(
        [_row(line) for line in lines],
        [_row(line).text for line in _lines(slanted, reach=0)],
        # A page that draws nothing at all may have lost its content.
        bool(drawn[b"Do"] or drawn[b"INLINE IMAGE"] or drawn[b"c"] > MIN_CURVES or not drawn),
        visitor.has_invisible_text,
    )


def _split_at_gaps(page: PageObject) -> None:
    """Change the page in memory, so that pypdf reports a new piece of text after each move and each wide gap."""
    content = _split_stream(page["/Contents"], page)
    page[NameObject("/Contents")] = content
    _split_forms(page, content, page, copies={})


def _split_forms(
    owner: DictionaryObject,
    content: ContentStream,
    page: PageObject,
    copies: dict[int, ContentStream],
) -> None:
    """Give a page or form split copies of the form XObjects that it draws. Stamping moves a page's text into a form.

    The originals stay unchanged, because other pages can share them. ``copies`` has the forms that are already split,
    since a form can be drawn many times, even by itself.
    """
    names = [
        operands[0] for operands, operator in content.operations if operator == b"Do" and operands
    ]
    resources = _copy_entry(owner, "/Resources")
    forms = _copy_entry(resources, "/XObject")
    originals = DictionaryObject(forms)

    for name in names:
        # pypdf skips a damaged form whatever the exception, and has already logged a warning for it.
        with suppress(Exception):
            form = originals[name]
            if not isinstance(form, DictionaryObject) or form["/Subtype"] != NameObject("/Form"):
                continue
            if id(form) not in copies:
                copy = _split_stream(form, page)
                copy.update(form)
                copies[id(form)] = copy
                _split_forms(copy, copy, page, copies)
            forms[name] = copies[id(form)]


def _copy_entry(owner: DictionaryObject, key: str) -> DictionaryObject:
    """Replace the dictionary under ``key`` with a shallow copy, and return the copy."""
    original = owner.get_inherited(key)
    copy = DictionaryObject(original if isinstance(original, DictionaryObject) else {})
    owner[NameObject(key)] = copy
    return copy


def _split_stream(stream: PdfObject, page: PageObject) -> ContentStream:
    """Return a copy of a content stream with a transformation before each move and each wide gap.

    pypdf ends a piece at every transformation, also at one that changes nothing.
    """
    cut = [NumberObject(one) for one in (1, 0, 0, 1, 0, 0)], b"cm"
    content = ContentStream(stream, page.pdf, "bytes")
    operations: list[tuple[Any, bytes]] = []
    for operands, operator in content.operations:
        if operator != b"TJ":
            operations += (
                [cut, (operands, operator)] if operator in _MOVES else [(operands, operator)]
            )
            continue
        parts = [ArrayObject()]
        for one in operands[0]:
            parts += [ArrayObject()] if isinstance(one, int | float) and -one >= MIN_GAP else []
            parts[-1].append(one)
        operations += [each for part in parts for each in (cut, ([part], operator))]
    content.operations = operations
    return content


def _lines(pieces: Sequence[Row], reach: float) -> list[list[Row]]:
    """Group pieces at the same height into lines.

    A piece that is drawn after other lines must start within ``reach`` characters of its line, because it may belong to
    another column.
    """
    lines: list[list[Row]] = []
    last = Row("", 0, 0, 0)
    for piece in pieces:
        distance = math.hypot(piece.x - last.x, piece.y - last.y)
        if piece.text.strip() == last.text.strip() and 0 < distance < piece.size / 8:
            continue  # printed twice to look bold
        level = [
            one for one in lines if abs(one[0].y - piece.y) <= max(one[0].size, piece.size) * 0.6
        ]
        near = (one for one in level if one[-1] is last or _is_near(piece, one, reach * piece.size))
        if line := next(near, None):
            line.append(piece)
        else:
            lines.append([piece])
        last = piece
    return lines


def _is_near(piece: Row, line: Sequence[Row], reach: float) -> bool:
    start = min(one.x for one in line)
    end = max(one.x + one.length for one in line)
    return start - max(reach, 0) < piece.x + piece.length and piece.x < end + reach


def _row(pieces: Sequence[Row]) -> Row:
    first = pieces[0]
    text = first.text
    for before, piece in pairwise(pieces):
        # pypdf misses the gap after an automatic number.
        has_gap = text.endswith(_UNITS) and piece.x - before.x > before.length + piece.size / 8
        text += " " * (has_gap and len(text) < 12) + piece.text
    text = _COMPATIBILITY_FORMS.sub(lambda one: normalize("NFKC", one[0]), text)
    typed = text[: len(text) - len(text.lstrip())]  # an indent that consists of spaces
    indent = 0 if typed == " " else len(typed) + typed.count("\u3000")
    size = max(pieces, key=lambda piece: len(piece.text)).size
    text = re.sub(r"[ \t\xa0]+", " ", without_radicals(text)).strip()
    return Row(text, first.x + indent * size / 2, first.y, size)

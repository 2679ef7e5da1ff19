"""Reading the printed lines of a PDF file with pypdf."""

import io
import logging
import math
import re
import sys
import zlib
from collections import Counter
from collections.abc import Mapping, Sequence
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
    EncodedStreamObject,
    NameObject,
    NumberObject,
    PdfObject,
    StreamObject,
)
from pypdf.generic._font import Font  # the public interface has no glyph widths

from services.amendments.convention.domain.labels import CHINESE
from services.amendments.text_import.domain.extraction import Extraction, ExtractionFailure
from services.amendments.text_import.domain.pdf_layout import PdfPage, PrintedRow, read_pages
from services.amendments.text_import.domain.raised_text import with_scripts
from services.amendments.text_import.domain.typography import without_radicals

MAX_PAGES = 500
MIN_CURVES = 200
"""A page with this many curves may have text that was converted to outlines."""
MIN_GAP = 250
"""The narrowest gap that can hold a character, in thousandths of the font size."""
MAX_KERNING = 1000
"""The widest step back that only places an accent or tightens punctuation, in thousandths of the font size."""
MIN_MOVE_BACK = 5
"""The distance in points from which a move to the left is more than an accent or text printed twice."""
MIN_RISE = 0.5
MAX_RISE = 9
"""The distances in points between which a move up or down may start an exponent or index."""
_MOVE_OPERATORS = (b"BT", b"Td", b"TD", b"Tm", b"T*", b"'", b'"')
_SHOW_OPERATORS = (b"Tj", b"TJ", b"'", b'"')
_DECODER_LOGGERS = ("pypdf.filters", "pypdf._codecs._predictors")
"""A warning from one of these means that compressed data was lost."""
_INVISIBLE = 3
"""The text rendering mode with which OCR programs lay their text over a scan."""
_NUMBER_SUFFIXES = tuple("章节節条條")
_COMPATIBILITY_FORMS = re.compile("[\uf900-\ufb06]")
"""Duplicates of Chinese characters, and ligatures such as ﬁ."""


def read_pdf(data: bytes) -> Extraction | ExtractionFailure:
    """Read a file, and watch the log, which is the only place where pypdf reports skipping damaged parts."""
    log = BufferingHandler(sys.maxsize)
    logger = logging.getLogger("pypdf")
    log.setLevel(logging.WARNING)
    logger.addHandler(log)
    try:
        outcome = _read_file(data)
    finally:
        logger.removeHandler(log)

    records = [record for record in log.buffer if not _is_needless_advice(record)]
    if any(record.name in _DECODER_LOGGERS for record in records):
        return "damaged"
    if records and isinstance(outcome, Extraction):
        return replace(outcome, warnings=outcome.warnings | {"repaired"})
    return outcome


def _is_needless_advice(record: logging.LogRecord) -> bool:
    """Recognize pypdf's advice to install fontTools for a font whose characters the file already maps to Unicode."""
    font = record.args.get("font_dictionary") if isinstance(record.args, Mapping) else None
    return (
        str(record.msg).startswith("fontTools is required")
        and isinstance(font, DictionaryObject)
        and "/ToUnicode" in font
    )


def _read_file(data: bytes) -> Extraction | ExtractionFailure:
    if b"%%EOF" not in data[-4096:]:  # pypdf might return the pages before the cut
        return "damaged"

    try:
        reader = PdfReader(io.BytesIO(data))
        # A file that only restricts printing or editing opens with the empty password.
        if reader.is_encrypted and not reader.decrypt(""):
            return "password"
    except DependencyError, NotImplementedError:  # other kinds of encryption
        return "password"

    if len(reader.pages) > MAX_PAGES:
        return "too_large"
    fonts: dict[int, Font] = {}
    pages = [_read_page(page, fonts) for page in reader.pages]
    if any(map(_has_wrong_checksum, reader.resolved_objects.values())):
        return "damaged"
    return read_pages(pages)


def _has_wrong_checksum(stream: PdfObject | None) -> bool:
    """Check a compressed stream, except a picture. pypdf drops a wrong checksum silently, and returns changed words."""
    if not isinstance(stream, EncodedStreamObject) or stream.get("/Subtype") == "/Image":
        return False
    if stream.get("/Filter") not in ("/FlateDecode", ["/FlateDecode"]):
        return False

    try:
        zlib.decompressobj().decompress(StreamObject.get_data(stream))
    except zlib.error:
        return True
    return False


@dataclass
class _Pen:
    """Measures the distance from the last move, because pypdf reports the position of that move for all text after it.

    pypdf names the font only when a piece ends, so ``shown`` keeps the strings and gaps until then, each with the
    spacing that applies to it. ``fonts`` has the parsed fonts of the file by the identity of their dictionaries.
    """

    fonts: dict[int, Font]
    distance: float = 0
    shown: list[tuple[bytes | float, dict[bytes, float]]] = field(default_factory=list)
    _spacing: dict[bytes, float] = field(default_factory=lambda: {b"Tc": 0, b"Tw": 0, b"Tz": 100})
    _saved: list[dict[bytes, float]] = field(default_factory=list)

    def on_operator(self, operator: bytes, operands: Sequence[Any]) -> None:
        """Follow the moves, the shown text, and the character spacing, word spacing and horizontal scale."""
        if operator in _MOVE_OPERATORS:
            self.distance = 0

        match operator, operands:
            case b"q", _:
                self._saved.append(self._spacing)
            case b"Q", _ if self._saved:
                self._spacing = self._saved.pop()
            case _, [int() | float() as value] if operator in self._spacing:
                self._spacing = self._spacing | {operator: float(value)}
            case b'"', [int() | float() as words, int() | float() as characters, _]:
                self._spacing = self._spacing | {b"Tw": float(words), b"Tc": float(characters)}

        self.shown += [(element, self._spacing) for element in _shown_by(operator, operands)]

    def advance(self, resource: DictionaryObject | None, size: float) -> tuple[float, float]:
        """Move over a piece, and return the distances at which its text starts and ends, in units of text space."""
        edges: list[float] = []
        for element, spacing in self.shown:
            scale = spacing[b"Tz"] / 100 / 1000
            if not isinstance(element, bytes):
                self.distance -= element * size * scale
                continue

            font = self._font(resource)
            edges.append(self.distance)
            self.distance += scale * font.get_advance(
                font.decode(element),
                font_size=size,
                character_spacing=spacing[b"Tc"],
                word_spacing=spacing[b"Tw"],
            )
            edges.append(self.distance)

        self.shown = []
        return (edges[0], edges[-1]) if edges else (self.distance, self.distance)

    def _font(self, resource: DictionaryObject | None) -> Font:
        if id(resource) not in self.fonts:
            self.fonts[id(resource)] = (
                Font.from_font_resource(resource) if resource else Font.from_core_font_name()
            )
        return self.fonts[id(resource)]


def _shown_by(operator: bytes, operands: Sequence[Any]) -> list[bytes | float]:
    """Return the strings that an operator draws, and the gaps that ``TJ`` puts between them.

    Gaps are in thousandths of the font size, and negative ones move right.
    """
    if operator not in _SHOW_OPERATORS or not operands:
        return []
    if operator == b"TJ" and isinstance(operands[0], ArrayObject):
        return [element for element in operands[0] if isinstance(element, bytes | int | float)]
    return [operands[-1]] if isinstance(operands[-1], bytes) else []


def _is_gap(element: object) -> bool:
    return isinstance(element, int | float) and -element >= MIN_GAP


def _is_step_back(element: object) -> bool:
    return isinstance(element, int | float) and element > MAX_KERNING


@dataclass
class _Visitor:
    """Collects the pieces of text on a page, each with its angle in degrees, and counts the drawing operators.

    ``moves_back`` says that text was drawn to the left of the text before it on the same line, which pypdf can report as
    one piece. ``leaves_baseline`` says the same of text that was drawn a little higher or lower.

    A page that was split at its gaps is read with a ``pen``. Then ``ends`` has the position at which each piece ends, and
    ``gaps`` has the pairs of pieces that only a wide gap separates.
    """

    pen: _Pen | None = None
    pieces: list[tuple[int, PrintedRow]] = field(default_factory=list)
    operators: Counter[bytes] = field(default_factory=Counter)
    gaps: set[tuple[PrintedRow, PrintedRow]] = field(default_factory=set)
    ends: dict[PrintedRow, float] = field(default_factory=dict)
    has_invisible_text: bool = False
    has_text_rise: bool = False
    moves_back: bool = False
    leaves_baseline: bool = False
    _space: str = ""
    _follows_gap: bool = False
    _drawn_at: tuple[float, float] = (-math.inf, -math.inf)

    def on_operator(
        self, operator: bytes, operands: Sequence[Any], cm: list[float], tm: list[float]
    ) -> None:
        """Count a PDF operator, note invisible and raised text, and track the position in the text."""
        self.operators[operator] += 1
        if operator == b"Tr" and list(operands) == [_INVISIBLE]:
            self.has_invisible_text = True
        if operator == b"Ts" and any(
            operands
        ):  # raises text, but not the position that pypdf reports
            self.has_text_rise = True

        if operator in (b"Tj", b"TJ"):
            *_, x, y = mult(tm, cm)
            last_x, last_y = self._drawn_at
            self.moves_back |= abs(y - last_y) < 1 and x < last_x - MIN_MOVE_BACK
            self.moves_back |= any(map(_is_step_back, _shown_by(operator, operands)[1:]))
            self.leaves_baseline |= x > last_x and MIN_RISE < abs(y - last_y) < MAX_RISE
            self._drawn_at = (x, y)

        if self.pen:
            self.pen.on_operator(operator, operands)

    def on_text(
        self,
        text: str,
        cm: list[float],
        tm: list[float],
        font: DictionaryObject | None,
        size: float,
    ) -> None:
        """Record a piece of text with its angle, rounded to ten degrees, and its position along that direction.

        ``cm`` and ``tm`` are the current transformation matrix and the text matrix. Blank text becomes a space before
        the next piece of the same line.
        """
        start = end = 0.0
        if self.pen and text != "\n":  # a line break is reported before the text that causes it
            is_gap = [_is_gap(element) for element, _ in self.pen.shown] == [True]
            start, end = self.pen.advance(font, size)
            if is_gap:  # pypdf makes it a space, but text that is drawn later may fill it
                self._follows_gap = True
                return

        text = text.replace("\n", "")
        if not text.strip():
            self._space += text
            return

        right_x, right_y, up_x, up_y, x, y = mult(tm, cm)
        angle = math.atan2(right_y, right_x)
        cos = math.cos(angle)
        sin = math.sin(angle)
        height = abs(size * (up_y * cos - up_x * sin))
        origin = x * cos + y * sin
        scale = math.hypot(right_x, right_y)
        piece = PrintedRow(text, x=origin + start * scale, y=y * cos - x * sin, size=height)

        if self._space and self.pieces:
            _angle, previous = self.pieces[-1]
            if abs(previous.y - piece.y) < height:
                piece = replace(piece, text=f" {text}")

        if self._follows_gap and self.pieces:
            _angle, previous = self.pieces[-1]
            self.gaps.add((previous, piece))
        self.pieces.append((round(math.degrees(angle) / 10) * 10, piece))
        self.ends[piece] = origin + end * scale

        self._space = ""
        self._follows_gap = False

    def read(self, page: PageObject) -> tuple[list[PrintedRow], list[PrintedRow]]:
        """Return the pieces in the page's main direction, and the others."""
        page.extract_text(visitor_operand_before=self.on_operator, visitor_text=self.on_text)

        characters_by_angle = Counter[int]()
        for angle, piece in self.pieces:
            characters_by_angle[angle] += len(piece.text) if angle % 90 == 0 else 0
        main_angle = (
            max(characters_by_angle, key=characters_by_angle.__getitem__)
            if characters_by_angle.total()
            else 0
        )
        return (
            [piece for angle, piece in self.pieces if angle == main_angle],
            [piece for angle, piece in self.pieces if angle != main_angle],
        )


def _read_page(page: PageObject, fonts: dict[int, Font]) -> PdfPage:
    """Return the printed lines of a page. If pieces are out of order or off the baseline, reread it in smaller ones."""
    visitor = _Visitor()
    upright, slanted = visitor.read(page)
    # With a negative reach, a piece that is drawn later must start at least two characters before the line's end.
    lines = _group_into_lines(upright, reach=-2)

    # Some programs draw the quotation marks or the digits of a line separately, into gaps in the other text.
    is_out_of_order = visitor.moves_back or any(
        next_piece.x < piece.x - piece.size / 2
        for line in lines
        for piece, next_piece in pairwise(line)
    )
    if is_out_of_order or visitor.leaves_baseline:
        _split_at_gaps(page)
        split_visitor = _Visitor(_Pen(fonts))
        pieces, _ = split_visitor.read(page)
        lines = [
            _in_reading_order(line, split_visitor.gaps, split_visitor.ends)
            for line in _group_into_lines(pieces, reach=1.5)
        ]

    has_raised_text = visitor.has_text_rise
    if not visitor.has_invisible_text:  # OCR gives each word its own size and height
        converted = [with_scripts(line) for line in lines]
        lines = [line for line, _ in converted]
        has_raised_text |= any(has_other_shifts for _, has_other_shifts in converted)

    counts = visitor.operators
    # The PDF operator "Do" draws an image or a form, and "c" a curve.
    has_pictures = counts[b"Do"] or counts[b"INLINE IMAGE"]
    has_many_curves = counts[b"c"] > MIN_CURVES
    return PdfPage(
        rows=[_join_pieces(line) for line in lines],
        slanted=[_join_pieces(line).text for line in _group_into_lines(slanted, reach=0)],
        # A page that draws nothing at all may have lost its content.
        has_graphics=bool(has_pictures or has_many_curves or not counts),
        has_invisible_text=visitor.has_invisible_text,
        has_raised_text=has_raised_text,
    )


def _in_reading_order(
    line: Sequence[PrintedRow],
    gaps: set[tuple[PrintedRow, PrintedRow]],
    ends: Mapping[PrintedRow, float],
) -> list[PrintedRow]:
    """Sort the pieces of a line, and put a space into each gap that stays empty, except in Chinese text.

    TeX draws no spaces, only gaps. ``gaps`` has the pairs of pieces that were drawn with one between them.
    """
    ordered = sorted(line, key=lambda piece: piece.x)
    has_chinese = any(CHINESE.search(piece.text) for piece in line)

    spaced = ordered[:1]
    end = -math.inf
    for previous, piece in pairwise(ordered):
        # A margin number is drawn by itself, so only its distance shows the gap.
        end = max(end, ends[previous])
        is_apart = piece.x - end > (piece.size / 2 if previous is ordered[0] else piece.size)
        has_gap = (previous, piece) in gaps or is_apart
        is_latin = not has_chinese or (previous.text[-1] + piece.text[0]).isascii()
        spaced.append(replace(piece, text=f" {piece.text}") if has_gap and is_latin else piece)
    return spaced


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
    inherited = owner.get_inherited("/Resources")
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
                if not form.get_inherited("/Resources"):  # it uses the fonts of its owner
                    copy[NameObject("/Resources")] = inherited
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
    """Return a copy of a content stream with a transformation before each move and around each wide gap or step back.

    pypdf ends a piece at every transformation, also at one that changes nothing.
    """
    identity_matrix = [NumberObject(number) for number in (1, 0, 0, 1, 0, 0)]
    separator = (identity_matrix, b"cm")
    content = ContentStream(stream, page.pdf, "bytes")

    operations: list[tuple[Any, bytes]] = []
    for operands, operator in content.operations:
        if operator in _MOVE_OPERATORS:
            operations.append(separator)
        if operator != b"TJ":
            operations.append((operands, operator))
            continue

        # TJ draws an array of strings, in which a negative number is a gap.
        parts = [ArrayObject()]
        for element in operands[0]:
            if _is_gap(element) or _is_step_back(element):
                parts += [ArrayObject([element]), ArrayObject()]
            else:
                parts[-1].append(element)
        for part in parts:
            operations.append(separator)
            operations.append(([part], operator))

    content.operations = operations
    return content


def _group_into_lines(pieces: Sequence[PrintedRow], reach: float) -> list[list[PrintedRow]]:
    """Group pieces at the same height into lines.

    A piece that is drawn after other lines must start within ``reach`` characters of its line, because it may belong to
    another column.
    """
    lines: list[list[PrintedRow]] = []
    previous = PrintedRow("", x=0, y=0, size=0)
    for piece in pieces:
        distance = math.hypot(piece.x - previous.x, piece.y - previous.y)
        if piece.text.strip() == previous.text.strip() and 0 < distance < piece.size / 8:
            continue  # printed twice to look bold

        at_same_height = [
            line
            for line in lines
            if abs(line[0].y - piece.y) <= max(line[0].size, piece.size) * 0.6
        ]
        within_reach = (
            line
            for line in at_same_height
            if line[-1] is previous or _is_near(piece, line, reach * piece.size)
        )
        if matching_line := next(within_reach, None):
            matching_line.append(piece)
        else:
            lines.append([piece])
        previous = piece
    return lines


def _is_near(piece: PrintedRow, line: Sequence[PrintedRow], reach: float) -> bool:
    start = min(other.x for other in line)
    end = max(other.x + other.length for other in line)
    return start - max(reach, 0) < piece.x + piece.length and piece.x < end + reach


def _join_pieces(pieces: Sequence[PrintedRow]) -> PrintedRow:
    """Join the pieces of a line into one row with normalized text. Leading spaces become an indent."""
    first = pieces[0]
    text = first.text
    for previous, piece in pairwise(pieces):
        # pypdf misses the gap after an automatic number.
        has_gap = (
            text.endswith(_NUMBER_SUFFIXES)
            and piece.x - previous.x > previous.length + piece.size / 8
        )
        if has_gap and len(text) < 12:
            text += " "
        text += piece.text
    text = _COMPATIBILITY_FORMS.sub(lambda match: normalize("NFKC", match[0]), text)

    leading_spaces = text[: len(text) - len(text.lstrip())]  # an indent that consists of spaces
    # Counted in half characters, so a full-width space counts twice. A single ordinary space is no indent.
    indent = 0 if leading_spaces == " " else len(leading_spaces) + leading_spaces.count("\u3000")
    size = max(pieces, key=lambda piece: len(piece.text)).size
    text = re.sub(r"[ \t\xa0]+", " ", without_radicals(text)).strip()
    return PrintedRow(text, x=first.x + indent * size / 2, y=first.y, size=size)

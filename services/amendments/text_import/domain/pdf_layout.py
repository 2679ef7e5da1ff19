"""Rebuilding paragraphs from the positions of the printed lines in a PDF file."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from statistics import median_low
from unicodedata import category

from services.amendments.convention.domain.labels import CHINESE, Label, parse_labels
from services.amendments.text_import.domain.extraction import Extraction, Failure, extraction_of
from services.amendments.text_import.domain.marks import LEFT_OUT, is_sentence
from services.amendments.text_import.domain.typography import (
    ends_mid_sentence,
    is_page_number,
    joined,
    printed_width,
    without_added_spaces,
)

MIN_LINE_LENGTH = 14
"""The length, in multiples of the font size, below which the longest lines cannot fill a column."""
MIN_PAGE_CHARACTERS = 20
"""A page with a picture and fewer characters is a scan with a stamp, such as the name of the scanning app."""

_COMMON_WORDS = re.compile(
    r"(?i)[的一不在有和第条條本为為公会會应應]|\b(?:the|of|and|to|shall|is|be|in|a|or|for)\b"
)
_BARE_NUMBER = re.compile(r"(?i)(?:\d{1,3}(?: ?/ ?\d{1,3})?|[ivx]{1,4})")
_CONTENTS_ENTRY = re.compile(r"(?:[.·] ?){5,}\s*\W?\d+\W?$|…{2,}\s*\W?\d+\W?$")


@dataclass(frozen=True, slots=True, eq=False)
class Row:
    """A printed line. ``x`` and ``y`` locate the start of its baseline, in points from the bottom left."""

    text: str
    x: float
    y: float
    size: float

    @property
    def length(self) -> float:
        """An estimate, because the widths of the glyphs are not known."""
        return printed_width(self.text) * self.size / 2

    @property
    def label(self) -> Label | None:
        return next(parse_labels(without_added_spaces(self.text, everywhere=True)), None)


@dataclass(frozen=True, slots=True)
class PdfPage:
    """``slanted`` is text in another direction than the page's, such as a watermark."""

    rows: Sequence[Row]
    slanted: Sequence[str] = ()
    has_graphics: bool = False
    has_invisible_text: bool = False


def read_pages(pages: Sequence[PdfPage]) -> Extraction | Failure:
    """Return the text with one paragraph on each line. A line with a question stands in for each unreadable page."""
    margins = _margins(pages)
    bodies = [[row for row in page.rows if row not in margins] for page in pages]
    texts = ["".join(row.text for row in rows) for rows in bodies]
    unreadable = {n for n, text in enumerate(texts) if _is_unreadable(pages[n], text)}
    readable = " ".join(
        row.text for n, rows in enumerate(bodies) if n not in unreadable for row in rows
    )
    if not readable:
        return (
            "garbled" if any(map(_has_bad_characters, texts)) else "scan" if unreadable else "empty"
        )
    if len(readable) > 200 and len(_COMMON_WORDS.findall(readable)) < len(readable) / 200:
        return "garbled"
    rows = [row for n, own in enumerate(bodies) for row in ([_gap(n)] if n in unreadable else own)]
    left_out = [row.text for page in pages for row in page.rows if row in margins]
    left_out += [text for page in pages for text in page.slanted]
    warnings = {
        "pdf_paragraphs": True,
        "pages_without_text": bool(unreadable),
        "recognized_text": any(page.has_invisible_text for page in pages),
    }
    return extraction_of(
        map(_tidied, _paragraphs(rows, _Column.of(rows))),
        (text for text in left_out if not _is_number(text)),
        (code for code, applies in warnings.items() if applies),
    )


def _gap(index: int) -> Row:
    return Row(
        f"? {LEFT_OUT} 第{index + 1}页未能读取 (page {index + 1} could not be read)", 0, 0, 0
    )


def _is_unreadable(page: PdfPage, text: str) -> bool:
    is_scan = page.has_graphics and len(text) < MIN_PAGE_CHARACTERS and not is_sentence(text)
    return is_scan or _has_bad_characters(text)


def _has_bad_characters(text: str) -> bool:
    return sum(category(c)[0] == "C" or c == "\ufffd" for c in text) > len(text) / 5


def _is_number(text: str) -> bool:
    return is_page_number(text) or _BARE_NUMBER.fullmatch(text) is not None


def _margins(pages: Sequence[PdfPage]) -> set[Row]:
    """Return the page numbers, and the lines that are repeated at the same height at the top or bottom of pages."""
    edges: dict[Row, tuple[str, int]] = {}
    found = set[Row]()
    for page in pages:
        rows = sorted(page.rows, key=lambda row: row.y)
        found.update(row for row in (*rows[:1], *rows[-1:]) if _is_number(row.text))
        for row in (*rows[:2], *rows[-2:]):
            words = row.text if row.label else re.sub(r"\d+", "", row.text)
            edges[row] = "".join(words.split()), round(row.y / 3)
    counts = Counter(edges.values())
    for row, key in edges.items():
        is_prose = is_sentence(row.text) or "，" in row.text
        is_repeated = counts[key] >= max(2, len(pages) // 3) and not is_prose
        found.update([row] if is_repeated or is_page_number(row.text) else [])
    return found


@dataclass(frozen=True, slots=True)
class _Column:
    """The length and the edges of the full lines, and how paragraphs start.

    ``pitch`` is the distance between the lines of a paragraph, if paragraphs are farther apart than that, or else 0.
    """

    length: float
    left: float
    right: float
    has_indents: bool
    pitch: float

    @classmethod
    def of(cls, rows: Sequence[Row]) -> "_Column":
        prose = [row for row in rows if row.size and not _CONTENTS_ENTRY.search(row.text)] or rows
        longest = sorted(prose, key=lambda row: -row.length)[: max(1, len(prose) // 8)]
        starts = [row for above, row in pairwise(prose) if row.label and is_sentence(above.text)]
        length = median_low(row.length for row in longest)
        rests = [
            row
            for above, row in pairwise(prose)
            if above.length > length * 0.85 and ends_mid_sentence(above.text)
        ]
        left = min(row.x for row in (*longest, *rests))
        indents = [row for row in starts if rests and row.x > left + row.size]
        distances = {row: above.y - row.y for above, row in pairwise(prose) if above.y > row.y}
        pitch = median_low([distances[row] for row in rests if row in distances] or [0])
        steps = [distances[row] for row in starts if row in distances]
        return cls(
            length,
            left,
            median_low(row.x + row.length for row in longest),
            len(indents) > len(starts) * 0.7,
            pitch if sum(step > pitch * 1.15 for step in steps) > len(steps) * 0.7 else 0,
        )

    def is_full(self, row: Row, slack: float) -> bool:
        """Check whether a line ends within ``slack`` characters of the right edge. Latin letters vary in width."""
        missing = slack * row.size if CHINESE.search(row.text) else self.length / 4
        is_at_edge = abs(row.x + row.length - self.right) <= missing
        is_long = row.length >= self.length - missing - 2 * row.size  # in another column
        is_aligned = row.x - self.left < self.length / 4
        return self.length >= MIN_LINE_LENGTH * row.size > 0 and (
            (is_at_edge and is_aligned) or (is_long and (slack > 2 or row.length > self.length))
        )

    def continues(self, above: Row, row: Row, spaced: set[str]) -> bool:
        """Check whether ``row`` belongs to the same paragraph as the line ``above``."""
        is_alike = abs(above.size - row.size) <= row.size * 0.15
        if not is_alike or _CONTENTS_ENTRY.search(above.text) or row.text[0] in "•·●■◆":
            return False
        is_outdented = self.has_indents and row.x < self.left + row.size / 2
        is_close = 0 < above.y - row.y < self.pitch * 1.08
        label = row.label
        if not ends_mid_sentence(above.text):
            is_title = not is_sentence(row.text) and not self.is_full(row, 3)
            is_clause = above.text.endswith(("；", "：")) and not (self.has_indents or self.pitch)
            is_inside = is_outdented or is_close or is_clause
            return is_inside and not (label or is_title) and self.is_full(above, 1.5 + is_close)
        is_reference = label and (
            is_outdented
            or (is_close and label.is_close)
            or above.text.endswith("第")
            or not label.is_unambiguous
            or (label.is_close and label.form in spaced)
        )
        return self.is_full(above, 6 if is_outdented else 3) and bool(is_reference or not label)


def _paragraphs(rows: Sequence[Row], column: _Column) -> Iterator[str]:
    spaced = {row.label.form for row in rows if row.label and not row.label.is_close}
    text = rows[0].text
    for above, row in pairwise(rows):
        if column.continues(above, row, spaced):
            text = text + row.text if re.search(r"[a-z]-$", above.text) else joined(text, row.text)
        else:
            yield text
            text = row.text
    yield text


def _tidied(paragraph: str) -> str:
    """Spaces between Chinese characters are kept in lists and tables, where they separate names."""
    if _CONTENTS_ENTRY.search(paragraph):
        return f"{LEFT_OUT} {paragraph}"
    if paragraph.startswith("? "):
        return paragraph
    words = paragraph.split()
    is_spaced_out = sum(len(word) == 1 for word in words) > max(3, len(words) * 0.7)
    return without_added_spaces(paragraph, everywhere=is_sentence(paragraph) or is_spaced_out)

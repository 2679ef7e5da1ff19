"""Rejoining sentences that were wrapped across lines and pages, as in text copied from e-mails and PDF files."""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import groupby, pairwise
from statistics import median_high, median_low

from services.amendments.convention.domain.labels import CHINESE
from services.amendments.text_import.domain.marks import LEFT_OUT, Line
from services.amendments.text_import.domain.typography import (
    ends_mid_sentence,
    is_page_number,
    joined,
    printed_width,
    without_added_spaces,
)

ENDS = tuple("。；：！？…”’」』）】.;:!?\"')")
FULL_LINE = 60
SHORT_LINE = 25
NARROWEST_PAGE = 28
_BULLETS = "*•·–-"
_PAGE_NUMBER = re.compile(r"(?i)\W*(?:page |第 ?)?\d{1,3}(?: ?(?:of|/) ?\d+| ?页.*)?\W*")
_LEADER = re.compile(r"\.{4}|…{3}|·{4}")
_INSIDE_PROSE = re.compile("[，。；、,;]")


@dataclass(frozen=True, slots=True)
class _Measure:
    """The width at which a text's sentences are wrapped, or else the width of its longest line."""

    width: int
    is_wrapped: bool = False

    def is_full(self, text: str) -> bool:
        """A full line can be short by an indent of two characters, and by two that moved to the next line.

        Some programs wrap after a fixed number of characters, however narrow.
        """
        counts_characters = self.is_wrapped and CHINESE.search(text)
        width = 2 * len(text.replace(" ", "")) if counts_characters else printed_width(text)
        return width >= max(NARROWEST_PAGE, min(self.width - 8, self.width * 0.85))


def take_out_page_margins(lines: list[Line]) -> list[Line]:
    """Remove the page numbers, and the repeated headers next to them, from ``lines``. Return them, marked as left out.

    The blank lines at a page break say nothing about paragraphs, so they are ignored.
    """
    counts = Counter(line.text for line in lines)

    def is_number(line: Line) -> bool:
        return not line.mark and is_page_number(line.text)

    def may_be_margin(line: Line) -> bool:
        is_text = line.mark or line.labels or line.is_sentence or line.text.endswith(ENDS)
        return is_number(line) or (counts[line.text] > 1 and not is_text)

    runs = [[*run] for is_margin, run in groupby(lines, may_be_margin) if is_margin]
    breaks = [run for run in runs if any(map(is_number, run))]
    at_breaks = Counter(text for run in breaks for text in {line.text for line in run})
    at_top = {line.text for line in lines[:2]}
    margins = {
        line
        for run in breaks
        for line in run
        if is_number(line) or at_breaks[line.text] > 1 or line.text in at_top
    }
    for above, line in pairwise(lines):
        line.has_gap = line.has_gap and above not in margins
    for line in margins:
        line.mark = LEFT_OUT
        line.labels = ()
    lines[:] = [line for line in lines if line not in margins]
    return sorted(margins, key=lambda line: line.number)


def join_wrapped(lines: list[Line], taken_out: Sequence[Line]) -> set[Line]:
    """Rejoin wrapped sentences in place. Return the lines that may be continuations but are too uncertain to join.

    ``taken_out`` holds the page numbers and headers that have been removed from ``lines``.
    """
    measure = _measure(lines)
    margins = _possible_margins(lines, measure) | {
        line
        for line in _neighbors(lines, taken_out)
        if not (line.is_sentence or measure.is_full(line.text))
    }
    wide = max(SHORT_LINE, min(FULL_LINE, max((one.width for one in lines), default=0) * 2 // 3))
    spaced = {one.form for line in lines for one in line.labels if not one.is_close}
    bare = _styles_without_punctuation(lines)
    whole: list[Line] = []
    broken = set[Line]()
    last = ""
    for line in lines:
        above = whole[-1] if whole else Line()
        printed = last
        last = line.text
        is_free = printed and not (above.mark or line.mark or line.text[0] in _BULLETS)
        is_risky = above in margins or line in margins or above.text.endswith("-")
        is_open = is_free and not above.text.endswith(ENDS)
        may_go_on = is_open or (is_free and not any(one.form in bare for one in above.labels))
        is_cut = may_go_on and measure.is_full(printed) and ends_mid_sentence(printed)
        goes_on = is_open and _reads_as_continuation(line, above, measure)
        fits = is_cut and measure.is_wrapped and not _starts_provision(line, above, spaced)
        if (fits or (goes_on and not line.labels)) and not (line.doubt or line.has_gap or is_risky):
            above.text = joined(above.text, line.text)
            continue
        is_long = is_open and (above.width > wide or (above in broken and is_risky))
        is_suspect = is_cut and not (is_open or line.has_gap) and _is_open_sentence(above, line)
        if goes_on or is_long or is_suspect:
            broken.add(line)
        whole.append(line)
    lines[:] = whole
    return broken


def remove_added_spaces(lines: Sequence[Line]) -> None:
    """Remove the spaces that a PDF file puts around digits and letters in Chinese text."""
    for line in lines:
        line.text = line.text if line.mark else without_added_spaces(line.text)


def _styles_without_punctuation(lines: Sequence[Line]) -> set[str]:
    """Return the numbering styles of lists whose items have no final punctuation."""
    return {
        one.form
        for line, below in pairwise(lines)
        for one in line.labels
        if ends_mid_sentence(line.text)
        and any(each.form == one.form and each.number.follows(one.number) for each in below.labels)
    }


def _is_open_sentence(above: Line, line: Line) -> bool:
    """Check whether ``above``, which ends with a quotation mark or a bracket, may be continued by ``line``.

    Titles and list items often end with a bracket, and an English sentence starts with a capital.
    """
    is_prose = above.width > FULL_LINE or _INSIDE_PROSE.search(above.text[4:])
    is_item = any(one.is_bracketed for one in above.labels) and above.text.endswith(("）", ")"))
    return bool(is_prose) and not is_item and not line.text[0].isupper()


def _measure(lines: Sequence[Line]) -> _Measure:
    """Find the width at which the unmarked lines are wrapped.

    The evidence is several sentences that break off at about the same width, in a text that has hardly any longer
    lines. Titles and lists of names also lack final punctuation, so a line with a comma or the like counts double.
    """
    free = [line for line in lines if not (line.mark or _LEADER.search(line.text))]
    widths = {line: printed_width(line.text) for line in free}
    cut = [
        line
        for line, below in pairwise(free)
        if widths[line] >= NARROWEST_PAGE
        and ends_mid_sentence(line.text)
        and below.is_sentence
        and not (below.labels or below.has_gap)
    ]
    limit = median_low([widths[line] for line in cut] or [0]) * 1.25
    longer = sum(width > limit for width in widths.values())
    width = max((width for width in widths.values() if width <= limit), default=0)
    full = [line for line in cut if widths[line] >= width * 0.8]
    prose = sum(bool(_INSIDE_PROSE.search(line.text[4:])) for line in full)
    if prose and prose + len(full) >= 4 and len(full) > 4 * longer:
        return _Measure(median_high(widths[line] for line in full), is_wrapped=True)
    return _Measure(max(widths.values(), default=0))


def _starts_provision(line: Line, above: Line, spaced: set[str]) -> bool:
    """Check whether the number that starts a line may be a provision's, rather than a quantity or a cross-reference.

    ``spaced`` holds the numbering styles whose provisions have a space after their number.
    """
    if above.text.endswith("第"):
        return False
    return any(
        not (one.form == "{1}" or (one.is_close and one.language == "zh" and one.form in spaced))
        for one in line.labels
    )


def _reads_as_continuation(line: Line, above: Line, measure: _Measure) -> bool:
    """Check whether ``above`` is too long for a heading, or ``line`` starts in lowercase.

    On a narrow page, ``above`` is only that long because lines have been joined to it.
    """
    is_long = above.width > FULL_LINE and not (measure.is_wrapped and measure.width <= FULL_LINE)
    is_full = is_long and (bool(CHINESE.search(line.text)) or not above.labels)
    return is_full or (line.text[0].islower() and above.width > SHORT_LINE)


def _neighbors(lines: Sequence[Line], others: Sequence[Line]) -> set[Line]:
    """Return the ``lines`` that stand next to one of the ``others``."""
    pairs = pairwise(sorted([*lines, *others], key=lambda line: line.number))
    outside = set(others)
    return {line for pair in pairs if not outside.isdisjoint(pair) for line in pair} - outside


def _possible_margins(lines: Sequence[Line], measure: _Measure) -> set[Line]:
    """Return the lines that may be page headers or footers: bare numbers, their neighbors, and repeated lines."""
    counts = Counter(line.text for line in lines)
    found = {line for line in lines if counts[line.text] > 1 and not line.text.endswith(ENDS)}
    if measure.is_wrapped:  # sentences can repeat too
        found -= {
            one for one in found if measure.is_full(one.text) and _INSIDE_PROSE.search(one.text)
        }
    for n, line in enumerate(lines):
        if _PAGE_NUMBER.fullmatch(line.text) and not line.labels:
            found.update(lines[max(n - 1, 0) : n + 2])
    return found

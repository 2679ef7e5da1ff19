"""Rejoining sentences that were wrapped across lines and pages, as in text copied from e-mails and PDF files."""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import groupby, pairwise
from statistics import median_high, median_low

from services.amendments.convention.domain.labels import CHINESE
from services.amendments.text_import.domain.marks import LEFT_OUT, MarkedLine
from services.amendments.text_import.domain.typography import (
    ends_mid_sentence,
    is_page_number,
    joined,
    printed_width,
    without_added_spaces,
)

FINAL_PUNCTUATION = tuple("。；：！？…”’」』）】.;:!?\"')")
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
        """Check whether ``text`` fills a line.

        A full line can be short by an indent of two characters, and by two that moved to the next line. Some programs
        wrap after a fixed number of characters, however narrow.
        """
        counts_characters = self.is_wrapped and CHINESE.search(text)
        width = 2 * len(text.replace(" ", "")) if counts_characters else printed_width(text)
        return width >= max(NARROWEST_PAGE, min(self.width - 8, self.width * 0.85))


def take_out_page_margins(lines: list[MarkedLine]) -> list[MarkedLine]:
    """Remove the page numbers, and the repeated headers next to them, from ``lines``. Return them, marked as left out.

    The blank lines at a page break say nothing about paragraphs, so they are ignored.
    """
    counts = Counter(line.text for line in lines)

    def is_number(line: MarkedLine) -> bool:
        return not line.mark and is_page_number(line.text)

    def may_be_margin(line: MarkedLine) -> bool:
        # A line is text if it is already classified (``mark``), has a provision number (``labels``) or is prose.
        is_text = (
            line.mark or line.labels or line.is_sentence or line.text.endswith(FINAL_PUNCTUATION)
        )
        return is_number(line) or (counts[line.text] > 1 and not is_text)

    runs = [[*run] for is_margin, run in groupby(lines, may_be_margin) if is_margin]
    page_breaks = [run for run in runs if any(map(is_number, run))]
    counts_at_breaks = Counter(text for run in page_breaks for text in {line.text for line in run})
    # A header repeats at several page breaks, or repeats the top of the first page.
    top_texts = {line.text for line in lines[:2]}
    margins = {
        line
        for run in page_breaks
        for line in run
        if is_number(line) or counts_at_breaks[line.text] > 1 or line.text in top_texts
    }

    for above, line in pairwise(lines):
        if above in margins:
            line.has_gap = False
    for line in margins:
        line.mark = LEFT_OUT
        line.labels = ()
    lines[:] = [line for line in lines if line not in margins]
    return sorted(margins, key=lambda line: line.number)


def join_wrapped(lines: list[MarkedLine], taken_out: Sequence[MarkedLine]) -> set[MarkedLine]:
    """Rejoin wrapped sentences in place. Return the lines that may be continuations but are too uncertain to join.

    ``taken_out`` holds the page numbers and headers that have been removed from ``lines``. A line with a ``mark``
    is already classified, and is never joined. ``labels`` are the readings of its provision number, such as 第一条.
    """
    measure = _measure(lines)
    margins = _possible_margins(lines, measure) | {
        line
        for line in _neighbors(lines, taken_out)
        if not (line.is_sentence or measure.is_full(line.text))
    }
    longest = max((line.width for line in lines), default=0)
    long_line_width = max(SHORT_LINE, min(FULL_LINE, longest * 2 // 3))
    spaced_forms = {label.form for line in lines for label in line.labels if not label.runs_on}
    unpunctuated_forms = _styles_without_punctuation(lines)

    rejoined: list[MarkedLine] = []
    possible_continuations = set[MarkedLine]()
    last_printed = ""
    for line in lines:
        # `above` may already consist of several printed lines, of which `printed_above` is the last.
        above = rejoined[-1] if rejoined else MarkedLine()
        printed_above = last_printed
        last_printed = line.text

        is_joinable = printed_above and not (above.mark or line.mark or line.text[0] in _BULLETS)
        is_unpunctuated = is_joinable and not above.text.endswith(FINAL_PUNCTUATION)
        may_continue = is_unpunctuated or (
            is_joinable and not any(label.form in unpunctuated_forms for label in above.labels)
        )
        is_cut = (
            may_continue and measure.is_full(printed_above) and ends_mid_sentence(printed_above)
        )

        # Join the lines if the wording or the layout calls for it, and nothing speaks against it.
        wording_continues = is_unpunctuated and _reads_as_continuation(line, above, measure)
        layout_continues = (
            is_cut and measure.is_wrapped and not _starts_provision(line, above, spaced_forms)
        )
        continues = layout_continues or (wording_continues and not line.labels)
        is_risky = above in margins or line in margins or above.text.endswith("-")
        if continues and not (line.doubt or line.has_gap or is_risky):
            above.text = joined(above.text, line.text)
            continue

        # Otherwise keep the line, and report it if it may still be a continuation.
        follows_long_line = is_unpunctuated and (
            above.width > long_line_width or (above in possible_continuations and is_risky)
        )
        follows_bracket = (
            is_cut and not (is_unpunctuated or line.has_gap) and _is_open_sentence(above, line)
        )
        if wording_continues or follows_long_line or follows_bracket:
            possible_continuations.add(line)
        rejoined.append(line)

    lines[:] = rejoined
    return possible_continuations


def remove_added_spaces(lines: Sequence[MarkedLine]) -> None:
    """Remove the spaces that a PDF file puts around digits and letters in Chinese text."""
    for line in lines:
        if not line.mark:
            line.text = without_added_spaces(line.text)


def _styles_without_punctuation(lines: Sequence[MarkedLine]) -> set[str]:
    """Return the numbering styles of lists whose items have no final punctuation."""
    return {
        label.form
        for line, below in pairwise(lines)
        for label in line.labels
        if ends_mid_sentence(line.text)
        and any(
            next_label.form == label.form and next_label.number.follows(label.number)
            for next_label in below.labels
        )
    }


def _is_open_sentence(above: MarkedLine, line: MarkedLine) -> bool:
    """Check whether ``above``, which ends with a quotation mark or a bracket, may be continued by ``line``.

    Titles and list items often end with a bracket, and an English sentence starts with a capital.
    """
    is_prose = above.width > FULL_LINE or _INSIDE_PROSE.search(above.text[4:])
    is_item = any(label.is_bracketed for label in above.labels) and above.text.endswith(("）", ")"))
    return bool(is_prose) and not is_item and not line.text[0].isupper()


def _measure(lines: Sequence[MarkedLine]) -> _Measure:
    """Find the width at which the text is wrapped, or else its greatest width. Already classified lines are ignored.

    The evidence is several sentences that break off at about the same width, in a text that has hardly any longer
    lines. Titles and lists of names also lack final punctuation, so a line with a comma or the like counts double.
    """
    unmarked = [line for line in lines if not (line.mark or _LEADER.search(line.text))]
    widths = {line: printed_width(line.text) for line in unmarked}
    cut_lines = [
        line
        for line, below in pairwise(unmarked)
        if widths[line] >= NARROWEST_PAGE
        and ends_mid_sentence(line.text)
        and below.is_sentence
        and not (below.labels or below.has_gap)
    ]

    limit = median_low([widths[line] for line in cut_lines] or [0]) * 1.25
    longer_count = sum(1 for width in widths.values() if width > limit)
    page_width = max((width for width in widths.values() if width <= limit), default=0)
    full_lines = [line for line in cut_lines if widths[line] >= page_width * 0.8]
    # Skip the first characters, where 、 may belong to a number such as "一、".
    prose_count = sum(1 for line in full_lines if _INSIDE_PROSE.search(line.text[4:]))

    if prose_count and prose_count + len(full_lines) >= 4 and len(full_lines) > 4 * longer_count:
        return _Measure(median_high(widths[line] for line in full_lines), is_wrapped=True)
    return _Measure(max(widths.values(), default=0))


def _starts_provision(line: MarkedLine, above: MarkedLine, spaced_forms: set[str]) -> bool:
    """Check whether the number that starts a line may be a provision's, rather than a quantity or a cross-reference.

    ``spaced_forms`` holds the numbering styles whose provisions have a space after their number.
    """
    if above.text.endswith("第"):
        return False

    for label in line.labels:
        is_quantity = label.form == "{1}"
        is_reference = label.runs_on and label.language == "zh" and label.form in spaced_forms
        if not (is_quantity or is_reference):
            return True
    return False


def _reads_as_continuation(line: MarkedLine, above: MarkedLine, measure: _Measure) -> bool:
    """Check whether ``above`` is too long for a heading, or ``line`` starts in lowercase.

    On a narrow page, ``above`` is only that long because lines have been joined to it.
    """
    is_long = above.width > FULL_LINE and not (measure.is_wrapped and measure.width <= FULL_LINE)
    is_full = is_long and (bool(CHINESE.search(line.text)) or not above.labels)
    return is_full or (line.text[0].islower() and above.width > SHORT_LINE)


def _neighbors(lines: Sequence[MarkedLine], others: Sequence[MarkedLine]) -> set[MarkedLine]:
    """Return the ``lines`` that stand next to one of the ``others``."""
    pairs = pairwise(sorted([*lines, *others], key=lambda line: line.number))
    outside = set(others)
    return {line for pair in pairs if not outside.isdisjoint(pair) for line in pair} - outside


def _possible_margins(lines: Sequence[MarkedLine], measure: _Measure) -> set[MarkedLine]:
    """Return the lines that may be page headers or footers: bare numbers, their neighbors, and repeated lines."""
    counts = Counter(line.text for line in lines)
    margins = {
        line
        for line in lines
        if counts[line.text] > 1 and not line.text.endswith(FINAL_PUNCTUATION)
    }
    if measure.is_wrapped:  # sentences can repeat too
        margins -= {
            line
            for line in margins
            if measure.is_full(line.text) and _INSIDE_PROSE.search(line.text)
        }

    for index, line in enumerate(lines):
        if _PAGE_NUMBER.fullmatch(line.text) and not line.labels:
            margins.update(lines[max(index - 1, 0) : index + 2])
    return margins

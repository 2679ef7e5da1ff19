"""Separation of an imported document into its Chinese text and its English translation."""

import re
from collections.abc import Sequence

from services.amendments.convention.domain.labels import CHINESE
from services.amendments.text_import.domain.marks import PROVISION, MarkedLine
from shared.kernel.text import Language

LinesByLanguage = dict[Language, list[MarkedLine]]


def by_language(lines: list[MarkedLine]) -> LinesByLanguage:
    """Split the lines of an imported document by language.

    The translation may come before or after the Chinese text, or be interleaved with it line by line. If no translation
    is detected, all lines are returned under ``zh``.
    """
    numbered_provisions = _split_line_by_line(
        [line for line in lines if line.labels or line.mark == PROVISION]
    )
    chinese = numbered_provisions["zh"]
    english = numbered_provisions["en"]
    if not _is_translation(english, chinese):
        return {"zh": lines}

    english_before = [line for line in english if line.number < chinese[0].number]
    english_after = [line for line in english if line.number > chinese[-1].number]
    # A separate translation has most of its numbered lines on one side of the Chinese text.
    is_interleaved = 2 * max(len(english_before), len(english_after)) <= len(english)
    if is_interleaved:
        return _split_line_by_line(lines) if 2 * len(english) >= len(chinese) else {"zh": lines}

    if len(english_before) > len(english_after):
        return _english_first(lines, english_before[-1])
    return _chinese_first(lines, english_after)


def _language(line: MarkedLine) -> Language:
    """Return the language of the line's provision number, if it has one, or else that of most of its text."""
    chinese_count = len(CHINESE.findall(line.text))
    latin_count = len(re.findall("[A-Za-z]", line.text))
    label_language = line.labels[0].language if line.labels else None
    if label_language:
        return label_language
    return "zh" if chinese_count and chinese_count * 4 >= latin_count else "en"


def _split_line_by_line(lines: Sequence[MarkedLine]) -> LinesByLanguage:
    parts: LinesByLanguage = {"zh": [], "en": []}
    for line in lines:
        parts[_language(line)].append(line)
    return parts


def _is_translation(english: Sequence[MarkedLine], chinese: Sequence[MarkedLine]) -> bool:
    """Check whether the numbered English lines translate the Chinese text, rather than being a list within it."""
    if not chinese or len(english) < min(2, len(chinese)):
        return False
    if not any(label.has_keyword for line in chinese for label in line.labels):
        return True

    has_articles = any(
        label.has_keyword and not label.is_annex for line in english for label in line.labels
    )
    is_as_long = 2 * len(english) > len(chinese) and any(line.is_sentence for line in english)
    return has_articles or is_as_long


def _english_first(lines: list[MarkedLine], last_english: MarkedLine) -> LinesByLanguage:
    """Split a document in which the English translation precedes the Chinese text.

    The Chinese part starts at the first Chinese line after the last numbered English line.
    """
    cut = next(
        index for index in _chinese_indexes(lines) if lines[index].number > last_english.number
    )
    return {"zh": lines[cut:], "en": lines[:cut]}


def _chinese_first(lines: list[MarkedLine], english: Sequence[MarkedLine]) -> LinesByLanguage:
    """Split a document in which the Chinese text precedes the English translation.

    The Chinese part ends at the last Chinese line before the first English article.
    """
    first_article = next(
        (line for line in english if line.labels and line.labels[0].has_keyword), english[0]
    )
    cut = (
        max(
            index for index in _chinese_indexes(lines) if lines[index].number < first_article.number
        )
        + 1
    )
    return {"zh": lines[:cut], "en": lines[cut:]}


def _chinese_indexes(lines: Sequence[MarkedLine]) -> list[int]:
    return [index for index, line in enumerate(lines) if _language(line) == "zh"]

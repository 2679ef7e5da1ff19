"""Separation of an imported document into its Chinese text and its English translation."""

import re
from collections.abc import Sequence

from services.amendments.convention.domain.labels import CHINESE
from services.amendments.text_import.domain.marks import PROVISION, Line
from shared.kernel.text import Language

Parts = dict[Language, list[Line]]


def by_language(lines: list[Line]) -> Parts:
    """Split the lines of an imported document by language.

    The translation may come before or after the Chinese text, or be interleaved with it line by line. If no translation
    is detected, all lines are returned under ``zh``.
    """
    numbered = _split([line for line in lines if line.labels or line.mark == PROVISION])
    chinese = numbered["zh"]
    english = numbered["en"]
    if not _is_translation(english, chinese):
        return {"zh": lines}
    before = [line for line in english if line.number < chinese[0].number]
    after = [line for line in english if line.number > chinese[-1].number]
    is_interleaved = 2 * max(len(before), len(after)) <= len(english)
    if is_interleaved:
        return _split(lines) if 2 * len(english) >= len(chinese) else {"zh": lines}
    if len(before) > len(after):
        return _english_first(lines, before[-1])
    return _chinese_first(lines, after)


def _language(line: Line) -> Language:
    chinese = len(CHINESE.findall(line.text))
    latin = len(re.findall("[A-Za-z]", line.text))
    label_language = line.labels[0].language if line.labels else None
    return label_language or ("zh" if chinese and chinese * 4 >= latin else "en")


def _split(lines: Sequence[Line]) -> Parts:
    parts: Parts = {"zh": [], "en": []}
    for line in lines:
        parts[_language(line)].append(line)
    return parts


def _is_translation(english: Sequence[Line], chinese: Sequence[Line]) -> bool:
    """Check whether the numbered English lines translate the Chinese text, rather than being a list within it."""
    if not chinese or len(english) < min(2, len(chinese)):
        return False
    if not any(label.has_keyword for line in chinese for label in line.labels):
        return True
    has_articles = any(e.has_keyword and not e.is_annex for line in english for e in line.labels)
    is_as_long = 2 * len(english) > len(chinese) and any(line.is_sentence for line in english)
    return has_articles or is_as_long


def _english_first(lines: list[Line], last_english: Line) -> Parts:
    """Split a document in which the English translation precedes the Chinese text.

    The Chinese part starts at the first Chinese line after the last numbered English line.
    """
    cut = next(n for n in _chinese_indexes(lines) if lines[n].number > last_english.number)
    return {"zh": lines[cut:], "en": lines[:cut]}


def _chinese_first(lines: list[Line], english: Sequence[Line]) -> Parts:
    """Split a document in which the Chinese text precedes the English translation.

    The Chinese part ends at the last Chinese line before the first English article.
    """
    begins = next((one for one in english if one.labels and one.labels[0].has_keyword), english[0])
    cut = max(n for n in _chinese_indexes(lines) if lines[n].number < begins.number) + 1
    return {"zh": lines[:cut], "en": lines[cut:]}


def _chinese_indexes(lines: Sequence[Line]) -> list[int]:
    return [index for index, line in enumerate(lines) if _language(line) == "zh"]

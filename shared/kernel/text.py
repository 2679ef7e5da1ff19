"""Text utilities: bilingual strings, cleaning and normalizing user input, truncation, and splitting articles."""

import re
from datetime import date
from typing import Final, Literal, NamedTuple
from unicodedata import category, normalize

Language = Literal["zh", "en"]


class Text(NamedTuple):
    """A text in Chinese, which is authoritative, and its English translation."""

    zh: str
    en: str

    def in_language(self, language: Language) -> str:
        """Return the text in ``language``."""
        return self.zh if language == "zh" else self.en


_INVISIBLE_CATEGORIES: Final = frozenset({"Cc", "Cf", "Cs", "Zl", "Zp"})
_FILLERS: Final = "\u034f\u115f\u1160\u17b4\u17b5\u3164\uffa0"
_VARIATION_SELECTORS: Final = (
    *range(0x180B, 0x1810),
    *range(0xFE00, 0xFE10),
    *range(0xE0100, 0xE01F0),
)
_INVISIBLE: Final = frozenset(_FILLERS) | {chr(point) for point in _VARIATION_SELECTORS}


def is_invisible(character: str) -> bool:
    """Check whether ``character`` is invisible, such as a control, bidirectional or zero-width character."""
    return category(character) in _INVISIBLE_CATEGORIES or character in _INVISIBLE


_ZERO_WIDTH: Final = (0xAD, 0x34F, 0x180E, 0xFEFF, *range(0x200B, 0x200E), *range(0x2060, 0x2065))
_BIDI_CONTROLS: Final = (0x61C, 0x200E, 0x200F, *range(0x202A, 0x202E), *range(0x2066, 0x206A))
_EMOJI_VARIATION_SELECTORS: Final = range(0xFE00, 0xFE10)
_NONCHARACTERS: Final = (  # XML forbids some of them
    *range(0xFDD0, 0xFDF0),
    *(plane * 0x10000 + last for plane in range(17) for last in (0xFFFE, 0xFFFF)),
)

IGNORABLE: Final = "".join(
    map(chr, (*_ZERO_WIDTH, *_BIDI_CONTROLS, *_EMOJI_VARIATION_SELECTORS, *_NONCHARACTERS))
)
"""Invisible characters that are safe to remove. They come with text copied from web pages, PDF files and phones.

Control characters and U+202E, which reverses the text after it, are not included. Callers reject those.
"""

_IGNORABLE: Final = re.compile(f"[{IGNORABLE}]")
_OTHER_SPACES: Final = re.compile("[\xa0\u2000-\u200a\u202f\u205f]")


def clean_text(text: str, *, keep_spaces: bool = False) -> str:
    """Remove the ``IGNORABLE`` characters, and replace no-break and typographic spaces with ordinary spaces.

    Use this for all text that users write. Never use it for account names, secrets or hashed content, which must stay
    exact.
    """
    if text.isascii():
        return text
    text = _IGNORABLE.sub("", text)
    return text if keep_spaces else _OTHER_SPACES.sub(" ", text)


def has_many_marks(text: str, limit: int) -> bool:
    """Check whether ``text`` has more than ``limit`` consecutive combining marks."""
    marks = {char for char in set(text) if category(char)[0] == "M" or char in _HALF_WIDTH_MARKS}
    if not marks:
        return False

    consecutive_marks = 0
    for character in text:
        consecutive_marks = consecutive_marks + 1 if character in marks else 0
        if consecutive_marks > limit:
            return True
    return False


_HALF_WIDTH_MARKS: Final = "\uff9e\uff9f"
"""Half-width characters that NFKC normalization turns into combining marks."""
_MAX_MARKS_TO_SORT: Final = 200


def normal_form(form: Literal["NFC", "NFKC"], text: str) -> str:
    """Apply Unicode normalization to user input, in linear time.

    ``unicodedata.normalize`` sorts each run of combining marks in quadratic time, without releasing the GIL. Text with
    a very long run is therefore returned unchanged. No field accepts such text.
    """
    if text.isascii():
        return text
    if len(text) > _MAX_MARKS_TO_SORT and has_many_marks(text, _MAX_MARKS_TO_SORT):
        return text
    return normalize(form, text)


LAST_WORD: Final = r"\s*[A-Za-z0-9'’-]{0,30}.$"
"""Matches the end of a truncated text that is replaced by ``…``: the last character and the start of its word.

The pattern is also valid in PostgreSQL.
"""


def shortened(text: str, limit: int) -> str:
    """Truncate ``text`` to at most ``limit`` characters.

    A truncated text ends with a whole word or a Chinese character, followed by ``…``.
    """
    if len(text) <= limit:
        return text
    return re.sub(LAST_WORD, "…", text[:limit], count=1, flags=re.DOTALL)


def around_items(wording: str) -> tuple[list[str], list[str]]:
    """Split an article's text into the paragraphs before its list of items and the paragraphs after the list.

    The items follow the last paragraph that ends with a colon. If there is no such paragraph, they come at the end.
    """
    paragraphs = wording.split("\n")
    ending_in_colon = [
        number for number, text in enumerate(paragraphs, start=1) if text.endswith(("：", ":"))
    ]
    items_start = ending_in_colon[-1] if ending_in_colon else len(paragraphs)
    return paragraphs[:items_start], paragraphs[items_start:]


_CLOSING_FORMULA: Final = re.compile(r"(?<![^\s。！])特此(?:通知|更正)(?!如下|[：:])")


def split_at_closing(text: str) -> tuple[str, str]:
    """Split a circular's text before its closing formula, such as 特此通知. Without one, the second part is empty."""
    start = max((match.start() for match in _CLOSING_FORMULA.finditer(text)), default=None)
    if start is None:
        return text, ""
    return text[:start].rstrip(), text[start:]


def quoted_title(title: str, language: str) -> str:
    """Put a title in quotation marks. Within Chinese title marks, those of another title become 〈 and 〉."""
    if language != "zh":
        return f"“{title}”"
    return f"《{title.replace('《', '〈').replace('》', '〉')}》"


POSTCODE_COLUMNS = ("邮编", "邮政编码", "postcode", "postal code")
"""The names of the custom columns in which a member list has the postcode."""


_GROUPED_NUMBER: Final = re.compile(r"[+-]?[1-9][0-9]{0,2}(,[0-9]{3})+(\.[0-9]+)?")


def without_thousands_separators(number: str) -> str:
    """Turn 1,356.85 into 1356.85. Other commas stay, because 3,5 may mean 3.5 or two numbers."""
    return number.replace(",", "") if _GROUPED_NUMBER.fullmatch(number) else number


def chinese_date(day: date) -> str:
    """Write a day as official Chinese texts do: 2027年1月20日."""
    return f"{day.year}年{day.month}月{day.day}日"

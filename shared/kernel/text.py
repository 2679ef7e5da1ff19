"""Texts in Chinese and English, a test for invisible characters, shortening, and the paragraphs of an article."""

import re
from typing import Final, Literal, NamedTuple
from unicodedata import category

Language = Literal["zh", "en"]


class Text(NamedTuple):
    """A text in Chinese, which is authoritative, and its English translation."""

    zh: str
    en: str

    def in_language(self, language: Language) -> str:
        """The text in ``language``."""
        return self.zh if language == "zh" else self.en


_UNSEEN_KINDS: Final = frozenset({"Cc", "Cf", "Cs", "Zl", "Zp"})
_FILLERS: Final = "\u034f\u115f\u1160\u17b4\u17b5\u3164\uffa0"
_VARIATION_SELECTORS: Final = (
    *range(0x180B, 0x1810),
    *range(0xFE00, 0xFE10),
    *range(0xE0100, 0xE01F0),
)
_UNSEEN: Final = frozenset(_FILLERS) | {chr(point) for point in _VARIATION_SELECTORS}


def is_unseen(character: str) -> bool:
    """Whether ``character`` is invisible, for example a control, bidi or zero-width character."""
    return category(character) in _UNSEEN_KINDS or character in _UNSEEN


LAST_WORD: Final = r"\s*[A-Za-z0-9'’-]{0,30}.$"
"""The end of a cut text that gives way to ``…``: one character, and the beginning of its word. Also valid in PostgreSQL."""


def shortened(text: str, most: int) -> str:
    """``text`` in at most ``most`` characters. A longer one ends with a whole word or a Chinese character, and ``…``."""
    if len(text) <= most:
        return text
    return re.sub(LAST_WORD, "…", text[:most], count=1, flags=re.DOTALL)


def around_items(wording: str) -> tuple[list[str], list[str]]:
    """The paragraphs of an article before its items, and those after them.

    The items follow the last paragraph that ends with a colon, or else all paragraphs.
    """
    paragraphs = wording.split("\n")
    leading = [at for at, text in enumerate(paragraphs, start=1) if text.endswith(("：", ":"))]
    at = leading[-1] if leading else len(paragraphs)
    return paragraphs[:at], paragraphs[at:]

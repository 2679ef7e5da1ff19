"""Normalization and validation of the names of organizations, groups and people.

Request bodies, member imports and the founding of the convention share these rules.
"""

import re
import unicodedata
from collections.abc import Iterator

from shared.kernel.formulas import FORMULA_STARTS
from shared.kernel.text import clean_text, is_invisible, normal_form

MAX_NAME_LENGTH = 200
MAX_CONSECUTIVE_MARKS = 3

BRACKETS = ("Ps", "Pe")
_UNPRINTABLE = re.compile("[\x00-\x1f\x7f-\x9f\u2028\u2029\u202e\ud800-\udfff]")
_DASHES = dict.fromkeys([*range(0x2010, 0x2016), 0x2043, 0x2212, 0x2500], "-")


def normalize_pasted(text: str) -> str:
    """Normalize a pasted identifier or date to plain letters, digits and hyphens, removing invisible characters."""
    if text.isascii() and text.isprintable():
        return text

    visible = clean_text(text, keep_spaces=True)
    visible = visible.translate(
        {ord(char): None for char in set(visible) if is_invisible(char) and not char.isspace()}
    )
    return normal_form("NFKC", visible).translate(_DASHES)


def normalize_name(text: str) -> str:
    """Normalize a name for storage: trim it, apply NFC and remove invisible characters.

    Control characters are left in place, so that validation rejects them.
    """
    return normal_form("NFC", clean_text(text).strip())


def comparison_key(name: str) -> str:
    """Return the key for comparing names, ignoring case, character width, spaces, brackets and invisible characters."""
    plain = normal_form("NFKC", clean_text(name)).casefold()
    return "".join(
        char for char in plain if not char.isspace() and unicodedata.category(char) not in BRACKETS
    )


def problems_of_name(text: str) -> Iterator[str]:
    """Yield the reasons why ``text`` is not a valid name. The reasons never quote the text."""
    name = normalize_name(text)
    if not name:
        yield "missing"
        return

    if FORMULA_STARTS & {text.lstrip(" ")[0], name[0]}:
        yield "starts like a spreadsheet formula"
    if len(name) > MAX_NAME_LENGTH:
        yield f"longer than {MAX_NAME_LENGTH} characters"
    if _UNPRINTABLE.search(name):
        yield "control characters"
    if not name.isascii() and _has_too_many_marks(name):
        yield "too many combining marks"


def _has_too_many_marks(name: str) -> bool:
    consecutive_marks = 0
    for character in name:
        consecutive_marks = (
            consecutive_marks + 1 if unicodedata.category(character) in ("Mn", "Me") else 0
        )
        if consecutive_marks > MAX_CONSECUTIVE_MARKS:
            return True
    return False

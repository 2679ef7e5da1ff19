"""Normalization and validation of the names of organizations, groups and people.

Request bodies, member imports and the founding of the convention share these rules.
"""

import re
import unicodedata
from collections.abc import Iterator

from shared.kernel.formulas import FORMULA_STARTS
from shared.kernel.text import clean_text, is_unseen, normal_form

MOST_CHARACTERS = 200
MOST_MARKS_IN_A_ROW = 3

BRACKETS = ("Ps", "Pe")
_UNPRINTABLE = re.compile("[\x00-\x1f\x7f-\x9f\u2028\u2029\u202e\ud800-\udfff]")
_DASHES = dict.fromkeys([*range(0x2010, 0x2016), 0x2043, 0x2212, 0x2500], "-")


def retyped(text: str) -> str:
    """Normalize a pasted identifier or date to plain letters, digits and hyphens, removing invisible characters."""
    if text.isascii() and text.isprintable():
        return text
    seen = clean_text(text, keep_spaces=True)
    seen = seen.translate({ord(c): None for c in set(seen) if is_unseen(c) and not c.isspace()})
    return normal_form("NFKC", seen).translate(_DASHES)


def composed(text: str) -> str:
    """Normalize a name for storage: trim it, apply NFC and remove invisible characters.

    Control characters are left in place, so that validation rejects them.
    """
    return normal_form("NFC", clean_text(text).strip())


def comparable(name: str) -> str:
    """Return the key for comparing names, ignoring case, character width, spaces, brackets and invisible characters."""
    plain = normal_form("NFKC", clean_text(name)).casefold()
    return "".join(c for c in plain if not c.isspace() and unicodedata.category(c) not in BRACKETS)


def problems_of_name(text: str) -> Iterator[str]:
    """Yield the reasons why ``text`` is not a valid name. The reasons never quote the text."""
    name = composed(text)
    if not name:
        yield "missing"
        return
    if FORMULA_STARTS & {text.lstrip(" ")[0], name[0]}:
        yield "starts like a spreadsheet formula"
    if len(name) > MOST_CHARACTERS:
        yield f"longer than {MOST_CHARACTERS} characters"
    if _UNPRINTABLE.search(name):
        yield "control characters"
    if not name.isascii() and _has_too_many_marks(name):
        yield "too many combining marks"


def _has_too_many_marks(name: str) -> bool:
    run = 0
    for character in name:
        run = run + 1 if unicodedata.category(character) in ("Mn", "Me") else 0
        if run > MOST_MARKS_IN_A_ROW:
            return True
    return False

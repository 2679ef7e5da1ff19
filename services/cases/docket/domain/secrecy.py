"""Detects confidential names in texts that officers write for readers outside the association (Art. 22).

The confidential names are those of reporters, and of the respondent in a case where no breach was found. Variant
spellings also match: full-width characters, different case, added spaces or brackets, or a missing legal suffix such as
"Ltd.". An officer whose text is rejected must rephrase it. There is no override, because the record of an approved
exception would itself point to the reporter.

A member's letter must not be rephrased, because the member would see which name is missing. The officer confirms instead
that the text is the member's own (``MemberLetter.is_verbatim``).
"""

import re
import unicodedata
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import outcome_of
from services.cases.docket.errors import NamesSecretUnit

ORGAN = frozenset(
    {
        Capacity.ORGAN,
        Capacity.AUTHORITY,
        Capacity.SCREENER,
        Capacity.INVESTIGATOR,
        Capacity.DECIDER,
        Capacity.REVIEWER,
    }
)
"""The capacities that may know the identity of reporters."""

READ_BY_ALL_MEMBERS = frozenset({Action.PUBLICATION, Action.ADDENDUM, Action.REJECTION})
"""The actions whose texts all members can read in a published result or its supervision pack."""

# Minimum lengths for a shortened company name to count as a match: in ASCII characters, and in other scripts.
MIN_ASCII_LENGTH = 6
MIN_NON_ASCII_LENGTH = 4

_LEGAL_FORM = re.compile(
    r"(?:集团|控股|股份|有限|责任)*(?:公司|集团)$"
    r"|[\s,.]+(?:co|company|corp|corporation|group|inc|limited|llc|ltd|plc)\.?$"
)
_IN_BRACKETS = re.compile(r"[(\[【〔〖].*?[)\]】〕〗]")
_MASK = "\0"


def is_officer_text_for_others(author: Capacity | None, readers: Collection[Capacity]) -> bool:
    """Check whether an entry is written by an officer and visible to readers outside the association."""
    return author in ORGAN and not ORGAN.issuperset(readers)


def hides_respondent(matter: Matter, action: Action) -> bool:
    """Check whether the text of ``action`` must not name the respondent, because all members can read it.

    This always applies to the rejection of a challenge, which is published whatever the result and is written before
    the result is known.
    """
    if action not in READ_BY_ALL_MEMBERS:
        return False
    return action is Action.REJECTION or outcome_of(matter).member_id is None


def check_names(content: Any, secret: Collection[str], known: Collection[str] = ()) -> None:
    """Raise ``NamesSecretUnit`` if any string in ``content`` contains one of the ``secret`` names.

    ``content`` is structured like a request body. ``known`` lists the names that the readers already know, which may
    contain a secret name or be part of one.
    """
    secret_forms = {form: name for name in secret for form in name_variants(name)}
    known_forms = {form for name in known for form in name_variants(name)}

    revealed = set[str]()
    pointers = []
    for pointer, text in _texts(content):
        if names := _names_in(text, secret_forms, known_forms):
            revealed |= names
            pointers.append(pointer)

    if revealed:
        raise NamesSecretUnit(names=sorted(revealed), pointers=pointers)


def name_variants(name: str) -> set[str]:
    """Return the normalized variants of a name, with and without bracketed parts and legal suffixes.

    Each variant is case-folded and has no spaces or punctuation.
    """
    normalized = unicodedata.normalize("NFKC", name).casefold()
    forms = {normalized, _IN_BRACKETS.sub("", normalized)}
    for form in tuple(forms):
        forms.update(_without_legal_suffixes(form))

    variants = {_alphanumeric(form) for form in forms}
    full_name = _alphanumeric(normalized)
    return {variant for variant in variants if variant == full_name or _is_distinctive(variant)} - {
        ""
    }


def _without_legal_suffixes(name: str) -> Iterator[str]:
    """Yield ever shorter forms of a name, removing one legal suffix such as "ltd" at a time."""
    while True:
        trimmed = name.rstrip(" .")
        name = _LEGAL_FORM.sub("", trimmed)
        if name == trimmed:
            return
        yield name


def _alphanumeric(text: str) -> str:
    return "".join(filter(str.isalnum, text))


def _is_distinctive(form: str) -> bool:
    return len(form) >= (MIN_ASCII_LENGTH if form.isascii() else MIN_NON_ASCII_LENGTH)


def _texts(content: Any, pointer: str = "") -> Iterator[tuple[str, str]]:
    """Yield a ``(JSON pointer, string)`` pair for every string nested in ``content``."""
    if isinstance(content, str):
        yield pointer, content
    elif isinstance(content, Mapping):
        for name, value in content.items():
            yield from _texts(value, f"{pointer}/{name}")
    elif isinstance(content, Sequence):
        for number, value in enumerate(content):
            yield from _texts(value, f"{pointer}/{number}")


def _names_in(text: str, secret: Mapping[str, str], known: Collection[str]) -> set[str]:
    """Return the secret names that occur in ``text``. A name is ignored where it is part of a longer matching name.

    ``secret`` maps each normalized variant to its name. ``known`` has the variants of the names that may appear.
    """
    letters_of = {
        character: _alphanumeric(unicodedata.normalize("NFKC", character).casefold())
        for character in set(text)
    }
    folded = "".join(map(letters_of.__getitem__, text))
    revealed = set[str]()
    if not any(form in folded for form in secret):
        return revealed

    # Each letter of the folded text with its original position, which shows where words end.
    letters = [
        (letter, position)
        for position, character in enumerate(text)
        for letter in letters_of[character]
    ]

    # Match the longest names first, and mask each match so that no shorter name matches inside it.
    for form in sorted({*secret, *known}, key=len, reverse=True):
        start = folded.find(form)
        while start >= 0:
            end = start + len(form)
            if not (_in_a_word(letters, start) or _in_a_word(letters, end)):
                if form not in known:
                    revealed.add(secret[form])
                folded = folded[:start] + _MASK * len(form) + folded[end:]
            start = folded.find(form, start + 1)
    return revealed


def _in_a_word(letters: Sequence[tuple[str, int]], position: int) -> bool:
    """Check whether ``position`` lies inside a word, between two adjacent ASCII letters or digits."""
    if not 0 < position < len(letters):
        return False

    before, before_at = letters[position - 1]
    after, after_at = letters[position]
    return after_at - before_at <= 1 and before.isascii() and after.isascii()

"""Keeps names out of the texts that leave the organ: who reported a unit, and whom a case without a breach was about (Art. 22).

A text leaves the organ if an officer writes it into an entry that others can read. Names also count if they are typed in
another way: in full width or another case, with spaces or brackets, or without the legal form of the company. An officer
whose text was refused must put it differently. There is no way around this, because whoever approves an exception, its
record would point at the reporter.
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
"""Who may know the reporters."""

READ_BY_ALL_MEMBERS = frozenset({Action.PUBLICATION, Action.ADDENDUM, Action.REJECTION})
"""The actions whose texts are in a published result or its supervision pack."""

FEWEST_LETTERS, FEWEST_CHARACTERS = 6, 4
"""A name without the legal form counts from this length. The first number is for Latin letters and digits."""

_LEGAL_FORM = re.compile(
    r"(?:集团|控股|股份|有限|责任)*(?:公司|集团)$"
    r"|[\s,.]+(?:co|company|corp|corporation|group|inc|limited|llc|ltd|plc)\.?$"
)
_IN_BRACKETS = re.compile(r"[(\[【〔〖].*?[)\]】〕〗]")
_TAKEN = "\0"


def leaves_the_organ(author: Capacity | None, readers: Collection[Capacity]) -> bool:
    """Whether an entry was written by an officer and is read by others."""
    return author in ORGAN and not ORGAN.issuperset(readers)


def hides_respondent(matter: Matter, action: Action) -> bool:
    """Whether all members can read a text of ``action``, and must not learn whom the case is about.

    They read why a challenge was rejected whatever the result is, and it is not known yet.
    """
    if action not in READ_BY_ALL_MEMBERS:
        return False
    return action is Action.REJECTION or outcome_of(matter).member_id is None


def check_names(content: Any, secret: Collection[str], known: Collection[str] = ()) -> None:
    """Raise NamesSecretUnit if a text anywhere in ``content`` contains one of the names ``secret``.

    ``content`` is built like a request body. ``known``: names that the readers know. They can contain a secret name, or be
    part of one.
    """
    secret_forms = {form: name for name in secret for form in forms_of(name)}
    known_forms = {form for name in known for form in forms_of(name)}
    found = {
        place: names
        for place, text in _texts(content)
        if (names := _names_in(text, secret_forms, known_forms))
    }
    if found:
        raise NamesSecretUnit(names=sorted(set().union(*found.values())), pointers=list(found))


def forms_of(name: str) -> set[str]:
    """How people write a name, each without case, spaces and punctuation."""
    plain = unicodedata.normalize("NFKC", name).casefold()
    short = {plain, _IN_BRACKETS.sub("", plain)}
    for form in tuple(short):
        while (shorter := _LEGAL_FORM.sub("", form.rstrip(" ."))) != form.rstrip(" ."):
            short.add(form := shorter)
    folded = {"".join(filter(str.isalnum, form)) for form in short}
    whole = "".join(filter(str.isalnum, plain))
    return {f for f in folded if f == whole or _is_distinctive(f)} - {""}


def _is_distinctive(form: str) -> bool:
    return len(form) >= (FEWEST_LETTERS if form.isascii() else FEWEST_CHARACTERS)


def _texts(content: Any, pointer: str = "") -> Iterator[tuple[str, str]]:
    """All texts in ``content`` with their JSON pointers."""
    if isinstance(content, str):
        yield pointer, content
    elif isinstance(content, Mapping):
        for name, value in content.items():
            yield from _texts(value, f"{pointer}/{name}")
    elif isinstance(content, Sequence):
        for number, value in enumerate(content):
            yield from _texts(value, f"{pointer}/{number}")


def _names_in(text: str, secret: Mapping[str, str], known: Collection[str]) -> set[str]:
    """The names in ``text``. A longer name hides the shorter ones in it."""
    letters_of = {
        character: "".join(filter(str.isalnum, unicodedata.normalize("NFKC", character).casefold()))
        for character in set(text)
    }
    folded, found = "".join(map(letters_of.__getitem__, text)), set[str]()
    if not any(form in folded for form in secret):
        return found
    letters = [(letter, place) for place, c in enumerate(text) for letter in letters_of[c]]
    for form in sorted({*secret, *known}, key=len, reverse=True):
        start = folded.find(form)
        while start >= 0:
            end = start + len(form)
            if not (_in_a_word(letters, start) or _in_a_word(letters, end)):
                if form not in known:
                    found.add(secret[form])
                folded = folded[:start] + _TAKEN * len(form) + folded[end:]
            start = folded.find(form, start + 1)
    return found


def _in_a_word(letters: Sequence[tuple[str, int]], place: int) -> bool:
    """Whether ``place`` is between two Latin letters or digits of one word."""
    if not 0 < place < len(letters):
        return False
    (before, at), (after, next_at) = letters[place - 1], letters[place]
    return next_at - at <= 1 and before.isascii() and after.isascii()

"""Merges a submitted form with what a colleague has saved since it was opened.

A form carries a digest of each value with which it was opened. When it is submitted, the view passes the record's
present values, so each field has three versions: the opened one, the colleague's and the user's.
"""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from hashlib import sha256
from typing import Any, Protocol

from services.portal.web.i18n import _


class Mergeable(Protocol):
    """A field, or a group of repeated rows."""

    name: str
    label: Any
    is_omitted: bool

    @property
    def entered(self) -> Any:
        """The content as JSON data. It is falsy if the field is empty."""

    def describe(self, entered: Any) -> str:
        """Return ``entered`` in the words of this field."""

    def take_over(self, other: Any) -> None:
        """Show the content of ``other``, the same field of another form."""


@dataclass(frozen=True)
class ColleagueChange:
    """A field that a colleague has changed. If the user has changed it too, it keeps the user's value."""

    field: Mergeable
    theirs: Any
    is_disputed: bool

    @property
    def text(self) -> str:
        return self.field.describe(self.theirs) or _("(empty)")


def digests_of(fields: Mapping[str, Mergeable]) -> str:
    """Return the digests of the fields that are not empty, as JSON."""
    return json.dumps({name: _digest(field) for name, field in fields.items() if field.entered})


def merge(
    submitted: Mapping[str, Mergeable], present: Mapping[str, Mergeable], digests: str
) -> Iterator[ColleagueChange]:
    """Yield the changes that a colleague saved while the user's form was open, and copy them into untouched fields.

    ``present`` holds the values that are saved now, and ``digests`` the hashes of those that the form was opened with.
    """
    opened = _parse_digests(digests)
    if opened is None:
        return

    for name, field in submitted.items():
        original = opened.get(name)
        theirs = _digest(present[name])
        mine = _digest(field)
        if theirs not in (original, mine):
            if mine == original:
                field.take_over(present[name])
            yield ColleagueChange(field, present[name].entered, is_disputed=mine != original)


def _parse_digests(digests: str) -> dict[str, str] | None:
    """Return the digests by field name, or None if the form has none or they are malformed."""
    try:
        return dict(json.loads(digests))
    except ValueError, TypeError:
        return None


def _digest(field: Mergeable) -> str | None:
    entered = field.entered
    return sha256(json.dumps(entered).encode()).hexdigest()[:16] if entered else None

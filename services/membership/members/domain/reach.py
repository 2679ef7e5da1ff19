"""Why a unit cannot be reached, besides a registrar's own remark in its particulars."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True, slots=True)
class Causes:
    """Each of them marks a unit as unreachable for as long as it holds."""

    email_refused: bool = False
    post_returned: bool = False
    mandates_ended: bool = False

    def __bool__(self) -> bool:
        return self.email_refused or self.post_returned or self.mandates_ended


@dataclass(frozen=True, slots=True)
class Finding:
    """What a change says about reaching a unit.

    ``is_reached``: the present causes count no more. ``post_returned``: None if that is no news. ``rest``: the other changes.
    """

    is_reached: bool
    post_returned: bool | None
    rest: Mapping[str, Any]


def finding_in(changes: Mapping[str, Any], known: Causes, *, is_planned: bool) -> Finding:
    """What ``changes`` say about the ``known`` causes. ``is_planned``: the particulars change on a later day."""
    rest = dict(changes)
    returned = rest.pop("post_returned", known.post_returned)
    return Finding(
        is_reached=bool(known) and rest.get("unreachable") is False and not is_planned,
        post_returned=None if returned == known.post_returned else returned,
        rest=rest,
    )

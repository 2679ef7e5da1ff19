"""The reasons why a unit counts as unreachable, other than the flag that a registrar sets in its details."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True, slots=True)
class UnreachableCauses:
    """The reasons why a unit is unreachable. The unit is marked as unreachable while any of them is true."""

    email_refused: bool = False
    post_returned: bool = False
    mandates_ended: bool = False

    def __bool__(self) -> bool:
        return self.email_refused or self.post_returned or self.mandates_ended


@dataclass(frozen=True, slots=True)
class ReachabilityUpdate:
    """The effect that an update of a unit's details has on its reachability.

    - ``is_reached``: True if the current reasons for being unreachable are to be cleared.
    - ``post_returned``: the new value of the returned-mail flag, or None if it is unchanged.
    - ``rest``: the remaining changes.
    """

    is_reached: bool
    post_returned: bool | None
    rest: Mapping[str, Any]


def reachability_update(
    changes: Mapping[str, Any], known: UnreachableCauses, *, is_planned: bool
) -> ReachabilityUpdate:
    """Work out how ``changes`` to a unit's details affect the ``known`` reasons why it is unreachable.

    ``is_planned`` is True if the changes take effect on a future date.
    """
    rest = dict(changes)
    post_returned = rest.pop("post_returned", known.post_returned)
    return ReachabilityUpdate(
        is_reached=bool(known) and rest.get("unreachable") is False and not is_planned,
        post_returned=None if post_returned == known.post_returned else post_returned,
        rest=rest,
    )

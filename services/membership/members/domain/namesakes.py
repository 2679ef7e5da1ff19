"""Two identifiers with one name are most likely one company, which would have two votes. So a person must confirm the name."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from services.membership.members.errors import NameTaken

REGISTERED_NAME = "legal_name_zh"
"""The only name that is compared. Different companies can have the same English name: 华兴 and 华星 are both Huaxing."""


@dataclass(frozen=True, slots=True)
class Bearer:
    """A unit that has a name. ``is_public``: false while the name is planned, or the unit is approved and has not signed."""

    identifier: str
    member_id: str | None
    is_public: bool


def namesake(bearers: Collection[Bearer], unit: str) -> Bearer | None:
    """Another bearer of a name that ``unit``, an id or identifier, takes. None if it has the name already: that was asked before."""
    if any(unit in (bearer.identifier, bearer.member_id) for bearer in bearers):
        return None
    return min(bearers, key=lambda bearer: (not bearer.is_public, bearer.identifier), default=None)


def check_no_namesake(found: Iterable[Bearer], *, is_registrar: bool) -> None:
    """Raises NameTaken. Only registrars learn of names that are not public yet."""
    for other in found:
        if other.is_public or is_registrar:
            raise NameTaken(identifier=other.identifier, pointers=["/name_confirmed"])

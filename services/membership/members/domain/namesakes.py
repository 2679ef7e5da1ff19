"""Detection of duplicate unit names.

Two identifiers with the same name are most likely one company, which would get two votes. A user must therefore confirm
a duplicate name.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from services.membership.members.errors import NameTaken

REGISTERED_NAME = "legal_name_zh"
"""The only name field that is checked for duplicates.

English names are not checked, because different companies can share one: 华兴 and 华星 are both Huaxing.
"""


@dataclass(frozen=True, slots=True)
class NameHolder:
    """A unit that uses a particular name, as found by the duplicate name check.

    ``is_public`` is False while the name change is only scheduled, or while the unit is approved but has not yet
    signed.
    """

    identifier: str
    member_id: str | None
    is_public: bool


def namesake(bearers: Collection[NameHolder], unit: str) -> NameHolder | None:
    """Return another unit that already uses the name that ``unit`` wants, or None if there is no conflict.

    ``bearers`` are the units with that name, and ``unit`` is a member id or an identifier. There is no conflict if
    ``unit`` already has the name, because it was checked then.
    """
    if any(unit in (bearer.identifier, bearer.member_id) for bearer in bearers):
        return None
    return min(bearers, key=lambda bearer: (not bearer.is_public, bearer.identifier), default=None)


def check_no_namesake(found: Iterable[NameHolder], *, is_registrar: bool) -> None:
    """Raise ``NameTaken`` if ``found`` contains another unit with the same name.

    Names that are not yet public count only for registrars, so that they are not revealed to others.
    """
    for other in found:
        if other.is_public or is_registrar:
            raise NameTaken(identifier=other.identifier, pointers=["/name_confirmed"])

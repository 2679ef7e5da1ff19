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


def namesake(holders: Collection[NameHolder], unit: str) -> NameHolder | None:
    """Return another unit that already uses the name that ``unit`` wants, or None if there is no conflict.

    ``holders`` are the units with that name, and ``unit`` is a member id or an identifier. There is no conflict if
    ``unit`` already has the name, because it was checked then.
    """
    if any(unit in (holder.identifier, holder.member_id) for holder in holders):
        return None
    return min(holders, key=lambda holder: (not holder.is_public, holder.identifier), default=None)


def check_no_namesake(holders: Iterable[NameHolder], *, is_registrar: bool) -> None:
    """Raise ``NameTaken`` if ``holders`` contains another unit with the same name.

    Names that are not yet public count only for registrars, so that they are not revealed to others.
    """
    for holder in holders:
        if holder.is_public or is_registrar:
            raise NameTaken(identifier=holder.identifier, pointers=["/name_confirmed"])

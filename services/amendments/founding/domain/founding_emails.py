"""Who hears of a change of the founding.

Initiating units become members without a registrar. So whoever has signed, or is dropped, hears of each new list.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from services.amendments.founding.domain.founding import Founding, InitiatingUnit

MOST_NAMED = 20

Reason = Literal["asked", "text_changed", "entry_changed", "list_changed", "dropped"]


@dataclass(frozen=True, slots=True)
class Email:
    """An e-mail about ``unit``. ``dropped``, ``entered``: the names of the units that have gone, and that are new or changed."""

    reason: Reason
    address: str
    unit: InitiatingUnit
    dropped: str = ""
    entered: str = ""


def emails_about_text(founding: Founding) -> Iterator[Email]:
    """A unit whose sector is gone is asked when its entry is corrected."""
    for unit in founding.units:
        if not unit.has_lost_sector:
            yield from (Email("text_changed", address, unit) for address in unit.signs_at)


def emails_about_list(earlier: Sequence[InitiatingUnit], founding: Founding) -> Iterator[Email]:
    """A list without a change reminds those who have not signed. Any other one does not ask them a second time."""
    before, after = ({u.identifier: u for u in units} for units in (earlier, founding.units))
    dropped = [unit for unit in earlier if unit.identifier not in after]
    entered = [unit for unit in founding.units if not unit.is_as(before.get(unit.identifier))]
    is_changed = bool(dropped or entered)
    for unit in entered if is_changed else founding.unsigned:
        yield from _requests_to_sign(unit, before.get(unit.identifier))
    for unit in earlier:
        new = after.get(unit.identifier)
        yield from (Email("dropped", address, unit) for address in _left_out(unit, new))
        if is_changed and new and unit.signed_at and new.is_as(unit):
            yield from _news_for_signatory(new, _names(dropped), _names(entered))


def _requests_to_sign(unit: InitiatingUnit, old: InitiatingUnit | None) -> Iterator[Email]:
    """An address that had signed the ``old`` entry is told that the entry has changed."""
    signed_at = old.signs_at if old and old.signed_at else ()
    for address in unit.signs_at:
        yield Email("entry_changed" if address in signed_at else "asked", address, unit)


def _news_for_signatory(unit: InitiatingUnit, dropped: str, entered: str) -> Iterator[Email]:
    """A unit that had signed hears who else has changed. It is asked again if its signature no longer counts."""
    reason: Reason = "list_changed" if unit.signed_at else "asked"
    for address in unit.signs_at:
        yield Email(reason, address, unit, dropped, entered)


def _left_out(old: InitiatingUnit, new: InitiatingUnit | None) -> list[str]:
    """Another signatory or contact address takes a unit from its people, as if it were dropped."""
    signing, contact = (set(new.signs_at), {new.contact}) if new else (set(), set())
    return sorted((set(old.signs_at) - signing) | ({old.contact} - signing - contact))


def _names(units: Iterable[InitiatingUnit]) -> str:
    names = [str(unit.particulars["legal_name_zh"]) for unit in units]
    more = f" … (+{len(names) - MOST_NAMED})" if names[MOST_NAMED:] else ""
    return "; ".join(names[:MOST_NAMED]) + more

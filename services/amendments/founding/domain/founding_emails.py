"""Selection of the e-mails to send when the founding's text or its list of initiating units changes.

Initiating units become members without a registrar's review. Units that have signed, or that are removed, are therefore
notified of each new list.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from services.amendments.founding.domain.founding import Founding, InitiatingUnit

MAX_LISTED_NAMES = 20

FoundingEmailReason = Literal["asked", "text_changed", "entry_changed", "list_changed", "dropped"]


@dataclass(frozen=True, slots=True)
class FoundingEmail:
    """An e-mail to send to one address about the initiating unit ``unit``.

    ``dropped`` holds the names of the units removed from the list, and ``entered`` those of the new or changed units.
    """

    reason: FoundingEmailReason
    address: str
    unit: InitiatingUnit
    dropped: str = ""
    entered: str = ""


def emails_about_text(founding: Founding) -> Iterator[FoundingEmail]:
    """Yield the e-mails that ask the initiating units to sign again because the text has changed.

    A unit whose sector is missing from the new text is skipped. It is asked once its entry has been corrected.
    """
    for unit in founding.units:
        if not unit.has_lost_sector:
            yield from (
                FoundingEmail("text_changed", address, unit) for address in unit.signatory_emails
            )


def emails_about_list(
    earlier: Sequence[InitiatingUnit], founding: Founding
) -> Iterator[FoundingEmail]:
    """Yield the e-mails to send when a list of initiating units is submitted in place of ``earlier``.

    An unchanged list sends a reminder to the units that have not signed. A changed list asks new and changed units to
    sign, and notifies those that have signed or were removed. Other units are not asked a second time.
    """
    old_units = {unit.identifier: unit for unit in earlier}
    new_units = {unit.identifier: unit for unit in founding.units}
    dropped = [unit for unit in earlier if unit.identifier not in new_units]
    new_or_changed = [
        unit for unit in founding.units if not unit.is_same_as(old_units.get(unit.identifier))
    ]
    is_changed = bool(dropped or new_or_changed)

    units_to_ask = new_or_changed if is_changed else founding.unsigned
    for unit in units_to_ask:
        yield from _requests_to_sign(unit, old_units.get(unit.identifier))

    for unit in earlier:
        new_unit = new_units.get(unit.identifier)
        yield from (
            FoundingEmail("dropped", address, unit)
            for address in _removed_addresses(unit, new_unit)
        )
        if is_changed and new_unit and unit.signed_at and new_unit.is_same_as(unit):
            yield from _list_change_emails(
                new_unit, _format_names(dropped), _format_names(new_or_changed)
            )


def _requests_to_sign(unit: InitiatingUnit, old: InitiatingUnit | None) -> Iterator[FoundingEmail]:
    """Yield the e-mails that ask a unit's signatories to sign.

    If the unit had signed its ``old`` entry, the signatories of that entry are notified that it has changed.
    """
    previous_signatories = old.signatory_emails if old and old.signed_at else ()
    for address in unit.signatory_emails:
        yield FoundingEmail(
            "entry_changed" if address in previous_signatories else "asked", address, unit
        )


def _list_change_emails(
    unit: InitiatingUnit, dropped: str, entered: str
) -> Iterator[FoundingEmail]:
    """Yield the e-mails that tell a unit that had signed which other units have changed.

    If its signature has lapsed, the unit is asked to sign again.
    """
    reason: FoundingEmailReason = "list_changed" if unit.signed_at else "asked"
    for address in unit.signatory_emails:
        yield FoundingEmail(reason, address, unit, dropped, entered)


def _removed_addresses(old: InitiatingUnit, new: InitiatingUnit | None) -> list[str]:
    """Return the e-mail addresses that are no longer part of a unit's entry. ``new`` is None if the unit was removed.

    Replacing a signatory or the contact address takes control of the unit from those people, so they are notified as if
    the unit had been removed.
    """
    new_signatories = set(new.signatory_emails) if new else set()
    new_contacts = {new.contact} if new else set()
    removed_signatories = set(old.signatory_emails) - new_signatories
    removed_contacts = {old.contact} - new_signatories - new_contacts
    return sorted(removed_signatories | removed_contacts)


def _format_names(units: Iterable[InitiatingUnit]) -> str:
    names = [str(unit.particulars["legal_name_zh"]) for unit in units]
    more = f" … (+{len(names) - MAX_LISTED_NAMES})" if len(names) > MAX_LISTED_NAMES else ""
    return "; ".join(names[:MAX_LISTED_NAMES]) + more

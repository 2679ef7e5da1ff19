"""The founding of a convention. The initiating units sign it, and the last signature makes it valid (Art. 26)."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import cast

from services.amendments.founding.domain.lifecycle import (
    FOUNDING,
    FoundingAction,
    FoundingCapacity,
    FoundingStatus,
)
from services.amendments.founding.errors import (
    FoundingBegun,
    SectorGone,
    SignedAlready,
    UnitNotAcceptable,
    UnitsNotDistinct,
)
from shared.kernel.actor import Actor, Subject
from shared.kernel.addresses import is_mail_address
from shared.kernel.credit_code import identifier_error
from shared.kernel.errors import NotFound
from shared.kernel.names import problems_of_name
from shared.kernel.rulebook import Basis, Rulebook

PUBLICATION_TERM = "founding.publication_term"
MAX_INITIATING_UNITS = 200
UNIT_NAME_FIELDS = ("legal_name_zh", "legal_name_en", "legal_representative")


@dataclass
class InitiatingUnit:
    """An organization that founds the convention. Its legal representative or an entrusted representative signs for it.

    - ``particulars``: the other details that the member register needs, such as names and sectors.
    - ``has_lost_sector``: a re-imported text is missing one of the unit's sectors, so the unit cannot sign until it is
      listed again.
    - ``bears_changes``: how many more units may be removed, added or given another signatory before this unit's
      signature lapses. This keeps a unit from being bound to a list that differs greatly from the one it signed.
    """

    identifier: str
    particulars: Mapping[str, object]
    legal_representative: Subject
    entrusted: Subject | None = None
    signed_by: Subject | None = None
    signed_at: datetime | None = None
    has_lost_sector: bool = False
    bears_changes: int = 0

    @property
    def contact(self) -> str:
        """The unit's contact e-mail address, in lowercase."""
        return str(self.particulars["contact_email"]).lower()

    @property
    def signatory_emails(self) -> list[str]:
        """The e-mail addresses of the unit's signatories.

        A signatory's sign-in name is used if it is an e-mail address, and otherwise the unit's contact address.
        """
        signatories = (self.legal_representative, self.entrusted)
        sign_in_names = (signatory.sub.lower() for signatory in signatories if signatory)
        return sorted({name if is_mail_address(name) else self.contact for name in sign_in_names})

    def is_same_as(self, other: InitiatingUnit | None) -> bool:
        """Check whether ``other`` is the same unit, with identical details and representatives."""
        return other is not None and all(
            getattr(self, name) == getattr(other, name)
            for name in ("identifier", "particulars", "legal_representative", "entrusted")
        )

    @property
    def sectors(self) -> list[str]:
        """The keys of the unit's sectors."""
        return [str(sector) for sector in cast("Sequence[object]", self.particulars["sectors"])]

    def may_sign(self, subject: Subject) -> bool:
        """Check whether ``subject`` is the unit's legal representative or its entrusted representative."""
        return subject in (self.legal_representative, self.entrusted)


@dataclass
class Founding:
    """The state of the convention's founding, from listing the initiating units to publishing the signed text."""

    text_digest: str
    units: Sequence[InitiatingUnit]
    named_at: datetime
    updated_at: datetime
    status: FoundingStatus = FOUNDING.start
    valid_at: datetime | None = None
    valid_on: date | None = None
    publish_by: date | None = None
    basis: Basis | None = None
    published_at: datetime | None = None
    published_on: date | None = None
    version: int = 1

    @property
    def unsigned(self) -> list[InitiatingUnit]:
        """The units that have not signed yet."""
        return [unit for unit in self.units if unit.signed_at is None]

    def sign(self, subject: Subject, *, rulebook: Rulebook, now: datetime, today: date) -> bool:
        """Sign for every founding unit that ``subject`` represents. If all units have now signed, mark the convention
        as valid and return True.

        Raises ``NotFound`` if ``subject`` represents no initiating unit, ``SignedAlready`` and ``SectorGone``.
        """
        represented = [unit for unit in self.units if unit.may_sign(subject)]
        if not represented:
            raise NotFound
        unsigned = [unit for unit in represented if unit.signed_at is None]
        if not unsigned:
            raise SignedAlready
        # The text was imported again without one of the unit's sectors, so the unit must be listed again.
        if any(unit.has_lost_sector for unit in unsigned):
            raise SectorGone

        next_status = FOUNDING.after(self.status, FoundingAction.SIGNATURE)
        for unit in unsigned:
            unit.signed_by = subject
            unit.signed_at = now
            # The signature lapses once more than this many units of the list have changed.
            unit.bears_changes = len(self.units) // 3
        self._set_status(next_status, now)
        return self.complete(rulebook, now, today)

    def complete(self, rulebook: Rulebook, now: datetime, today: date) -> bool:
        """Mark the convention as valid and set the publication deadline, if all initiating units have signed.

        Returns False, and changes nothing, if a signature is missing.
        """
        if self.unsigned:
            return False

        self.status = FOUNDING.after(self.status, FoundingAction.COMPLETION)
        self.valid_at = now
        self.valid_on = today
        self.publish_by = rulebook.last_day(PUBLICATION_TERM, today)
        self.basis = rulebook.basis(PUBLICATION_TERM)
        return True

    def open_to(self, actor: Actor) -> list[str]:
        """Return the names of the actions that ``actor`` may currently perform on the founding."""
        capacities: set[str] = set(actor.roles)
        ready_to_sign = (unit for unit in self.unsigned if not unit.has_lost_sector)
        if actor.subject is not None and any(
            unit.may_sign(actor.subject) for unit in ready_to_sign
        ):
            capacities.add(FoundingCapacity.SIGNATORY)
        return FOUNDING.open_to(capacities, self.status)

    def replace_earlier(self, earlier: Founding) -> None:
        """Carry over the signatures from ``earlier``, the list of initiating units that this founding replaces.

        An unchanged unit keeps its signature until more than a third of the list that it signed has changed. Raises
        ``FoundingBegun`` if all units of ``earlier`` have signed.
        """
        if not earlier.unsigned:
            raise FoundingBegun

        earlier_units = {unit.identifier: unit for unit in earlier.units}
        old_signatories = _signatories_of(earlier.units)
        new_signatories = _signatories_of(self.units)
        # Replacing a unit counts as one change. ``bears_changes`` is how many more changes a signature survives.
        change_count = max(
            len(old_signatories - new_signatories), len(new_signatories - old_signatories)
        )

        for unit in self.units:
            old_unit = earlier_units.get(unit.identifier)
            if old_unit and unit.is_same_as(old_unit) and change_count <= old_unit.bears_changes:
                unit.signed_by = old_unit.signed_by
                unit.signed_at = old_unit.signed_at
                unit.bears_changes = old_unit.bears_changes - change_count

        self.version = earlier.version + 1

    def change_text(self, text_digest: str, rulebook: Rulebook, now: datetime) -> None:
        """Switch the founding to a new text or new rules, and clear all signatures.

        Units with a sector that is missing from the new rulebook are flagged with ``has_lost_sector``.
        """
        self.text_digest = text_digest
        sectors = {sector.key for sector in rulebook.sectors}
        for unit in self.units:
            unit.signed_by = None
            unit.signed_at = None
            unit.has_lost_sector = not sectors.issuperset(unit.sectors)
        self._set_status(self.status, now)

    def publish(self, now: datetime, today: date) -> None:
        """Mark the convention as published. Publication after the deadline is recorded as late, but is valid
        (Art. 26).
        """
        next_status = FOUNDING.after(self.status, FoundingAction.PUBLICATION)
        self.published_at = now
        self.published_on = today
        self._set_status(next_status, now)

    def is_late(self, today: date) -> bool:
        """Check whether the convention was published after the deadline ``publish_by``, or is overdue for
        publication.
        """
        return self.publish_by is not None and (self.published_on or today) > self.publish_by

    def _set_status(self, status: FoundingStatus, now: datetime) -> None:
        self.status = status
        self.updated_at = now
        self.version += 1


def _signatories_of(units: Sequence[InitiatingUnit]) -> set[tuple[str, Subject, Subject | None]]:
    return {(unit.identifier, unit.legal_representative, unit.entrusted) for unit in units}


def create_founding(text_digest: str, units: Sequence[InitiatingUnit], now: datetime) -> Founding:
    """Validate the initiating units and create a founding. ``text_digest`` identifies the text that they will sign.

    Raises ``UnitNotAcceptable`` if the member register would reject a unit's details, and ``UnitsNotDistinct`` if the
    list is empty or has duplicates.
    """
    invalid_fields: list[str] = []
    duplicates: list[str] = []
    seen_identifiers: set[str] = set()
    for index, unit in enumerate(units):
        invalid_fields += [f"/units/{index}/{field}" for field in invalid_unit_fields(unit)]
        if unit.identifier in seen_identifiers:
            duplicates.append(f"/units/{index}/identifier")
        seen_identifiers.add(unit.identifier)

    if invalid_fields:
        raise UnitNotAcceptable(pointers=invalid_fields)
    if duplicates or not units:
        raise UnitsNotDistinct(pointers=duplicates)

    return Founding(text_digest, units, named_at=now, updated_at=now)


def invalid_unit_fields(unit: InitiatingUnit) -> Iterator[str]:
    """Yield the names of the fields of ``unit`` that the member register would reject."""
    if identifier_error(unit.identifier):
        yield "identifier"
    for name in UNIT_NAME_FIELDS:
        if any(problems_of_name(str(unit.particulars[name]))):
            yield name
    if not is_mail_address(str(unit.particulars["contact_email"])):
        yield "contact_email"

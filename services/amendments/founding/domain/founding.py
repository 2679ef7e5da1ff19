"""The founding of a convention. The initiating units sign it, and the last signature makes it valid (Art. 26)."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import cast

from services.amendments.founding.domain.lifecycle import FOUNDING, FoundingAction, FoundingStatus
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
MOST_UNITS = 200
NAMES = ("legal_name_zh", "legal_name_en", "legal_representative")


@dataclass
class InitiatingUnit:
    """A unit that founds the convention. Its legal representative or its entrusted representative signs for it.

    ``particulars``: the other fields that the register needs, such as names and sectors. ``has_lost_sector``: a new text lacks
    one of these sectors, so the unit cannot sign until it is named again. ``bears_changes``: so many more units can go, come or
    get another signatory before its signature lapses. Nobody is bound to a list that is far from the one that was signed.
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
        """The unit's own e-mail address."""
        return str(self.particulars["contact_email"]).lower()

    @property
    def signs_at(self) -> list[str]:
        """Where those who can sign read e-mail: the addresses with which they sign in, or else that of the unit."""
        subs = (one.sub.lower() for one in (self.legal_representative, self.entrusted) if one)
        return sorted({sub if is_mail_address(sub) else self.contact for sub in subs})

    def is_as(self, other: "InitiatingUnit | None") -> bool:
        """Whether ``other`` is this unit with the same data and the same representatives."""
        return other is not None and all(
            getattr(self, name) == getattr(other, name)
            for name in ("identifier", "particulars", "legal_representative", "entrusted")
        )

    @property
    def sectors(self) -> list[str]:
        """The keys of the unit's sectors."""
        return [str(sector) for sector in cast("Sequence[object]", self.particulars["sectors"])]

    def may_sign(self, subject: Subject) -> bool:
        """Whether ``subject`` is the legal or the entrusted representative."""
        return subject in (self.legal_representative, self.entrusted)


@dataclass
class Founding:
    """The founding of the convention, from the naming of the units to the publication of the signed text."""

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
        """Sign for every unit that ``subject`` represents. Returns True if all units have now signed.

        Raises NotFound if ``subject`` represents no initiating unit, SignedAlready and SectorGone.
        """
        represented = [unit for unit in self.units if unit.may_sign(subject)]
        if not represented:
            raise NotFound
        unsigned = [unit for unit in represented if unit.signed_at is None]
        if not unsigned:
            raise SignedAlready
        if any(unit.has_lost_sector for unit in unsigned):
            raise SectorGone
        after = FOUNDING.after(self.status, FoundingAction.SIGNATURE)
        for unit in unsigned:
            unit.signed_by, unit.signed_at = subject, now
            unit.bears_changes = len(self.units) // 3
        self._move(after, now)
        return self.complete(rulebook, now, today)

    def complete(self, rulebook: Rulebook, now: datetime, today: date) -> bool:
        """Make the convention valid if no signature is missing. Returns True if so."""
        if self.unsigned:
            return False
        self.status = FOUNDING.after(self.status, FoundingAction.COMPLETION)
        self.valid_at, self.valid_on = now, today
        self.publish_by = rulebook.last_day(PUBLICATION_TERM, today)
        self.basis = rulebook.basis(PUBLICATION_TERM)
        return True

    def open_to(self, actor: Actor) -> list[str]:
        """What ``actor`` can do now."""
        unsigned = (unit for unit in self.unsigned if not unit.has_lost_sector)
        signs = actor.subject is not None and any(u.may_sign(actor.subject) for u in unsigned)
        return FOUNDING.open_to({*actor.roles, *(["signatory"] if signs else [])}, self.status)

    def replace_earlier(self, earlier: "Founding") -> None:
        """Replace ``earlier``. Raises FoundingBegun if all have signed.

        A unit that stays as it was keeps its signature, until more than a third of the list that it signed has changed.
        """
        if not earlier.unsigned:
            raise FoundingBegun
        before = {unit.identifier: unit for unit in earlier.units}
        were, are = (
            {(unit.identifier, unit.legal_representative, unit.entrusted) for unit in units}
            for units in (earlier.units, self.units)
        )
        changes = max(len(were - are), len(are - were))
        for unit in self.units:
            old = before.get(unit.identifier)
            if old and unit.is_as(old) and changes <= old.bears_changes:
                unit.signed_by, unit.signed_at = old.signed_by, old.signed_at
                unit.bears_changes = old.bears_changes - changes
        self.version = earlier.version + 1

    def change_text(self, text_digest: str, rulebook: Rulebook, now: datetime) -> None:
        """Another text, or other rules, need new signatures."""
        self.text_digest = text_digest
        sectors = {sector.key for sector in rulebook.sectors}
        for unit in self.units:
            unit.signed_by = unit.signed_at = None
            unit.has_lost_sector = not sectors.issuperset(unit.sectors)
        self._move(self.status, now)

    def publish(self, now: datetime, today: date) -> None:
        """Publish the convention. A publication after the term is recorded as late, but it is valid (Art. 26)."""
        after = FOUNDING.after(self.status, FoundingAction.PUBLICATION)
        self.published_at, self.published_on = now, today
        self._move(after, now)

    def is_late(self, today: date) -> bool:
        """Whether the convention was published after ``publish_by``, or is still unpublished after that day."""
        return self.publish_by is not None and (self.published_on or today) > self.publish_by

    def _move(self, status: FoundingStatus, now: datetime) -> None:
        self.status, self.updated_at = status, now
        self.version += 1


def begin(text_digest: str, units: Sequence[InitiatingUnit], now: datetime) -> Founding:
    """Begin a founding by ``units``. ``text_digest`` identifies the text that they sign.

    Raises UnitNotAcceptable if the register would refuse a unit, and UnitsNotDistinct.
    """
    wrong: list[str] = []
    twice: list[str] = []
    seen: set[str] = set()
    for place, unit in enumerate(units):
        wrong += [f"/units/{place}/{field}" for field in faulty_fields(unit)]
        if unit.identifier in seen:
            twice.append(f"/units/{place}/identifier")
        seen.add(unit.identifier)
    if wrong:
        raise UnitNotAcceptable(pointers=wrong)
    if twice or not units:
        raise UnitsNotDistinct(pointers=twice)
    return Founding(text_digest, units, now, now)


def faulty_fields(unit: InitiatingUnit) -> Iterator[str]:
    """The fields of ``unit`` that the register would refuse."""
    if identifier_error(unit.identifier):
        yield "identifier"
    for name in NAMES:
        if any(problems_of_name(str(unit.particulars[name]))):
            yield name
    if not is_mail_address(str(unit.particulars["contact_email"])):
        yield "contact_email"

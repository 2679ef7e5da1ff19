"""Where personal data is stored, why it must be retained, and when its retention period ends.

Retention periods are house rules, which the association sets itself. None is set by default.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from shared.kernel.personal import KeptBecause, PersonalDataFinding, PlaceKind
from shared.kernel.rulebook import Rulebook

AFTER_EXIT_TERMS = ("inbox.after_exit_term", "violation.after_exit_term")
"""The rulebook keys of the periods during which a former member can still read its inbox or face a violation case."""

DEFERRED_DELETION_REASONS = (KeptBecause.AFTER_EXIT, KeptBecause.OPEN_MATTER)
"""The temporary reasons for retaining personal data after a deletion request.

Data retained for one of these reasons is deleted automatically once the reason no longer applies.
"""

WHOLE_APPLICATION = 0
CONTACT_PART = 1
ENTRUSTED_PART = 2
"""The separately erasable parts of a membership application.

A person who is only mentioned in an application can have their own part deleted, but nothing else.
"""


PERSON = "contact_person"
EMAIL = "contact_email"
PHONE = "contact_phone"
CONTACT_FIELDS = (PERSON, EMAIL, PHONE)
"""The separately erasable parts of a version of a member's contact details."""


@dataclass(frozen=True, slots=True, order=True)
class DataLocation:
    """A reference to an erasable piece of personal data, which does not reveal whose data it is.

    ``id`` is the id of the application, mandate or invitation. For an application, ``version`` selects the part to
    erase. For contact details, ``id`` is the member id, ``version`` is the register version in which the details
    were recorded, and ``field`` is one of ``CONTACT_FIELDS``, or empty for all of them.
    """

    kind: PlaceKind
    id: str
    version: int = 0
    field: str = ""

    @property
    def record(self) -> DataLocation:
        """The location of the whole record."""
        return replace(self, field="")

    @property
    def parts(self) -> list[DataLocation]:
        """The location of each field if this means a whole version of contact details, and otherwise itself."""
        if self.kind != PlaceKind.CONTACT or self.field:
            return [self]
        return [replace(self, field=field) for field in CONTACT_FIELDS]


@dataclass(frozen=True, slots=True, kw_only=True)
class HeldData:
    """Personal data that is still stored at one location, with the facts that determine whether it can be deleted.

    - ``over_on``: the date on which the data went out of use, or None if it is still in use.
    - ``is_last``: True for the last contact details of a former member.
    - ``has_open_matter``: True if the unit has an open case or petition.
    - ``is_basis``: True for the application through which a current member joined.
    - ``is_contact_mandate``: True for the mandate of an invited contact address.
    - ``is_shared``: True for an address by which another person's data is found.
    """

    place: DataLocation
    path: str
    unit_zh: str
    unit_en: str
    values: Mapping[str, str]
    over_on: date | None
    is_last: bool = False
    has_open_matter: bool = False
    is_basis: bool = False
    member_id: str | None = None
    is_contact_mandate: bool = False
    is_shared: bool = False

    def finding(self, rulebook: Rulebook, today: date) -> PersonalDataFinding:
        """Describe this data for the person concerned, including why and until when it must be retained.

        The data can be deleted if the result's ``kept_because`` is None.
        """
        kept_because = None
        kept_until = None
        if self.over_on is None:
            kept_because = KeptBecause.IN_USE
        elif self.is_shared:
            kept_because = KeptBecause.SHARED_ADDRESS
        elif self.is_basis:  # the application through which a current member joined
            kept_because = KeptBecause.MEMBERSHIP
        elif self.is_last:  # a former member's last contact details
            last_day = max(rulebook.term(key).last_day(self.over_on) for key in AFTER_EXIT_TERMS)
            if today <= last_day:
                kept_because = KeptBecause.AFTER_EXIT
                kept_until = last_day
            elif self.has_open_matter:
                kept_because = KeptBecause.OPEN_MATTER

        return PersonalDataFinding(
            kind=self.place.kind,
            path=self.path,
            unit_zh=self.unit_zh,
            unit_en=self.unit_en,
            values=self.values,
            kept_because=kept_because,
            kept_until=kept_until,
            fields=(self.place.field,) if self.place.field else (),
        )


RETENTION_RULES: Mapping[PlaceKind, str] = {
    PlaceKind.APPLICATION: "keeping.applications",
    PlaceKind.MANDATE: "keeping.representatives",
    PlaceKind.INVITATION: "keeping.representatives",
    PlaceKind.CONTACT: "keeping.contacts",
}


def has_retention_periods(rulebook: Rulebook) -> bool:
    """Check whether the rulebook sets a retention period for any kind of personal data in this service."""
    return any(map(rulebook.retention_term, RETENTION_RULES.values()))


def is_past_retention(held: HeldData, rulebook: Rulebook, today: date) -> bool:
    """Check whether the data's retention period has expired. The period starts when the data goes out of use."""
    term = rulebook.retention_term(RETENTION_RULES[held.place.kind])
    return term is not None and held.over_on is not None and term.last_day(held.over_on) < today


def is_past_retention_and_grace(held: HeldData, rulebooks: Sequence[Rulebook], today: date) -> bool:
    """Check whether the data's retention period has expired under every one of ``rulebooks``.

    Callers pass all rulebook versions that were in force during the grace period (``RETENTION_GRACE_PERIOD``), so that a new or
    shortened retention period does not delete anything immediately.
    """
    return all(is_past_retention(held, rulebook, today) for rulebook in rulebooks)

"""Domain rules for personal data: storage locations, deletion requests and retention periods (PIPL, Art. 47).

Retention periods are house rules, which the association sets itself. None is set by default.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from enum import StrEnum

from shared.kernel.actor import Actor, Issuer, Role, Subject
from shared.kernel.lifecycle import Lifecycle, Transition
from shared.kernel.personal import KeptBecause, PersonalDataFinding, PlaceKind
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import working_days_after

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


@dataclass(frozen=True, slots=True, order=True)
class DataLocation:
    """A reference to an erasable piece of personal data, which does not reveal whose data it is.

    ``id`` is the id of the application, mandate or invitation. For an application, ``version`` selects the part to
    erase. For contact details, ``id`` is the member id and ``version`` is the register version in which the details
    were recorded.
    """

    kind: PlaceKind
    id: str
    version: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class HeldData:
    """Personal data that is still stored at one location, with the facts that determine whether it can be deleted.

    - ``over_on``: the date on which the data went out of use, or None if it is still in use.
    - ``is_last``: True for the last contact details of a former member.
    - ``has_open_matter``: True if the unit has an open case or petition.
    - ``is_basis``: True for the application through which a current member joined.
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

    def finding(self, rulebook: Rulebook, today: date) -> PersonalDataFinding:
        """Describe this data for the person concerned, including why and until when it must be retained.

        The data can be deleted if the result's ``kept_because`` is None.
        """
        kept_because = None
        kept_until = None
        if self.over_on is None:
            kept_because = KeptBecause.IN_USE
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
        )


RESPONSE_WORKING_DAYS = 15
"""The number of working days within which the registrars must respond to a deletion request."""

UNSEARCHABLE_FINDINGS = (
    PersonalDataFinding(PlaceKind.FREE_TEXT),
    PersonalDataFinding(PlaceKind.SENDER),
    PersonalDataFinding(PlaceKind.UNREAD_MESSAGE, kept_because=KeptBecause.REPAIR),
)
"""Findings for the storage locations that cannot be searched by account or e-mail address."""

GENERIC_FINDINGS = (
    PersonalDataFinding(PlaceKind.ACCOUNT),
    PersonalDataFinding(PlaceKind.LETTER, kept_because=KeptBecause.DELIVERY),
    PersonalDataFinding(PlaceKind.BACKUP, kept_because=KeptBecause.RECOVERY),
    PersonalDataFinding(PlaceKind.ELSEWHERE, kept_because=KeptBecause.NOT_SHOWN),
    *UNSEARCHABLE_FINDINGS,
)
"""Generic findings that every response to a deletion request lists as retained.

They are the same for everyone, because registrars must not learn what other services store about a person.
"""


def without_unit(finding: PersonalDataFinding) -> PersonalDataFinding:
    """Return a copy of ``finding`` without the details that would reveal which unit it concerns."""
    return PersonalDataFinding(finding.kind, kept_because=finding.kept_because)


def response_deadline(asked_on: date, rulebook: Rulebook) -> date:
    """Return the deadline for responding to a deletion request submitted on ``asked_on``."""
    return working_days_after(asked_on, RESPONSE_WORKING_DAYS, rulebook.countries, rulebook.days)


class RequestStatus(StrEnum):
    """The status of a personal data deletion request. `closed` means that it ended without a deletion."""

    SUBMITTED = "submitted"
    ANSWERED = "answered"
    CLOSED = "closed"


class RequestAction(StrEnum):
    """An action on a personal data deletion request. Each value is the last path segment of its route."""

    DELETION = "deletion"
    CLOSING = "closing"


class RequestCapacity(StrEnum):
    """The capacity in which a caller acts on a deletion request."""

    REGISTRAR = "registrar"
    PERSON = "person"  # the person whose data is to be deleted


REQUEST = Lifecycle(
    "deletion request",
    start=RequestStatus.SUBMITTED,
    transitions=[
        Transition(
            RequestAction.DELETION,
            allowed_in=(RequestStatus.SUBMITTED,),
            leads_to=RequestStatus.ANSWERED,
            by=(RequestCapacity.REGISTRAR,),
        ),
        Transition(
            RequestAction.CLOSING,
            allowed_in=(RequestStatus.SUBMITTED,),
            leads_to=RequestStatus.CLOSED,
            by=(RequestCapacity.REGISTRAR, RequestCapacity.PERSON),
        ),
    ],
)


@dataclass(slots=True, kw_only=True)
class DeletionRequest:
    """A request to delete a person's data.

    ``subject`` is the person's account, and ``address`` is an unverified e-mail address. ``findings`` is the response,
    which lists what was deleted and what is retained.
    """

    id: str
    entered_by: Subject
    subject: Subject | None
    address: str | None
    created_at: datetime
    due_on: date
    status: RequestStatus = REQUEST.start
    answered_at: datetime | None = None
    findings: tuple[PersonalDataFinding, ...] = ()
    reasons: str | None = None
    version: int = 1

    def identities(self, issuer: Issuer) -> list[tuple[Subject | None, str | None]]:
        """Return the ``(account, e-mail address)`` pairs by which to search for the person's data.

        If users sign in by e-mail, the account is derived from the address and vice versa.
        """
        identities: list[tuple[Subject | None, str | None]] = []
        if self.subject:
            identities.append((self.subject, issuer.email_of(self.subject)))
        if self.address:
            account = issuer.subject(self.address) if issuer.names_addresses else None
            identities.append((account, self.address))
        return list(dict.fromkeys(identities))

    @property
    def is_own(self) -> bool:
        """Whether the person concerned submitted the request themselves, and can therefore read the response."""
        return self.subject == self.entered_by

    def open_to(self, actor: Actor) -> list[str]:
        """Return the actions that ``actor`` can currently perform on this deletion request."""
        capacities = set[RequestCapacity]()
        if actor.has(Role.REGISTRAR):
            capacities.add(RequestCapacity.REGISTRAR)
        if actor.subject == self.subject:
            capacities.add(RequestCapacity.PERSON)
        return REQUEST.open_to(capacities, self.status)

    def end(
        self, action: RequestAction, now: datetime, findings: Iterable[PersonalDataFinding] = ()
    ) -> None:
        """End the deletion request with ``action``, storing the findings without their personal data.

        The e-mail address is removed. The account is retained only if the person submitted the request themselves, so
        that they can read the response.
        """
        self.status = REQUEST.after(self.status, action)
        self.findings = tuple(replace(finding, values={}) for finding in findings)
        self.subject = self.subject if self.is_own else None
        self.address = None
        self.answered_at = now
        self.version += 1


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

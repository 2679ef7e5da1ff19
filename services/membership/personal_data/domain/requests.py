"""Requests to delete personal data, and their answers."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from enum import StrEnum

from services.membership.personal_data.domain.held import PERSON, PHONE
from shared.kernel.actor import Actor, Issuer, Role, Subject
from shared.kernel.lifecycle import Lifecycle, Transition
from shared.kernel.personal import KeptBecause, PersonalDataFinding, PlaceKind
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import working_days_after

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


UNKNOWN_PERSON_FINDING = PersonalDataFinding(
    PlaceKind.CONTACT, kept_because=KeptBecause.PERSON_UNKNOWN, fields=(PERSON, PHONE)
)
"""Stands for the names and phone numbers at a shared mailbox, until a registrar has chosen the person."""


def without_unit(finding: PersonalDataFinding) -> PersonalDataFinding:
    """Return a copy of ``finding`` without the details that would reveal which unit it concerns."""
    return PersonalDataFinding(
        finding.kind, kept_because=finding.kept_because, fields=finding.fields
    )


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

    PERSON = "person"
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
            RequestAction.PERSON,
            allowed_in=(RequestStatus.SUBMITTED,),
            leads_to=RequestStatus.SUBMITTED,
            by=(RequestCapacity.REGISTRAR,),
        ),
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
    which lists what was deleted and what is retained. ``people`` has the ids of the contact persons at a shared mailbox
    whom the request concerns, or is None until a registrar has chosen.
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
    people: Sequence[str] | None = None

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
        self.people = None
        self.answered_at = now
        self.version += 1

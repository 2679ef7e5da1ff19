"""Where personal data are stored and what must be retained; deletion requests; retention periods (PIPL, Art. 47).

Retention periods are house rules. None is set by default.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from enum import StrEnum

from shared.kernel.actor import Actor, Issuer, Role, Subject
from shared.kernel.lifecycle import Lifecycle
from shared.kernel.personal import Finding, KeptBecause, PlaceKind
from shared.kernel.rulebook import Rulebook
from shared.kernel.terms import working_days_after

AFTER_EXIT_TERMS = ("inbox.after_exit_term", "violation.after_exit_term")
"""A case can be opened against a unit that has left, and it can read its inbox, until these terms end."""

PROMISED = (KeptBecause.AFTER_EXIT, KeptBecause.OPEN_MATTER)
"""What is kept for these reasons is deleted when they end, without another request."""

WHOLE, CONTACT_PART, ENTRUSTED_PART = range(3)
"""The parts of an application. Somebody who is only named in it can have their part deleted, and no more."""


@dataclass(frozen=True, slots=True, order=True)
class Place:
    """What can be deleted, without saying whose it is.

    ``id``: of the application, mandate or invitation. For a contact, it is that of the member, and ``version`` is the
    register version with which its particulars were entered. For an application, ``version`` is the part.
    """

    kind: PlaceKind
    id: str
    version: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Held:
    """A place that still has personal data.

    ``over_on``: since when it is not in use; None while it is. ``is_last``: the last contact of a unit that has left.
    ``has_open_matter``: a case or petition of the unit is open. ``is_basis``: a present member has joined by it.
    """

    place: Place
    path: str
    unit_zh: str
    unit_en: str
    values: Mapping[str, str]
    over_on: date | None
    is_last: bool = False
    has_open_matter: bool = False
    is_basis: bool = False

    def finding(self, rulebook: Rulebook, today: date) -> Finding:
        """What a person is told about it. It can be deleted if ``kept_because`` is None."""
        because, until = None, None
        if self.over_on is None:
            because = KeptBecause.IN_USE
        elif self.is_basis:
            because = KeptBecause.MEMBERSHIP
        elif self.is_last:
            last_day = max(rulebook.term(key).last_day(self.over_on) for key in AFTER_EXIT_TERMS)
            if today <= last_day:
                because, until = KeptBecause.AFTER_EXIT, last_day
            elif self.has_open_matter:
                because = KeptBecause.OPEN_MATTER
        return Finding(
            self.place.kind, self.path, self.unit_zh, self.unit_en, self.values, because, until
        )


WORKING_DAYS = 15
"""How long the registrars have for the answer."""

UNSEARCHED = (
    Finding(PlaceKind.FREE_TEXT),
    Finding(PlaceKind.SENDER),
    Finding(PlaceKind.UNREAD_MESSAGE, kept_because=KeptBecause.REPAIR),
)
"""Where no account or address finds a person."""

ELSEWHERE = (
    Finding(PlaceKind.ACCOUNT),
    Finding(PlaceKind.LETTER, kept_because=KeptBecause.DELIVERY),
    Finding(PlaceKind.BACKUP, kept_because=KeptBecause.RECOVERY),
    Finding(PlaceKind.ELSEWHERE, kept_because=KeptBecause.NOT_SHOWN),
    *UNSEARCHED,
)
"""What every answer names as kept, because registrars must not learn what other services have about a person."""


def without_unit(finding: Finding) -> Finding:
    """``finding`` without what shows which unit it is about."""
    return Finding(finding.kind, kept_because=finding.kept_because)


def last_day(asked_on: date, rulebook: Rulebook) -> date:
    """The last day for the answer."""
    return working_days_after(asked_on, WORKING_DAYS, rulebook.countries, rulebook.days)


class RequestStatus(StrEnum):
    """The status of a request. ``closed``: it ended without a deletion."""

    SUBMITTED = "submitted"
    ANSWERED = "answered"
    CLOSED = "closed"


class RequestAction(StrEnum):
    """The actions on a request. Each has the name of its route."""

    DELETION = "deletion"
    CLOSING = "closing"


# fmt: off
REQUEST = Lifecycle("deletion request", RequestStatus.SUBMITTED,
    # action                 from         to          by
    (RequestAction.DELETION, "submitted", "answered", "registrar"),
    (RequestAction.CLOSING,  "submitted", "closed",   "registrar person"),
)
# fmt: on


@dataclass(slots=True, kw_only=True)
class DeletionRequest:
    """``subject``: the person's account. ``address``: an e-mail address that nobody has verified. ``findings``: the answer."""

    id: str
    entered_by: Subject
    subject: Subject | None
    address: str | None
    created_at: datetime
    due_on: date
    status: RequestStatus = REQUEST.start
    answered_at: datetime | None = None
    findings: tuple[Finding, ...] = ()
    reasons: str | None = None
    version: int = 1

    def identities(self, issuer: Issuer) -> list[tuple[Subject | None, str | None]]:
        """The accounts and addresses to search for. Where people sign in by e-mail, each is also the other."""
        found: list[tuple[Subject | None, str | None]] = []
        if self.subject:
            found.append((self.subject, issuer.address_of(self.subject)))
        if self.address:
            account = issuer.subject(self.address) if issuer.names_addresses else None
            found.append((account, self.address))
        return list(dict.fromkeys(found))

    @property
    def is_own(self) -> bool:
        """Whether the person entered it, and can therefore read the answer."""
        return self.subject == self.entered_by

    def open_to(self, actor: Actor) -> list[str]:
        """What the caller can do with it."""
        has = {"registrar": actor.has(Role.REGISTRAR), "person": actor.subject == self.subject}
        return REQUEST.open_to({capacity for capacity in has if has[capacity]}, self.status)

    def end(self, action: RequestAction, now: datetime, findings: Iterable[Finding] = ()) -> None:
        """Keep the answer without the data. Only the account of a person who asked in person stays, so that they can read it."""
        self.status = REQUEST.after(self.status, action)
        self.findings = tuple(replace(finding, values={}) for finding in findings)
        self.subject = self.subject if self.is_own else None
        self.address, self.answered_at = None, now
        self.version += 1


TERMS: Mapping[PlaceKind, str] = {
    PlaceKind.APPLICATION: "keeping.applications",
    PlaceKind.MANDATE: "keeping.representatives",
    PlaceKind.INVITATION: "keeping.representatives",
    PlaceKind.CONTACT: "keeping.contacts",
}


def has_terms(rulebook: Rulebook) -> bool:
    """True if the office has set a term."""
    return any(map(rulebook.retention_term, TERMS.values()))


def is_outdated(held: Held, rulebook: Rulebook, today: date) -> bool:
    """True after the last day of its term, which begins when it is out of use."""
    term = rulebook.retention_term(TERMS[held.place.kind])
    return term is not None and held.over_on is not None and term.last_day(held.over_on) < today


def is_outdated_after_grace(held: Held, rulebooks: Sequence[Rulebook], today: date) -> bool:
    """True if it is outdated under each of ``rulebooks``: those that were in force within the last ``GRACE``."""
    return all(is_outdated(held, rulebook, today) for rulebook in rulebooks)

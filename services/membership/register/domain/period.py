"""Membership periods and their terminations ("endings")."""

from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum
from zoneinfo import ZoneInfo

from shared.kernel.actor import Subject
from shared.kernel.time_limits import civil_day, start_of


class Ending(StrEnum):
    """The way in which a membership ends. The public register shows only that it ended."""

    WITHDRAWN = "withdrawn"
    CANCELLED = "cancelled"
    MERGED = "merged"
    DISSOLVED = "dissolved"


REGISTRAR_ONLY_ENDINGS = (Ending.MERGED, Ending.DISSOLVED)
"""The kinds of termination that only a registrar can record.

A registrar also records a withdrawal that a unit has declared in writing.
"""


class AccessionBasis(StrEnum):
    """The reason why a membership period was opened or reinstated."""

    APPLICATION = "application"
    FOUNDING = "founding"
    IMPORT = "import"
    REINSTATED = "reinstated"
    READMITTED = "readmitted"


class AnnulmentOutcome(StrEnum):
    """The result of annulling a cancellation: the membership never ended, or it resumes on a given date (Art. 23)."""

    NEVER_CEASED = "never_ceased"
    READMITTED = "readmitted"


class EndingOutcome(StrEnum):
    """The reason why an announced termination of a membership has no effect."""

    RETRACTED = "retracted"
    REPLACED = "replaced"
    MOOT = "moot"
    ANNULLED = "annulled"
    LAPSED = "lapsed"


@dataclass(frozen=True, slots=True)
class RegisterMoment:
    """The context of a register change: the current time (aware), the association's time zone and the next register
    version.
    """

    now: datetime
    zone: ZoneInfo
    register_version: int

    @property
    def today(self) -> date:
        """The current date in the association's time zone."""
        return civil_day(self.now, self.zone)


@dataclass(frozen=True, slots=True)
class Cancellation:
    """A decision in a violation case to cancel a membership at ``effective_at``. ``deciders`` took part in the
    decision.
    """

    case_id: str
    decision_number: str
    effective_at: datetime
    deciders: frozenset[Subject]


@dataclass(frozen=True, slots=True)
class CancellationAnnulment:
    """The annulment of a violation case's decision to cancel a membership (Art. 23).

    ``readmitted_from`` is the first day of the new membership if the outcome is ``readmitted``.
    """

    case_id: str
    outcome: AnnulmentOutcome
    readmitted_from: date | None = None


@dataclass(frozen=True, slots=True)
class EndingObjection:
    """A unit's objection to a termination of membership that a registrar recorded."""

    member_id: str
    reasons: str


@dataclass(frozen=True, slots=True)
class EndingReversal:
    """A registrar's request to reverse a termination of membership that took effect by mistake."""

    evidence: str
    entered_by: Subject


@dataclass(frozen=True, slots=True)
class RegisterCorrection:
    """A registrar's request to correct a member's identifier or joining date. Fields that are None remain unchanged.

    - ``identifier_confirmed``: the identifier matches the unit's certificate, even if its check digit is wrong.
    - ``exchanged_with``: the id of the member that currently has ``identifier``. The two units swap identifiers.
    """

    evidence: str
    entered_by: Subject
    identifier: str | None = None
    member_since: date | None = None
    identifier_confirmed: bool = False
    exchanged_with: str | None = None


@dataclass(frozen=True, slots=True)
class AnnouncedEnding:
    """A termination of a membership, which takes effect at the time ``effective_at``, on the date ``effective_on``.

    Some fields apply only to certain kinds:

    - Cancellation: ``case_id``, ``decision_number`` and ``deciders``, the people who took part in the decision.
    - Merger: ``successor_id``, the member into which the unit merges.
    - Dissolution: ``dissolved_on``, the date on which the unit ceased to exist.
    - Merger or dissolution: ``evidence``, a reference to the official document behind it.

    One registrar records a merger or dissolution (``entered_by``) and another confirms it. Each affected unit can
    object once, which revokes the confirmation. ``reasons`` explains why the termination was confirmed despite an
    objection.

    ``entered_by_mistake`` marks the annulment of an imported entry, which ends the period on its opening day. It is
    stored as a withdrawal, because that is its kind in the register's hash chain and in the API.
    """

    id: str
    kind: Ending
    effective_at: datetime
    effective_on: date
    announced_at: datetime
    case_id: str | None = None
    decision_number: str | None = None
    deciders: frozenset[Subject] = frozenset()
    successor_id: str | None = None
    dissolved_on: date | None = None
    evidence: str | None = None
    entered_by: Subject | None = None
    confirmed_by: Subject | None = None
    objections: tuple[EndingObjection, ...] = ()
    reasons: str | None = None
    reversal: EndingReversal | None = None
    entered_by_mistake: bool = False

    @property
    def is_by_registrar(self) -> bool:
        """Whether a registrar recorded the termination.

        The kind is checked too, because ``entered_by`` was not recorded for every stored merger and dissolution.
        """
        return self.entered_by is not None or self.kind in REGISTRAR_ONLY_ENDINGS

    @property
    def is_unconfirmed(self) -> bool:
        """Whether the termination still needs a registrar's confirmation before it can take effect."""
        return self.confirmed_by is None and bool(self.entered_by or self.objections)

    @classmethod
    def from_day(cls, id: str, kind: Ending, on: date, at: RegisterMoment) -> AnnouncedEnding:
        """Create a termination that takes effect on the date ``on``: immediately if that is today, otherwise at
        00:00.
        """
        effective_at = at.now if on == at.today else start_of(on, at.zone)
        return cls(
            id=id, kind=kind, effective_at=effective_at, effective_on=on, announced_at=at.now
        )

    @classmethod
    def by_decision(
        cls, id: str, cancellation: Cancellation, at: RegisterMoment
    ) -> AnnouncedEnding:
        """Create the termination for an expulsion decided in a violation case. It never takes effect before now."""
        effective_at = max(cancellation.effective_at, at.now)
        return cls(
            id=id,
            kind=Ending.CANCELLED,
            effective_at=effective_at,
            effective_on=civil_day(effective_at, at.zone),
            announced_at=at.now,
            case_id=cancellation.case_id,
            decision_number=cancellation.decision_number,
            deciders=cancellation.deciders,
        )


@dataclass(frozen=True, slots=True)
class SettledEnding:
    """An announced termination of a membership that has no effect, with the reason in ``outcome``.

    If another termination took effect first (outcome ``moot``), ``ended_by`` and ``ended_on`` give its kind and date.
    """

    ending: AnnouncedEnding
    outcome: EndingOutcome
    settled_at: datetime
    ended_by: Ending | None = None
    ended_on: date | None = None


@dataclass(slots=True)
class Period:
    """A membership period, which lasts from ``opened_at`` until the termination ``ended`` takes effect.

    ``is_joined`` is True if the period was merged into the next one, because its cancellation was annulled after the
    unit had rejoined. The period then covers no dates, but is retained because its mandates refer to it and must not
    become valid again.

    ``readmitted_on`` is the day from which an appeal readmitted the unit, if it had already rejoined by the time of the
    ruling. The readmission gets its own period if that later entry is annulled.
    """

    id: str
    opened_on: date
    opened_at: datetime
    opened_version: int
    basis: AccessionBasis
    application_id: str | None = None
    ended: AnnouncedEnding | None = None
    ended_version: int | None = None
    is_joined: bool = False
    readmitted_on: date | None = None

    @property
    def entered_by_mistake(self) -> bool:
        """Whether the period was annulled, so that the unit never was a member in it."""
        return self.ended is not None and self.ended.entered_by_mistake

    @property
    def is_running(self) -> bool:
        """Whether the period is still active, meaning that no termination is recorded for it."""
        return self.ended is None

"""Membership periods and the endings announced for them."""

from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum
from zoneinfo import ZoneInfo

from shared.kernel.actor import Subject
from shared.kernel.terms import civil_day, start_of


class Ending(StrEnum):
    """How a membership ends. The public register shows only that a unit ceased."""

    WITHDRAWN = "withdrawn"
    CANCELLED = "cancelled"
    MERGED = "merged"
    DISSOLVED = "dissolved"


BY_REGISTRAR = (Ending.MERGED, Ending.DISSOLVED)
"""The endings that only a registrar enters. A registrar also enters a withdrawal that a unit declared in writing."""


class AccessionBasis(StrEnum):
    """Why a membership period opened or was reinstated."""

    APPLICATION = "application"
    FOUNDING = "founding"
    IMPORT = "import"
    REINSTATED = "reinstated"
    READMITTED = "readmitted"


class AnnulmentOutcome(StrEnum):
    """What follows from an annulment: the unit never ceased, or is a member again from a given day (Art. 23)."""

    NEVER_CEASED = "never_ceased"
    READMITTED = "readmitted"


class EndingOutcome(StrEnum):
    """Why an announced ending has no effect."""

    RETRACTED = "retracted"
    REPLACED = "replaced"
    MOOT = "moot"
    ANNULLED = "annulled"
    LAPSED = "lapsed"


@dataclass(frozen=True, slots=True)
class Moment:
    """When something happens: the instant (with time zone), the organ's time zone, and the next register version."""

    now: datetime
    zone: ZoneInfo
    register_version: int

    @property
    def today(self) -> date:
        """The day in the organ's time zone."""
        return civil_day(self.now, self.zone)


@dataclass(frozen=True, slots=True)
class Cancellation:
    """A decision in a case that ends a membership at ``effective_at``. ``deciders`` took part in it."""

    case_id: str
    decision_number: str
    effective_at: datetime
    deciders: frozenset[Subject]


@dataclass(frozen=True, slots=True)
class Annulment:
    """The annulment of the cancellation decided in a case (Art. 23).

    ``readmitted_from``: the first day of the new membership, for the outcome ``readmitted``.
    """

    case_id: str
    outcome: AnnulmentOutcome
    readmitted_from: date | None = None


@dataclass(frozen=True, slots=True)
class Objection:
    """What a unit says against an ending that a registrar entered."""

    member_id: str
    reasons: str


@dataclass(frozen=True, slots=True)
class Reversal:
    """A registrar wants to put right an ending that took effect by mistake."""

    evidence: str
    entered_by: Subject


@dataclass(frozen=True, slots=True)
class Correction:
    """What a registrar wants to put right in the entry of a member. None: that is right already.

    ``identifier_confirmed``: the code is on the certificate, even if its check digit is wrong.
    ``exchanged_with``: the member that has ``identifier``, and gets the one of this unit.
    """

    evidence: str
    entered_by: Subject
    identifier: str | None = None
    member_since: date | None = None
    identifier_confirmed: bool = False
    exchanged_with: str | None = None


@dataclass(frozen=True, slots=True)
class AnnouncedEnding:
    """An ending that takes effect at ``effective_at``, on the day ``effective_on``.

    Only a cancellation has ``case_id``, ``decision_number`` and ``deciders``, the persons who took
    part in the decision. Only a merger has ``successor_id``, the member into which the unit merges.
    Only a dissolution has ``dissolved_on``, the day on which the unit ceased to exist. ``evidence``
    is the reference of the official act behind a merger or a dissolution.

    A registrar entered the merger or dissolution (``entered_by``), and another one confirmed it. Each unit concerned can
    object once, which takes the confirmation back. ``reasons``: why it was confirmed all the same.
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
    objections: tuple[Objection, ...] = ()
    reasons: str | None = None
    reversal: Reversal | None = None

    @property
    def is_by_registrar(self) -> bool:
        """True if a registrar entered it. The first release did not record who."""
        return self.entered_by is not None or self.kind in BY_REGISTRAR

    @property
    def is_unconfirmed(self) -> bool:
        """True if the ending has no effect before a registrar confirms it."""
        return self.confirmed_by is None and bool(self.entered_by or self.objections)

    @classmethod
    def from_day(cls, id: str, kind: Ending, on: date, at: Moment) -> "AnnouncedEnding":
        """An ending on the day ``on``: at once if that is today, otherwise at 00:00."""
        effective_at = at.now if on == at.today else start_of(on, at.zone)
        return cls(id, kind, effective_at, on, at.now)

    @classmethod
    def by_decision(cls, id: str, cancellation: Cancellation, at: Moment) -> "AnnouncedEnding":
        """A cancellation. It takes effect at the instant given in the decision, but not before now."""
        effective_at = max(cancellation.effective_at, at.now)
        return cls(
            id,
            Ending.CANCELLED,
            effective_at,
            civil_day(effective_at, at.zone),
            at.now,
            cancellation.case_id,
            cancellation.decision_number,
            cancellation.deciders,
        )


@dataclass(frozen=True, slots=True)
class SettledEnding:
    """An ending that has no effect, and why.

    If another ending took effect first (outcome ``moot``), ``ended_by`` and ``ended_on`` describe
    that one.
    """

    ending: AnnouncedEnding
    outcome: EndingOutcome
    settled_at: datetime
    ended_by: Ending | None = None
    ended_on: date | None = None


@dataclass(slots=True)
class Period:
    """A membership period, from ``opened_at`` until the ending ``ended`` takes effect.

    ``is_joined``: its cancellation was annulled after the unit had joined again, so the next period has taken over its days. It
    remains, without any day, because its mandates refer to it and must not revive.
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

    @property
    def is_running(self) -> bool:
        """True if no ending is recorded."""
        return self.ended is None

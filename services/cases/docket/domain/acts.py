"""What is said in each action: the fields of its request except the text and the documents.

Rules use these classes, and never the stored JSON. A field with a default was added later, or only some entries have it.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Literal

from services.cases.docket.domain.lifecycle import (
    ASSESSMENT,
    DISPUTE,
    INSPECTION,
    REPORT,
    VIOLATION_CASE,
    Action,
    AudienceKind,
    Capacity,
    Procedure,
)
from shared.kernel.actor import Subject

Measure = Literal["circular", "cancellation"]
Verdict = Literal["breach", "cleared", "discontinued"]
"""A case that ends without a decision, for example after a settlement, clears nobody."""


@dataclass(frozen=True, slots=True)
class ActionInput:
    """An action that has only a text and documents, or nothing at all."""


NOTHING = ActionInput()


@dataclass(frozen=True, slots=True)
class AboutDeadline(ActionInput):
    """An action about the deadline with this key of the rulebook."""

    deadline: str


@dataclass(frozen=True, slots=True)
class Due(ActionInput):
    """A reminder of a deadline, or what the service does when it passes. A mediator ends a dispute without one."""

    deadline: str | None = None
    due_on: date | None = None


@dataclass(frozen=True, slots=True)
class Extension(AboutDeadline):
    """A new last day."""

    until: date


@dataclass(frozen=True, slots=True)
class ExtensionRequest(AboutDeadline):
    """The last day that the respondent asks for. ``days_left``: how many days it had when it asked."""

    until: date
    days_left: int = 0


@dataclass(frozen=True, slots=True)
class ExtensionRefusal(AboutDeadline):
    """The respondent gets no more time."""


@dataclass(frozen=True, slots=True)
class DisputeFiling(ActionInput):
    """The other parties, and an earlier dispute whose settlement was broken."""

    parties: Sequence[str]
    follows: str | None = None


@dataclass(frozen=True, slots=True)
class Offer(ActionInput):
    """``to``: the parties that must accept. None: all others."""

    to: Sequence[str] | None = None
    settles: Literal["all", "part"] = "all"


@dataclass(frozen=True, slots=True)
class Acceptance(ActionInput):
    """The number of the offer's entry. A settlement has it too."""

    offer: int


@dataclass(frozen=True, slots=True)
class OfferRefusal(ActionInput):
    """The number of the offer's entry. The offer is then no longer open."""

    offer: int


@dataclass(frozen=True, slots=True, kw_only=True)
class Takeover(ActionInput):
    """An assignment. If it replaces a colleague, it names both persons, because units see no authors of entries."""

    taken_over_from: Subject | None = None
    taken_over_by: Subject | None = None
    takeover_reason: str | None = None


@dataclass(frozen=True, slots=True)
class TakingMediation(Takeover):
    """The mediator declares to have no conflict of interest."""

    no_conflict: bool


@dataclass(frozen=True, slots=True)
class ReportedConduct:
    """An alleged infringement in the reporter's words."""

    citation: str
    facts: str
    from_on: date
    to_on: date
    provision: str | None = None


@dataclass(frozen=True, slots=True)
class Reporting(ActionInput):
    """The reported unit, and what it is said to have done."""

    respondent: str
    allegations: Sequence[ReportedConduct]


@dataclass(frozen=True, slots=True)
class Answer(ActionInput):
    """The number of the published result that answers a report, and what it comes to. Older answers lack them.

    ``provisions``: those that were infringed. ``measure``: only for a member, because the public learns of none (Art. 23).
    """

    result: int | None = None
    verdict: Verdict | None = None
    provisions: Sequence[str] = ()
    measure: Measure | None = None


@dataclass(frozen=True, slots=True)
class Conduct:
    """What an officer says that a unit has done, and which provision this may infringe."""

    provision: str
    facts: str
    from_on: date
    to_on: date


@dataclass(frozen=True, slots=True)
class Allegation:
    """Conduct under one wording of a provision. ``from_on`` and ``to_on`` are its first and its last day."""

    number: int
    provision: str
    convention_version: int
    from_on: date
    to_on: date
    facts: str


@dataclass(frozen=True, slots=True)
class Accusation(ActionInput):
    """The allegations of a case."""

    allegations: Sequence[Allegation]


@dataclass(frozen=True, slots=True)
class Service(Accusation):
    """The allegations that the respondent must answer."""


@dataclass(frozen=True, slots=True)
class OfOfficer(ActionInput):
    """An action about the officer in this capacity."""

    capacity: Capacity


@dataclass(frozen=True, slots=True)
class Assignment(Takeover):
    """The officer declares to have no conflict of interest.

    ``conflict_taken_back``: why the officer took back an earlier declaration of a conflict with a unit of the file.
    """

    capacity: Capacity
    no_conflict: bool
    conflict_taken_back: str | None = None


@dataclass(frozen=True, slots=True)
class Challenge(OfOfficer):
    """The respondent alleges a conflict of interest."""


@dataclass(frozen=True, slots=True)
class Rejection(OfOfficer):
    """The organ rejects the challenge."""


@dataclass(frozen=True, slots=True)
class Statement(ActionInput):
    """What a unit says in its own case. ``complete``: it has nothing to add, so that its term can end."""

    complete: bool = False


@dataclass(frozen=True, slots=True)
class Finding:
    """The finding on one allegation. ``provision``: the one that it is about, if that is not the alleged one."""

    allegation: int
    breach: bool
    adverse: bool
    verified: bool
    reasons: str
    provision: str | None = None

    @property
    def is_established(self) -> bool:
        """True if the unit infringed the convention (Art. 22)."""
        return self.breach and self.verified

    @property
    def allows_measure(self) -> bool:
        """True if the three conditions for a measure hold (Art. 23)."""
        return self.is_established and self.adverse


@dataclass(frozen=True, slots=True)
class Findings(ActionInput):
    """One finding for each allegation, and the measure that the investigator intends."""

    findings: Sequence[Finding]
    intended: Measure | None = None


@dataclass(frozen=True, slots=True)
class Confirmation(ActionInput):
    """Another officer stands by the entries of a recused one."""


@dataclass(frozen=True, slots=True)
class Decision(ActionInput):
    """One of the two measures of Art. 23, or none. ``effective_on``: of a cancellation that takes effect later.

    ``findings``: those in which the decider departs from the investigator.
    """

    measure: Measure | None
    effective_on: date | None = None
    findings: Sequence[Finding] = ()


@dataclass(frozen=True, slots=True)
class Discontinuance(ActionInput):
    """The case ends without a decision, for example because it was opened by mistake."""


@dataclass(frozen=True, slots=True)
class CaseJoining(ActionInput):
    """The case about the same facts that goes on."""

    case_id: str


@dataclass(frozen=True, slots=True)
class Effect(ActionInput):
    """What became of a cancellation: the membership ended, or it had ended before (``moot``)."""

    outcome: Literal["ended", "moot"]
    effective_on: date | None = None
    ended_by: str | None = None


@dataclass(frozen=True, slots=True)
class Reopening(ActionInput):
    """An officer asks for the reconsideration. ``reopens`` tells its stored entry from a request of the respondent."""

    reopens: bool = True


@dataclass(frozen=True, slots=True)
class Reconsideration(ActionInput):
    """The outcome. ``cancellation``: what happens to the membership if it sets a cancellation aside.

    With ``replaced``, ``findings`` and ``measure`` take the place of those that stood.
    """

    outcome: Literal["confirmed", "replaced", "annulled"]
    cancellation: Literal["never_ceased", "readmitted"] | None = None
    readmitted_from: date | None = None
    findings: Sequence[Finding] = ()
    measure: Measure | Literal["none"] | None = None
    effective_on: date | None = None


@dataclass(frozen=True, slots=True)
class ResultText:
    """The result for all members."""

    zh: str
    en: str | None = None


@dataclass(frozen=True, slots=True)
class Redaction:
    """What was left out of the text, and why."""

    what: str
    why: str


@dataclass(frozen=True, slots=True)
class Addendum(ActionInput):
    """The corrected text of a result, and a few lines for readers who do not know the case."""

    text: ResultText
    summary: ResultText | None = None


@dataclass(frozen=True, slots=True)
class Publication(Addendum):
    """The text of a result."""

    redactions: Sequence[Redaction] = ()


@dataclass(frozen=True, slots=True)
class Audience:
    """The units that an inspection asks."""

    kind: AudienceKind
    sector: str | None = None
    members: Sequence[str] | None = None


@dataclass(frozen=True, slots=True)
class Question(ActionInput):
    """What an inspection asks, and whom: the members in this version of the register. ``due_on``: the last day."""

    provisions: Sequence[str]
    audience: Audience
    register_version: int = 0
    due_on: date | None = None


A = Action
_EVERYWHERE: Mapping[Action, type[ActionInput]] = {
    A.REMINDER: Due,
    A.MISSED: Due,
    A.EXTENSION: Extension,
}
INPUT_TYPES: Mapping[tuple[Procedure, Action], type[ActionInput]] = {
    **{
        (kind, a): payload
        for kind in (DISPUTE, VIOLATION_CASE)
        for a, payload in _EVERYWHERE.items()
    },
    **{(kind, a): Due for kind in (REPORT, INSPECTION, ASSESSMENT) for a in (A.REMINDER, A.MISSED)},
    (DISPUTE, A.FILING): DisputeFiling,
    (DISPUTE, A.OFFER): Offer,
    (DISPUTE, A.ACCEPTANCE): Acceptance,
    (DISPUTE, A.OFFER_REFUSAL): OfferRefusal,
    (DISPUTE, A.SETTLEMENT): Acceptance,
    (DISPUTE, A.PARTIAL_SETTLEMENT): Acceptance,
    (DISPUTE, A.ASSIGNMENT): TakingMediation,
    (DISPUTE, A.ENDING): Due,
    (REPORT, A.FILING): Reporting,
    (REPORT, A.TIP): Reporting,
    (REPORT, A.ANSWER): Answer,
    (VIOLATION_CASE, A.OPENING): Accusation,
    (VIOLATION_CASE, A.ASSIGNMENT): Assignment,
    (VIOLATION_CASE, A.SERVICE): Service,
    (VIOLATION_CASE, A.RESPONSE): Statement,
    (VIOLATION_CASE, A.FINDINGS): Findings,
    (VIOLATION_CASE, A.DECISION): Decision,
    (VIOLATION_CASE, A.DISCONTINUANCE): Discontinuance,
    (VIOLATION_CASE, A.JOINING): CaseJoining,
    (VIOLATION_CASE, A.EFFECT): Effect,
    (VIOLATION_CASE, A.PUBLICATION): Publication,
    (VIOLATION_CASE, A.ADDENDUM): Addendum,
    (VIOLATION_CASE, A.RECONSIDERATION_REQUEST): Statement,
    (VIOLATION_CASE, A.REOPENING): Reopening,
    (VIOLATION_CASE, A.RECONSIDERATION): Reconsideration,
    (VIOLATION_CASE, A.CHALLENGE): Challenge,
    (VIOLATION_CASE, A.REJECTION): Rejection,
    (VIOLATION_CASE, A.CONFIRMATION): Confirmation,
    (VIOLATION_CASE, A.EXTENSION_REQUEST): ExtensionRequest,
    (VIOLATION_CASE, A.EXTENSION_REFUSAL): ExtensionRefusal,
    (INSPECTION, A.OPENING): Question,
}
"""What is said in each action of each kind of matter. The others have only a text and documents."""

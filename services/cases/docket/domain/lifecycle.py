"""The vocabulary of all matters: capacities, actions, statuses and deadlines. The tables are in ``procedures``."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Final

from shared.kernel.lifecycle import Lifecycle, Transition


class Capacity(StrEnum):
    """The role that a person or unit has in a matter, such as investigator or respondent.

    ``organ`` (every case officer) and ``authority`` follow from the caller's role in the access token. The other
    capacities are assigned per matter.
    """

    ORGAN = "organ"
    AUTHORITY = "authority"
    PARTY = "party"
    MEDIATOR = "mediator"
    MEDIATOR_POOL = "mediator_pool"  # all mediators, until one is assigned
    REPORTER = "reporter"
    # Receives questions and the answer like a reporter, but cannot object.
    INFORMANT = "informant"
    REPORTED = "reported"  # the reported unit; it cannot see the report
    SCREENER = "screener"
    RESPONDENT = "respondent"
    INVESTIGATOR = "investigator"
    DECIDER = "decider"
    REVIEWER = "reviewer"
    INSPECTED = "inspected"
    MEMBERS = "members"


class Action(StrEnum):
    """An action or event in a matter. Each adds an entry to the docket. An action's route has the same name."""

    FILING = "filing"
    TIP = "tip"
    OPENING = "opening"
    OFFER = "offer"
    OFFER_REFUSAL = "offer-refusal"
    ACCEPTANCE = "acceptance"
    SETTLEMENT = "settlement"
    PARTIAL_SETTLEMENT = "partial-settlement"
    MEDIATION_CONSENT = "mediation-consent"
    MEDIATION_REFUSAL = "mediation-refusal"
    MEDIATION = "mediation"
    ASSIGNMENT = "assignment"
    CHALLENGE = "challenge"
    REJECTION = "rejection"
    SESSION = "session"
    EXTENSION = "extension"
    EXTENSION_REQUEST = "extension-request"
    EXTENSION_REFUSAL = "extension-refusal"
    WITHDRAWAL = "withdrawal"
    ENDING = "ending"
    JOINING = "joining"
    REFUSAL = "refusal"
    OBJECTION = "objection"
    QUESTION = "question"
    ANSWER = "answer"
    SERVICE = "service"
    RESPONSE = "response"
    NOTE = "note"
    FINDINGS = "findings"
    RETURNING = "returning"
    DECISION = "decision"
    DISCONTINUANCE = "discontinuance"
    EFFECT = "effect"
    CONFIRMATION = "confirmation"
    PUBLICATION = "publication"
    ADDENDUM = "addendum"
    RECONSIDERATION_REQUEST = "reconsideration-request"
    REOPENING = "reopening"
    RECONSIDERATION = "reconsideration"
    REVIEW = "review"
    CLOSURE = "closure"
    REMINDER = "reminder"
    MISSED = "missed"
    RESTART = "restart"


class DisputeStatus(StrEnum):
    """The status of a dispute between members (Art. 21). Consultation comes first, then mediation if every party
    consents.
    """

    CONSULTATION = "consultation"
    MEDIATION = "mediation"
    SETTLED = "settled"
    ENDED = "ended"


class ReportStatus(StrEnum):
    """The status of a report that a member infringed the convention (Art. 22)."""

    RECEIVED = "received"
    OPENED = "opened"
    JOINED = "joined"
    REFUSED = "refused"
    CONTESTED = "contested"
    WITHDRAWN = "withdrawn"
    ANSWERED = "answered"


class CaseStatus(StrEnum):
    """The status of a violation case (Art. 22, 23)."""

    INVESTIGATION = "investigation"
    HEARING = "hearing"
    DECIDED = "decided"
    PUBLISHED = "published"
    RECONSIDERATION = "reconsideration"
    DISCONTINUED = "discontinued"
    JOINED = "joined"


class InspectionStatus(StrEnum):
    """The status of an inspection of members (Art. 19)."""

    OPEN = "open"
    CLOSED = "closed"


class AssessmentStatus(StrEnum):
    """The status of an assessment, which is one unit's answer to an inspection (Art. 19)."""

    ANSWERED = "answered"
    RETURNED = "returned"
    REVIEWED = "reviewed"


class AudienceKind(StrEnum):
    """The group that must answer an inspection: all members, one sector, or a list of members."""

    ALL = "all"
    SECTOR = "sector"
    MEMBERS = "members"


# A deadline is identified by the key of its time limit in the rulebook.
DISPUTE_ANSWER_TERM: Final = "dispute.answer_term"
MEDIATION_TERM: Final = "dispute.mediation_term"
SCREENING_TERM: Final = "violation.screening_term"
OBJECTION_TERM: Final = "violation.objection_term"
INVESTIGATION_TERM: Final = "violation.investigation_term"
RESPONSE_TERM: Final = "violation.response_term"
HEARING_TERM: Final = "violation.hearing_term"
PUBLICATION_TERM: Final = "violation.publication_term"
RECONSIDERATION_TERM: Final = "violation.reconsideration_term"
INSPECTION_ANSWER_TERM: Final = "inspection.answer_term"

RUNNING = "running"
"""Wildcard for ``ActionRule.starts`` and ``ActionRule.meets`` that matches all running deadlines."""

FIRST_ENTRY: tuple[()] = ()
"""The value of ``ActionRule.allowed_in`` for an action that opens a matter, and is therefore allowed in no status."""


class ActionRule(Transition[StrEnum, Action]):
    """A row of a procedure's table: a ``Transition``, with the readers of its docket entry and its deadlines.

    Attributes:
        visible_to: The capacities that can see the entry. ``Matter.readers_of`` has the exceptions.
        starts: The deadlines that the action starts.
        meets: The deadlines that the action meets.
    """

    by: frozenset[Capacity]

    def __init__(
        self,
        action: Action,
        *,
        allowed_in: Sequence[StrEnum],
        leads_to: StrEnum | None = None,
        by: Iterable[Capacity],
        visible_to: Iterable[Capacity],
        starts: tuple[str, ...] = (),
        meets: tuple[str, ...] = (),
    ) -> None:
        super().__init__(action, allowed_in=allowed_in, leads_to=leads_to, by=by)
        self.visible_to = frozenset(visible_to)
        self.starts = starts
        self.meets = meets


@dataclass(frozen=True, slots=True)
class EntryAccess:
    """The capacities that may write a docket entry, and those that can see it."""

    by: frozenset[Capacity]
    visible_to: frozenset[Capacity]


class Procedure(Lifecycle[Any, Action]):
    """The state machine of one kind of matter, with an ``ActionRule`` for each action.

    ``prefix`` is the prefix of the matter ids, and ``path`` is the route path below ``/v1``.
    """

    def __init__(
        self, name: str, *, prefix: str, path: str, start: StrEnum, rules: Sequence[ActionRule]
    ) -> None:
        super().__init__(name, start=start, transitions=rules)
        self.prefix = prefix
        self.path = path
        self.rules: Mapping[Action, ActionRule] = {rule.action: rule for rule in rules}


CASE_OFFICERS = (Capacity.INVESTIGATOR, Capacity.DECIDER, Capacity.REVIEWER)
"""The capacities of the officers assigned to a violation case."""

HANDLERS = frozenset({*CASE_OFFICERS, Capacity.SCREENER, Capacity.MEDIATOR})
"""The capacities of the officers and mediators assigned to a matter."""

REQUIRED_OFFICER: Mapping[CaseStatus, Capacity] = {
    CaseStatus.INVESTIGATION: Capacity.INVESTIGATOR,
    CaseStatus.HEARING: Capacity.DECIDER,
    CaseStatus.RECONSIDERATION: Capacity.REVIEWER,
}
"""The officer capacity that must be filled before a violation case can advance from each status."""


@dataclass(frozen=True, slots=True)
class DeadlineRule:
    """The definition of a deadline: the capacities that must meet it, and what happens when it expires.

    ``then`` is the entry that the service adds on expiry; None means that the option to act simply lapses. ``still``
    lists the statuses in which the overdue action can still be taken.
    """

    binds: frozenset[Capacity]
    then: Action | None
    still: frozenset[str]

    @property
    def responsible_capacities(self) -> frozenset[Capacity]:
        """The capacities personally responsible for the deadline. For the association's deadlines, the assigned
        officers.
        """
        return HANDLERS if Capacity.ORGAN in self.binds else self.binds


DEADLINES: Mapping[str, DeadlineRule] = {
    DISPUTE_ANSWER_TERM: DeadlineRule(
        binds=frozenset({Capacity.PARTY}),
        then=Action.ENDING,
        still=frozenset(),
    ),
    MEDIATION_TERM: DeadlineRule(
        binds=frozenset({Capacity.PARTY, Capacity.MEDIATOR, Capacity.MEDIATOR_POOL}),
        then=Action.ENDING,
        still=frozenset(),
    ),
    SCREENING_TERM: DeadlineRule(
        binds=frozenset({Capacity.ORGAN}),
        then=Action.MISSED,
        still=frozenset({ReportStatus.RECEIVED, ReportStatus.CONTESTED}),
    ),
    OBJECTION_TERM: DeadlineRule(
        binds=frozenset({Capacity.REPORTER}),
        then=None,
        still=frozenset(),
    ),
    INVESTIGATION_TERM: DeadlineRule(
        binds=frozenset({Capacity.ORGAN}),
        then=Action.MISSED,
        still=frozenset({CaseStatus.INVESTIGATION, CaseStatus.HEARING, CaseStatus.RECONSIDERATION}),
    ),
    RESPONSE_TERM: DeadlineRule(
        binds=frozenset({Capacity.RESPONDENT}),
        then=Action.MISSED,
        still=frozenset({CaseStatus.INVESTIGATION, CaseStatus.HEARING}),
    ),
    HEARING_TERM: DeadlineRule(
        binds=frozenset({Capacity.RESPONDENT}),
        then=Action.MISSED,
        still=frozenset({CaseStatus.HEARING}),
    ),
    PUBLICATION_TERM: DeadlineRule(
        binds=frozenset({Capacity.ORGAN}),
        then=Action.MISSED,
        still=frozenset({CaseStatus.DECIDED}),
    ),
    RECONSIDERATION_TERM: DeadlineRule(
        binds=frozenset({Capacity.RESPONDENT}),
        then=None,
        still=frozenset(),
    ),
    INSPECTION_ANSWER_TERM: DeadlineRule(
        binds=frozenset({Capacity.INSPECTED}),
        then=Action.MISSED,
        still=frozenset({InspectionStatus.OPEN, AssessmentStatus.RETURNED}),
    ),
}

ORGAN_DEADLINES = frozenset(key for key, rule in DEADLINES.items() if Capacity.ORGAN in rule.binds)
"""Deadlines that the association must meet. The authority sees when one is missed. All other deadlines apply to
units.
"""

SUSPENSION_KEY = "violation.waiting"
"""The pseudo deadline key that an extension uses to suspend a whole case while waiting for a third party."""

OPTIONAL_DEADLINES = frozenset(key for key, rule in DEADLINES.items() if rule.then is None)
"""Deadlines for optional actions of units. They trigger no reminder, and no docket entry when they expire."""

OPTIONAL_ACTION_DEADLINES: Mapping[str, str] = {
    Action.OBJECTION: OBJECTION_TERM,
    Action.RECONSIDERATION_REQUEST: RECONSIDERATION_TERM,
}
"""The deadline key for each optional action that is allowed only until its deadline expires."""


STORED_AS: Mapping[Action, Action] = {Action.REOPENING: Action.RECONSIDERATION_REQUEST}
"""The action that the docket stores, and the API shows, for a reopening. Its details have ``reopens``.

Stored actions are in the hash chain, so they cannot be converted. Store any new action under its own name.
"""

DISQUALIFYING_ACTIONS = frozenset(
    {
        Action.OPENING,
        Action.SERVICE,
        Action.PUBLICATION,
        Action.ADDENDUM,
        Action.RECONSIDERATION,
        Action.REOPENING,
        STORED_AS[Action.REOPENING],
    }
)
"""The actions that disqualify an officer from deciding or reviewing the same violation case."""

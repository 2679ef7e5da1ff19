"""State machines of the five kinds of matter, written as tables that a lawyer can check.

Each row defines an action: the statuses in which it is allowed, the next status, who may take it, who can see its
docket entry, and the deadlines that it starts and meets. An empty next status leaves the status unchanged.
``Matter.readers_of`` makes three exceptions to the visibility column.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from shared.kernel.lifecycle import Lifecycle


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
    # Receives questions and the answer like a reporter, but cannot object or withdraw.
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


@dataclass(frozen=True, slots=True)
class Rule:
    """An action's row in a lifecycle table: who may take it, who sees it, and which deadlines it starts and meets.

    If ``by`` is empty, only the service itself creates such entries.
    """

    by: frozenset[Capacity]
    visible_to: frozenset[Capacity]
    starts: tuple[str, ...]
    meets: tuple[str, ...]


Row = tuple[Action, str, str, str, str, str, str]

RUNNING = "running"
"""Wildcard for ``Rule.starts`` and ``Rule.meets`` that matches all running deadlines."""


class Procedure(Lifecycle[Any, Action]):
    """The state machine of one kind of matter, with a ``Rule`` for each action.

    ``prefix`` is the prefix of the matter ids, and ``path`` is the route path below ``/v1``. ``chapter`` is the first
    segment of the rulebook keys, which the tables abbreviate: ``response`` means ``violation.response_term``.
    """

    def __init__(
        self, name: str, prefix: str, path: str, chapter: str, start: StrEnum, *rows: Row
    ) -> None:
        super().__init__(name, start, *((a, at, to, by) for a, at, to, by, *_ in rows))
        self.prefix, self.path = prefix, path

        def deadlines(words: str) -> tuple[str, ...]:
            return tuple(w if w == RUNNING else f"{chapter}.{w}_term" for w in words.split())

        self.rules: Mapping[Action, Rule] = {
            action: Rule(_capacities(by), _capacities(seen), deadlines(starts), deadlines(meets))
            for action, _, _, by, seen, starts, meets in rows
        }


def _capacities(names: str) -> frozenset[Capacity]:
    return frozenset(map(Capacity, names.split()))


A = Action
TALKS = "consultation mediation"
PARTIES = "party mediator"
WITH_POOL = "party mediator mediator_pool"
IN_PROGRESS = "investigation hearing reconsideration"
ALWAYS = "investigation hearing decided published reconsideration"
SIDES = "organ respondent"
WITH_AUTHOR = "organ reporter informant"
OFFICERS = "investigator decider reviewer"

# fmt: off
DISPUTE = Procedure("dispute", "dsp", "disputes", "dispute", DisputeStatus.CONSULTATION,
    # action                from            to           by               visible to  starts       meets
    (A.FILING,             "",             "",          "party",         PARTIES,    "answer",    ""),
    (A.RESPONSE,           TALKS,          "",          "party",         PARTIES,    RUNNING,     ""),
    (A.OFFER,              TALKS,          "",          PARTIES,         PARTIES,    RUNNING,     ""),
    (A.ACCEPTANCE,         TALKS,          "",          "party",         PARTIES,    RUNNING,     ""),
    (A.OFFER_REFUSAL,      TALKS,          "",          "party",         PARTIES,    RUNNING,     ""),
    (A.SETTLEMENT,         TALKS,          "settled",   "",              PARTIES,    "",          RUNNING),
    (A.PARTIAL_SETTLEMENT, TALKS,          "",          "",              PARTIES,    RUNNING,     ""),
    (A.MEDIATION_CONSENT,  "consultation", "",          "party",         PARTIES,    RUNNING,     ""),
    (A.MEDIATION_REFUSAL,  "consultation", "",          "party",         PARTIES,    RUNNING,     ""),
    (A.MEDIATION,          "consultation", "mediation", "",              WITH_POOL,  "mediation", "answer"),
    (A.ASSIGNMENT,         "mediation",    "",          "mediator_pool", PARTIES,    "",          ""),
    (A.CHALLENGE,          "mediation",    "",          "party",         WITH_POOL,  "",          ""),
    (A.SESSION,            "mediation",    "",          "mediator",      PARTIES,    RUNNING,     ""),
    (A.EXTENSION,          TALKS,          "",          PARTIES,         PARTIES,    "",          ""),
    (A.WITHDRAWAL,         TALKS,          "",          "party",         PARTIES,    "",          ""),
    (A.ENDING,             TALKS,          "ended",     "mediator",      PARTIES,    "",          RUNNING),
    (A.REMINDER,           TALKS,          "",          "",              PARTIES,    "",          ""),
)

REPORT = Procedure("report", "rpt", "reports", "violation", ReportStatus.RECEIVED,
    # action       from                                to           by                 visible to                  starts       meets
    (A.FILING,     "",                                 "",          "reporter",        "organ reporter",           "screening", ""),
    (A.TIP,        "",                                 "",          "informant organ", "organ informant",          "screening", ""),
    (A.OPENING,    "received contested",               "opened",    "organ",           "organ reporter",           "",          "screening"),
    (A.JOINING,    "received contested",               "joined",    "organ",           "organ reporter",           "objection", "screening"),
    (A.REFUSAL,    "received contested",               "refused",   "organ",           WITH_AUTHOR,                "objection", "screening"),
    (A.OBJECTION,  "joined refused",                   "contested", "reporter",        "organ reporter",           "screening", "objection"),
    (A.QUESTION,   "received contested opened joined", "",          "organ",           WITH_AUTHOR,                "",          ""),
    (A.RESPONSE,   "received contested opened joined", "",          WITH_AUTHOR,       WITH_AUTHOR,                "",          ""),
    (A.RETURNING,  "opened joined",                    "received",  "",                "organ reporter",           "screening", RUNNING),
    (A.WITHDRAWAL, "received contested opened joined", "withdrawn", "reporter",        "organ reporter",           "",          RUNNING),
    (A.ANSWER,     "opened joined",                    "answered",  "",                WITH_AUTHOR,                "",          RUNNING),
    (A.MISSED,     "received contested",               "",          "",                "organ reporter authority", "",          ""),
)

VIOLATION_CASE = Procedure("violation_case", "cas", "violation-cases", "violation", CaseStatus.INVESTIGATION,
    # action                    from                                             to                 by              visible to                    starts                         meets
    (A.OPENING,                 "",                                              "",                "organ",        "organ",                      "investigation",               ""),
    (A.ASSIGNMENT,              IN_PROGRESS,                                         "",                "organ",        "organ",                      "",                            ""),
    (A.SERVICE,                 "investigation",                                 "",                "investigator", SIDES,                        "response",                    ""),
    (A.RESPONSE,                IN_PROGRESS,                                         "",                "respondent",   SIDES,                        "",                            "response hearing reconsideration"),
    (A.SESSION,                 IN_PROGRESS,                                         "",                OFFICERS,       SIDES,                        "",                            ""),
    (A.NOTE,                    ALWAYS,                                          "",                "organ",        "organ",                      "",                            ""),
    (A.FINDINGS,                "investigation hearing",                         "hearing",         "investigator", SIDES,                        "hearing",                     ""),
    (A.RETURNING,               "hearing",                                       "investigation",   "decider",      "organ",                      "investigation",               ""),
    (A.DECISION,                "hearing",                                       "decided",         "decider",      SIDES,                        "publication reconsideration", RUNNING),
    (A.DISCONTINUANCE,          "investigation hearing",                         "decided",         "organ",        SIDES,                        "publication",                 RUNNING),
    (A.CLOSURE,                 "decided",                                       "discontinued",    "",             "organ",                      "",                            RUNNING),
    (A.JOINING,                 "investigation hearing",                         "joined",          "organ",        SIDES,                        "",                            RUNNING),
    (A.EFFECT,                  "decided published reconsideration",             "",                "",             SIDES,                        "",                            ""),
    (A.PUBLICATION,             "decided",                                       "published",       "organ",        SIDES,                        "",                            "publication"),
    (A.ADDENDUM,                "published",                                     "",                "organ",        SIDES,                        "",                            ""),
    (A.RECONSIDERATION_REQUEST, "decided published reconsideration",             "reconsideration", "respondent",   SIDES,                        "investigation",               "reconsideration publication"),
    (A.REOPENING,               "decided published",                             "reconsideration", "organ",        SIDES,                        "investigation response",      ""),
    (A.RECONSIDERATION,         "reconsideration",                               "decided",         "reviewer",     SIDES,                        "publication reconsideration", RUNNING),
    (A.CHALLENGE,               IN_PROGRESS,                                         "",                "respondent",   SIDES,                        "",                            ""),
    (A.REJECTION,               IN_PROGRESS,                                         "",                "organ",        SIDES,                        "",                            ""),
    (A.CONFIRMATION,            IN_PROGRESS,                                         "",                OFFICERS,       SIDES,                        "",                            ""),
    (A.EXTENSION,               "investigation hearing decided reconsideration", "",                "organ",        "organ respondent authority", "",                            ""),
    (A.EXTENSION_REQUEST,       IN_PROGRESS,                                         "",                "respondent",   SIDES,                        "",                            ""),
    (A.EXTENSION_REFUSAL,       IN_PROGRESS,                                         "",                OFFICERS,       SIDES,                        "",                            ""),
    (A.REMINDER,                IN_PROGRESS,                                         "",                "",             "respondent",                 "",                            ""),
    (A.MISSED,                  ALWAYS,                                          "",                "",             "organ respondent authority", "",                            ""),
)

INSPECTION = Procedure("inspection", "ins", "inspections", "inspection", InspectionStatus.OPEN,
    # action     from    to        by       visible to       starts    meets
    (A.OPENING,  "",     "",       "organ", "organ members", "answer", ""),
    (A.CLOSURE,  "open", "closed", "organ", "organ members", "",       "answer"),
    (A.REMINDER, "open", "",       "",      "organ members", "",       ""),
    (A.MISSED,   "open", "",       "",      "organ members", "",       ""),
)

ASSESSMENT = Procedure("assessment", "asm", "assessments", "inspection", AssessmentStatus.ANSWERED,
    # action      from                 to          by           visible to         starts    meets
    (A.FILING,    "",                  "",         "inspected", "organ inspected", "",       ""),
    (A.ANSWER,    "answered returned", "answered", "inspected", "organ inspected", "",       "answer"),
    (A.REVIEW,    "answered",          "reviewed", "organ",     "organ inspected", "",       ""),
    (A.RETURNING, "answered",          "returned", "organ",     "organ inspected", "answer", ""),
    (A.REMINDER,  "returned",          "",         "",          "organ inspected", "",       ""),
    (A.MISSED,    "returned",          "",         "",          "organ inspected", "",       ""),
)
# fmt: on

HANDLERS = _capacities(f"{OFFICERS} screener mediator")
"""The capacities of the officers and mediators assigned to a matter."""

REQUIRED_OFFICER: Mapping[CaseStatus, Capacity] = {
    CaseStatus.INVESTIGATION: Capacity.INVESTIGATOR,
    CaseStatus.HEARING: Capacity.DECIDER,
    CaseStatus.RECONSIDERATION: Capacity.REVIEWER,
}
"""The officer capacity that must be filled before a violation case can advance from each status."""

PROCEDURES = {
    procedure.prefix: procedure
    for procedure in (DISPUTE, REPORT, VIOLATION_CASE, INSPECTION, ASSESSMENT)
}
"""All procedures, keyed by the prefix of their matter ids."""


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


# fmt: off
DEADLINES: Mapping[str, DeadlineRule] = {
    rule: DeadlineRule(_capacities(binds), then, frozenset(still.split()))
    for rule, binds, then, still in (
    # deadline                         binds                          when it passes  can still be done in
    ("dispute.answer_term",            "party",                       A.ENDING,       ""),
    ("dispute.mediation_term",         "party mediator mediator_pool", A.ENDING,      ""),
    ("violation.screening_term",       "organ",                       A.MISSED,       "received contested"),
    ("violation.objection_term",       "reporter",                    None,           ""),
    ("violation.investigation_term",   "organ",                       A.MISSED,       IN_PROGRESS),
    ("violation.response_term",        "respondent",                  A.MISSED,       "investigation hearing"),
    ("violation.hearing_term",         "respondent",                  A.MISSED,       "hearing"),
    ("violation.publication_term",     "organ",                       A.MISSED,       "decided"),
    ("violation.reconsideration_term", "respondent",                  None,           ""),
    ("inspection.answer_term",         "inspected",                   A.MISSED,       "open returned"),
)}
# fmt: on

ORGAN_DEADLINES = frozenset(r for r, d in DEADLINES.items() if Capacity.ORGAN in d.binds)
"""Deadlines that the association must meet. The authority sees when one is missed. All other deadlines apply to
units.
"""

SUSPENSION_KEY = "violation.waiting"
"""The pseudo deadline key that an extension uses to suspend a whole case while waiting for a third party."""

OPTIONAL_DEADLINES = frozenset(r for r, d in DEADLINES.items() if d.then is None)
"""Deadlines for optional actions of units. They trigger no reminder, and no docket entry when they expire."""

OPTIONAL_ACTION_DEADLINES: Mapping[str, str] = {
    A.OBJECTION: "violation.objection_term",
    A.RECONSIDERATION_REQUEST: "violation.reconsideration_term",
}
"""The deadline key for each optional action that is allowed only until its deadline expires."""


STORED_AS: Mapping[Action, Action] = {A.REOPENING: A.RECONSIDERATION_REQUEST}
"""Maps actions that earlier releases cannot read to the action stored in the docket in their place."""

DISQUALIFYING_ACTIONS = frozenset(
    {A.OPENING, A.SERVICE, A.PUBLICATION, A.ADDENDUM, A.RECONSIDERATION}
    | {A.REOPENING, STORED_AS[A.REOPENING]}
)
"""The actions that disqualify an officer from deciding or reviewing the same violation case."""

FINISHED_CASE_STATUSES = frozenset(
    {CaseStatus.PUBLISHED, *(s for s in CaseStatus if VIOLATION_CASE.is_final(s))}
)
"""The statuses in which a violation case is finished and needs no further action."""

FINISHED_STATUSES = FINISHED_CASE_STATUSES | {
    s for p in PROCEDURES.values() for s in p.states if p.is_final(s)
}
"""The statuses in which a matter of any kind is finished and needs no further action."""


def procedure_of(matter_id: str) -> Procedure:
    """Return the procedure (the kind of matter) for a matter id, based on its prefix."""
    return PROCEDURES[matter_id[:3]]

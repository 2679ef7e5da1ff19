"""Rules for actions, in addition to the lifecycle tables.

A rule without an article is a house rule of the association: the convention does not contain it.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum
from typing import Any, Generic, TypeVar

from services.cases.docket import errors
from services.cases.docket.domain.acts import (
    AboutDeadline,
    Acceptance,
    ActionInput,
    Assignment,
    Challenge,
    Confirmation,
    Decision,
    Extension,
    ExtensionRequest,
    Findings,
    OfferRefusal,
    OfOfficer,
    Reconsideration,
    Rejection,
    Service,
    TakingMediation,
)
from services.cases.docket.domain.lifecycle import (
    DISPUTE,
    REPORT,
    TAKES_PART,
    VIOLATION_CASE,
    WAITING,
    Action,
    Capacity,
    CaseStatus,
    Procedure,
)
from services.cases.docket.domain.matter import Entry, Matter
from services.cases.docket.domain.reporters import BY_POST, authors_of
from services.cases.docket.domain.review import (
    HEARING,
    RECONSIDERATION,
    RESPONSE,
    Ruling,
    check_ruling,
    has_asked,
    terms_to_hear,
)
from services.cases.docket.domain.settlement import has_consented, open_offer
from services.cases.docket.domain.suspension import HELD_UP, check_day, check_does_not_wait
from services.cases.docket.domain.terms import entries_since, last_day_if_refused, open_request
from shared.kernel.actor import Subject

ASSIGNABLE: Mapping[StrEnum, tuple[Capacity, ...]] = {
    CaseStatus.INVESTIGATION: (Capacity.INVESTIGATOR,),
    CaseStatus.HEARING: (Capacity.INVESTIGATOR, Capacity.DECIDER),
    CaseStatus.RECONSIDERATION: (Capacity.REVIEWER,),
}

OBJECTION = "violation.objection_term"

S_co = TypeVar("S_co", bound=ActionInput, covariant=True)
Of = TypeVar("Of", bound=OfOfficer)


@dataclass(frozen=True, slots=True)
class Act(Generic[S_co]):
    """A requested action. ``is_from_outside``: by a person who was named for this case alone."""

    action: Action
    payload: S_co
    now: datetime
    today: date
    subject: Subject | None = None
    member_id: str | None = None
    is_from_outside: bool = False


Holds = Callable[[Matter, Act[Any]], None]
"""A rule. It returns if the action complies, and raises a refusal otherwise."""


def offer_is_open(matter: Matter, act: Act[Acceptance | OfferRefusal]) -> None:
    """A party can accept or refuse an offer that was made to it and is still open."""
    open_offer(matter, act.payload.offer, act.member_id)


def mediation_is_open(matter: Matter, act: Act[ActionInput]) -> None:
    """A party consents to mediation once, and again after it has refused."""
    if has_consented(matter, act.member_id or ""):
        raise errors.DoneBefore


def may_mediate(matter: Matter, person: Subject) -> bool:
    """True unless the person has had a part in the dispute. A mediator who is or was only away can come back."""
    takeovers = (e for e in matter.all(TakingMediation) if e.payload.taken_over_from == person)
    harmless = {None, *(entry.entered_at for entry in takeovers)}
    own = (p for p in matter.participants if p.holder == str(person))
    return all(p.capacity is Capacity.MEDIATOR and p.until in harmless for p in own)


def has_reporter(matter: Matter, _act: Act[ActionInput]) -> None:
    """Somebody can read a question about the report."""
    if not authors_of(matter):
        raise errors.NobodyToAsk


def speaks_for_reporter(matter: Matter, act: Act[ActionInput]) -> None:
    """An officer adds to a report only what its sender has written or said."""
    if {act.member_id, str(act.subject), BY_POST}.isdisjoint(authors_of(matter)):
        raise errors.WrongCapacity


def once_per_unit(matter: Matter, act: Act[ActionInput]) -> None:
    """A unit can do this once in a matter."""
    if any(e.action is act.action and e.member_id == act.member_id for e in matter.entries):
        raise errors.DoneBefore


def once_per_capacity(matter: Matter, act: Act[Challenge]) -> None:
    """The respondent can challenge the officer in each capacity once."""
    if last_about(matter, Challenge, act.payload.capacity):
        raise errors.DoneBefore
    if not matter.holders_of(act.payload.capacity):
        raise errors.NothingToChallenge


def deadline_moves_on(matter: Matter, act: Act[Extension | ExtensionRequest]) -> None:
    """An extension moves a running deadline to a later day.

    If the respondent has asked for more time, the organ can grant a part of it.
    """
    rule, until = act.payload.deadline, act.payload.until
    if rule == WAITING:
        check_day(matter, until, act.today)
        return
    deadline = matter.deadlines.get(rule)
    if deadline is None or not deadline.is_running or deadline.ends_at <= act.now:
        raise errors.DeadlineNotRunning
    if open_request(matter, rule):
        is_later = until >= last_day_if_refused(matter, rule, act.today)
    else:
        is_later = until > deadline.due_on
    if not is_later:
        raise errors.DeadlineNotRunning


def once_per_term(matter: Matter, act: Act[ExtensionRequest]) -> None:
    """The respondent can ask once for more time, each time that its term starts."""
    payload = [
        e.payload for e in entries_since(matter, act.payload.deadline) if e.action is act.action
    ]
    if any(earlier.deadline == act.payload.deadline for earlier in payload):
        raise errors.DoneBefore


def request_is_open(matter: Matter, act: Act[AboutDeadline]) -> None:
    """The organ can refuse a request for more time until it has answered it, or the deadline has ended."""
    deadline = matter.deadlines.get(act.payload.deadline)
    if not (deadline and deadline.is_running and open_request(matter, deadline.rule)):
        raise errors.NoRequestOpen


def in_time(rule: str) -> Holds:
    """The deadline ``rule`` has not passed."""

    def holds(matter: Matter, act: Act[ActionInput]) -> None:
        deadline = matter.deadlines[rule]
        if deadline.ends_at <= act.now:
            raise errors.TermOver(due_on=deadline.due_on.isoformat())

    return holds


def allegations_are_served(matter: Matter, _act: Act[ActionInput]) -> None:
    """The allegations were sent to the respondent."""
    if matter.last(Service) is None:
        raise errors.NotServed


def heard_on(*rules: str) -> Holds:
    """For each of the deadlines ``rules``, the respondent has said that its statement is complete, or the deadline has passed."""

    def holds(matter: Matter, act: Act[ActionInput]) -> None:
        allegations_are_served(matter, act)
        terms = filter(None, map(matter.deadlines.get, rules))
        running = [term.due_on for term in terms if term.is_running and term.ends_at > act.now]
        if running:
            raise errors.NotHeardYet(due_on=max(running).isoformat())

    return holds


def each_allegation_has_a_finding(matter: Matter, act: Act[Findings]) -> None:
    """Each served allegation has one finding (Art. 22)."""
    allegations = [one.number for one in matter.standing.allegations]
    if sorted(finding.allegation for finding in act.payload.findings) != allegations:
        raise errors.FindingsIncomplete(allegations=allegations)


def ruling_is_allowed(matter: Matter, act: Act[Ruling]) -> None:
    """The findings and the measure that would stand afterwards follow the rules of ``review`` (Art. 23)."""
    check_ruling(matter, act.payload, act.today, act.now)


def took_no_part(matter: Matter, act: Act[ActionInput]) -> None:
    """Whoever opened, reopened or reviewed the case, wrote its allegations or published its result does not judge it."""
    if any(e.subject == act.subject and e.action in TAKES_PART for e in matter.entries):
        raise errors.TookPart


def judges_only_others(matter: Matter, act: Act[Assignment]) -> None:
    """The same for the officer who wants to decide or review the case, and has no other capacity in it."""
    if act.payload.capacity is Capacity.INVESTIGATOR:
        if act.is_from_outside:
            raise errors.OutsidersOnlyJudge
        return
    own = {p.capacity for p in matter.participants if p.holder == str(act.subject)}
    if own - {act.payload.capacity}:
        raise errors.HasAnotherCapacity
    took_no_part(matter, act)


def there_is_a_decision(matter: Matter, _act: Act[ActionInput]) -> None:
    """Only a decision can be reconsidered."""
    if matter.last(Decision) is None:
        raise errors.NotDecided


def nothing_is_unconfirmed(matter: Matter, _act: Act[ActionInput]) -> None:
    """Officers who are not recused made, repeated or confirmed the service and the findings."""
    if entries := unconfirmed(matter):
        raise errors.EntriesUnconfirmed(entries=entries)


def unconfirmed(matter: Matter) -> list[int]:
    """The numbers of the entries of recused officers on which a decision would rest."""
    confirmation = matter.last(Confirmation)
    confirmed = confirmation.number if confirmation else 0
    relied_on: tuple[Entry[Any] | None, ...] = (matter.last(Service), matter.last(Findings))
    return [
        entry.number
        for entry in relied_on
        if entry and entry.subject in matter.recused and entry.number > confirmed
    ]


def has_a_request_left(matter: Matter, _act: Act[ActionInput]) -> None:
    """The respondent asks for reconsideration once, and once more after a review that added to what stood."""
    if has_asked(matter):
        raise errors.DoneBefore


def heard_before_outcome(matter: Matter, act: Act[Reconsideration]) -> None:
    """The respondent has had its say on its own request, and on whatever a review adds."""
    heard_on(*terms_to_hear(matter, act.payload))(matter, act)


def challenge_is_open(matter: Matter, act: Act[Rejection]) -> None:
    """An officer can reject a challenge once."""
    capacity = act.payload.capacity
    challenge = last_about(matter, Challenge, capacity)
    if challenge is None or last_about(matter, Rejection, capacity):
        raise errors.NothingToChallenge


def last_about(matter: Matter, kind: type[Of], capacity: Capacity) -> Entry[Of] | None:
    """The latest entry of this ``kind`` about the officer in ``capacity``, or None."""
    return next((e for e in reversed(matter.all(kind)) if e.payload.capacity is capacity), None)


def capacity_fits_status(matter: Matter, act: Act[Assignment]) -> None:
    """The case needs an officer in this capacity at its present stage."""
    if act.payload.capacity not in ASSIGNABLE[matter.status]:
        raise errors.CapacityNotNeeded


def handles_no_opposite_case(
    respondent: str, units: Collection[str], handled: Collection[tuple[str, Collection[str]]]
) -> None:
    """An officer must not handle two open cases in which the same two units accuse each other. Raises CrossReport.

    ``units``: all units of the new case. ``handled``: the respondent and all units of each open case that the officer
    handles.
    """
    opposite = ((other, theirs) for other, theirs in handled if other != respondent)
    if any(other in units and respondent in theirs for other, theirs in opposite):
        raise errors.CrossReport


RULES: Mapping[tuple[Procedure, Action], tuple[Holds, ...]] = {
    (DISPUTE, Action.ACCEPTANCE): (offer_is_open,),
    (DISPUTE, Action.OFFER_REFUSAL): (offer_is_open,),
    (DISPUTE, Action.MEDIATION_CONSENT): (mediation_is_open,),
    (DISPUTE, Action.CHALLENGE): (once_per_unit,),
    (DISPUTE, Action.EXTENSION): (deadline_moves_on,),
    (REPORT, Action.QUESTION): (has_reporter,),
    (REPORT, Action.RESPONSE): (speaks_for_reporter,),
    (REPORT, Action.OBJECTION): (once_per_unit, in_time(OBJECTION)),
    (VIOLATION_CASE, Action.ASSIGNMENT): (capacity_fits_status, judges_only_others),
    (VIOLATION_CASE, Action.RESPONSE): (allegations_are_served,),
    (VIOLATION_CASE, Action.CHALLENGE): (allegations_are_served, once_per_capacity),
    (VIOLATION_CASE, Action.REJECTION): (challenge_is_open,),
    (VIOLATION_CASE, Action.EXTENSION): (deadline_moves_on,),
    (VIOLATION_CASE, Action.EXTENSION_REQUEST): (
        allegations_are_served,
        once_per_term,
        deadline_moves_on,
    ),
    (VIOLATION_CASE, Action.EXTENSION_REFUSAL): (request_is_open,),
    (VIOLATION_CASE, Action.FINDINGS): (
        heard_on(RESPONSE),
        each_allegation_has_a_finding,
    ),
    (VIOLATION_CASE, Action.DECISION): (
        took_no_part,
        heard_on(RESPONSE, HEARING),
        ruling_is_allowed,
        nothing_is_unconfirmed,
    ),
    (VIOLATION_CASE, Action.DISCONTINUANCE): (took_no_part,),
    (VIOLATION_CASE, Action.RECONSIDERATION_REQUEST): (
        there_is_a_decision,
        has_a_request_left,
        in_time(RECONSIDERATION),
    ),
    (VIOLATION_CASE, Action.REOPENING): (there_is_a_decision,),
    (VIOLATION_CASE, Action.RECONSIDERATION): (
        took_no_part,
        ruling_is_allowed,
        heard_before_outcome,
    ),
}


def lent_to(is_from_outside: bool, action: Action) -> frozenset[Capacity]:
    """A person from outside counts as the organ to take on the case, and for nothing else."""
    return frozenset({Capacity.ORGAN} if is_from_outside and action is Action.ASSIGNMENT else ())


def check(matter: Matter, act: Act[ActionInput], own: frozenset[Capacity]) -> StrEnum:
    """The status of the matter after ``act``, for a caller with the capacities ``own``.

    Checks the capacity first, then the status, then the rules. Without a subject, the service itself acts, and only the
    status is checked.
    """
    rule = matter.procedure.rules[act.action]
    if act.subject is not None and not rule.by & (own | lent_to(act.is_from_outside, act.action)):
        raise errors.WrongCapacity
    status: StrEnum = matter.procedure.after(matter.status, act.action)
    if act.subject is not None:
        if act.action in HELD_UP:
            check_does_not_wait(matter, act.today)
        for holds in RULES.get((matter.procedure, act.action), ()):
            holds(matter, act)
    return status

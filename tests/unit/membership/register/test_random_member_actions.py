"""Stateful tests that run random sequences of actions on a member.

At most one membership period is open at a time, and no period ends twice.
"""

from collections import Counter
from collections.abc import Callable
from copy import deepcopy
from datetime import timedelta
from itertools import count, pairwise

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule

from services.membership.endings.domain.confirming import reverse
from services.membership.endings.domain.entering import RegisteredAct, dissolve, merge, retract
from services.membership.members.domain.allowed_actions import may_act
from services.membership.register.domain.facts import Fact, PeriodEnded, PeriodOpened
from services.membership.register.domain.mandate import MandateKind
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import (
    AccessionBasis,
    AnnulmentOutcome,
    CancellationAnnulment,
    Ending,
    EndingOutcome,
    EndingReversal,
    RegisterMoment,
)
from shared.kernel.actor import Scope, Subject
from shared.kernel.errors import Refusal
from tests.unit.membership.examples import (
    AT_ONCE,
    CHAIR,
    DEPUTY,
    HOUR,
    IDENTIFIER,
    NOW,
    STRANGER,
    another_member,
    cancellation,
    entrusting,
    moment,
)

CASES = st.sampled_from([f"cas_{number}" for number in range(4)])
PEOPLE = st.sampled_from([CHAIR, DEPUTY, STRANGER])


class MemberLife(RuleBasedStateMachine):
    """Calls the methods of a member in any order while time moves forward."""

    def __init__(self) -> None:
        super().__init__()
        self.unit = Member("mem_1", IDENTIFIER)
        self.successor = another_member()
        self.now = NOW
        self.numbers = count()
        self.opened: Counter[str] = Counter()
        self.ended: Counter[str] = Counter()

    def new_id(self, prefix: str) -> str:
        """Return a new unique id."""
        return f"{prefix}_{next(self.numbers)}"

    @property
    def at(self) -> RegisterMoment:
        """The simulated time and the next register version."""
        return moment(self.now, 1 + self.opened.total() + self.ended.total())

    def attempt(self, action: Callable[[], tuple[Fact, ...]]) -> None:
        """Run an action and count the periods that it opens and ends.

        A rejected action must leave the member unchanged.
        """
        before = deepcopy(self.unit)
        try:
            facts = action()
        except Refusal:
            assert self.unit == before
            return
        self.opened.update(fact.period_id for fact in facts if isinstance(fact, PeriodOpened))
        self.ended.update(fact.period_id for fact in facts if isinstance(fact, PeriodEnded))

    @rule(hours=st.integers(1, 48))
    def time_passes(self, hours: int) -> None:
        self.now += hours * HOUR

    @rule()
    def apply_due_endings(self) -> None:
        self.attempt(lambda: self.unit.apply_due(self.at))
        assert self.unit.due_at is None or self.unit.due_at > self.now

    @rule(days_ago=st.none() | st.integers(-1, 3))
    def accede(self, days_ago: int | None) -> None:
        day = None if days_ago is None else self.at.today - timedelta(days=days_ago)
        basis = AccessionBasis.APPLICATION
        self.attempt(lambda: self.unit.accede(self.new_id("per"), basis, self.at, from_day=day))

    @rule(days=st.none() | st.integers(-1, 3))
    def withdraw(self, days: int | None) -> None:
        day = None if days is None else self.at.today + timedelta(days=days)
        self.attempt(
            lambda: self.unit.announce_withdrawal(self.new_id("end"), day, AT_ONCE, self.at)
        )

    @rule(days=st.none() | st.integers(-1, 3))
    def merge_into_another(self, days: int | None) -> None:
        self.attempt(
            lambda: merge(
                self.unit,
                self.successor,
                self.new_id("end"),
                self.registered_act(days),
                [],
                self.at,
            )
        )

    @rule(days=st.none() | st.integers(-1, 3), days_ago=st.none() | st.integers(-2, 9))
    def dissolve(self, days: int | None, days_ago: int | None) -> None:
        dissolved_on = None if days_ago is None else self.at.today - timedelta(days=days_ago)
        self.attempt(
            lambda: dissolve(
                self.unit, self.new_id("end"), self.registered_act(days), dissolved_on, [], self.at
            )
        )

    def registered_act(self, days: int | None) -> RegisteredAct:
        """Return the official record of a merger or dissolution that takes effect in ``days`` days."""
        day = None if days is None else self.at.today + timedelta(days=days)
        return RegisteredAct("2026-118", day)

    @rule()
    def lapse_pending_merger(self) -> None:
        self.attempt(lambda: self.unit.let_merger_lapse(self.successor.id, self.now))
        assert self.unit.pending_endings(Ending.MERGED) == []

    @rule(kind=st.sampled_from([Ending.WITHDRAWN, Ending.MERGED, Ending.DISSOLVED]))
    def retract_an_ending(self, kind: Ending) -> None:
        if self.unit.periods:
            self.attempt(lambda: retract(self.unit, kind, self.at, by_registrar=False))

    @rule(data=st.data())
    def reverse_an_ending(self, data: st.DataObject) -> None:
        known = [period.ended.id for period in self.unit.periods if period.ended]
        if known:
            id, why = data.draw(st.sampled_from(known)), EndingReversal("2026-119", STRANGER)
            self.attempt(lambda: reverse(self.unit, id, why, self.at, has_four_eyes=False))

    @rule(case_id=CASES, hours=st.integers(-12, 72))
    def cancel(self, case_id: str, hours: int) -> None:
        decided = cancellation(case_id, self.now + hours * HOUR)
        self.attempt(lambda: self.unit.decide_cancellation(self.new_id("end"), decided, self.at))

    @rule(case_id=CASES, outcome=st.sampled_from(AnnulmentOutcome), days_ago=st.integers(-1, 3))
    def annul_a_cancellation(self, case_id: str, outcome: AnnulmentOutcome, days_ago: int) -> None:
        annulment = CancellationAnnulment(
            case_id, outcome, self.at.today - timedelta(days=days_ago)
        )
        self.attempt(lambda: self.unit.annul_cancellation(annulment, self.new_id("per"), self.at))

    @rule(
        subject=PEOPLE,
        kind=st.sampled_from(MandateKind),
        scope=st.sampled_from([Scope.ALL, Scope.CIRCULARS]),
        begins=st.integers(-12, 48),
        lasts=st.none() | st.integers(1, 48),
    )
    def appoint(
        self, subject: Subject, kind: MandateKind, scope: Scope, begins: int, lasts: int | None
    ) -> None:
        valid_from = self.now + begins * HOUR
        valid_until = None if lasts is None else valid_from + lasts * HOUR
        appointment = entrusting(
            subject, scope, kind=kind, valid_from=valid_from, valid_until=valid_until
        )
        self.attempt(lambda: self.unit.appoint(self.new_id("rep"), appointment, self.now))

    @rule(data=st.data())
    def remove_a_representative(self, data: st.DataObject) -> None:
        known = [mandate.id for mandate in self.unit.mandates]
        mandate_id = data.draw(st.sampled_from([*known, "rep_unknown"]))
        self.attempt(lambda: self.unit.remove(mandate_id, self.now))

    @invariant()
    def at_most_one_period_runs_and_none_overlap(self) -> None:
        assert all(period.ended for period in self.unit.periods[:-1])
        for earlier, later in pairwise(self.unit.periods):
            assert earlier.ended is not None
            assert later.opened_at >= earlier.ended.effective_at >= earlier.opened_at

    @invariant()
    def reversals_never_bypass_a_cancellation(self) -> None:
        settled = self.unit.settled
        moot = (s for s in settled if s.outcome is EndingOutcome.MOOT and s.ending.case_id)
        spared_at = [s.settled_at for s in moot if s.ended_by is not Ending.CANCELLED]
        for undone in (s for s in settled if s.outcome is EndingOutcome.ANNULLED):
            if undone.ending.case_id is None:
                assert not any(
                    undone.ending.effective_at <= at < undone.settled_at for at in spared_at
                )
            else:
                assert undone.ending.reversal is None

    @invariant()
    def no_period_ends_twice(self) -> None:
        for period in self.unit.periods:
            assert self.opened[period.id] - self.ended[period.id] == (period.ended is None)

    @invariant()
    def only_a_running_period_has_pending_endings(self) -> None:
        assert self.unit.is_member or not self.unit.pending
        for kind in (Ending.WITHDRAWN, Ending.MERGED, Ending.DISSOLVED):
            assert len(self.unit.pending_endings(kind)) <= 1

    @invariant()
    def only_mergers_have_a_successor_and_only_dissolutions_a_dissolution_date(self) -> None:
        endings = [
            *(period.ended for period in self.unit.periods if period.ended),
            *self.unit.pending,
            *(fact.ending for fact in self.unit.settled),
        ]
        for ending in endings:
            merged = ending.kind is Ending.MERGED
            assert ending.successor_id == (self.successor.id if merged else None)
            assert (ending.dissolved_on is not None) == (ending.kind is Ending.DISSOLVED)

    @invariant()
    def every_ending_is_recorded_once(self) -> None:
        ending_ids = [
            *(period.ended.id for period in self.unit.periods if period.ended),
            *(ending.id for ending in self.unit.pending),
            *(fact.ending.id for fact in self.unit.settled),
        ]
        assert len(ending_ids) == len(set(ending_ids))

    @invariant()
    def one_legal_representative_and_one_mandate_per_subject(self) -> None:
        for instant in (self.now + hours * HOUR for hours in (0, 1, 6, 24, 72)):
            valid = self.unit.mandates_at(instant)
            assert len({mandate.subject for mandate in valid}) == len(valid)
            legal = [m for m in valid if m.kind is MandateKind.LEGAL_REPRESENTATIVE]
            assert len(legal) <= 1

    @invariant()
    def a_unit_that_is_not_a_member_has_no_representatives(self) -> None:
        if self.unit.period_at(self.now) is None:
            for subject in (CHAIR, DEPUTY, STRANGER):
                assert not may_act(self.unit, subject, Scope.CIRCULARS, self.now)


TestMemberLife = MemberLife.TestCase
TestMemberLife.settings = settings(max_examples=30, stateful_step_count=40)

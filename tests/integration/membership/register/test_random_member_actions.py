"""Stateful property test: the register stays consistent under random actions on three units, however late timers
run.
"""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from datetime import timedelta
from typing import Any, ClassVar

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)
from sqlalchemy import text

from services.membership.applications.usecases import applications
from services.membership.endings import usecases as endings
from services.membership.endings.domain.entering import RegisteredAct
from services.membership.mandates.usecases import representatives
from services.membership.members import usecases as members
from services.membership.register import usecases as register
from services.membership.register.domain.mandate import Appointment, MandateKind
from services.membership.register.domain.particulars import Particulars
from services.membership.register.domain.period import (
    AnnulmentOutcome,
    Cancellation,
    CancellationAnnulment,
    Ending,
    EndingReversal,
)
from services.membership.register.store.members import get_member
from services.membership.service import membership
from shared.contracts.base import Envelope, RegisterChange
from shared.contracts.membership import MemberAcceded, MemberEnded, RegisterDigested
from shared.db.database import Database
from shared.db.migration_runner import upgrade
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Scope, Subject
from shared.kernel.chain import EMPTY_HEAD
from shared.kernel.errors import Refusal
from shared.kernel.ids import new_id
from shared.kernel.versions import ANY_VERSION
from shared.stores.roster.changes import ROSTER_EVENTS, apply_register_changes
from shared.stores.roster.check import check_roster
from shared.stores.roster.roster import members_at, watermark
from shared.stores.rulebook.rulebooks import save_rulebook_copy
from tests.support.membership.office import Unit, particulars_of
from tests.support.membership.rulebooks import single_registrar_rulebook
from tests.support.postgres import ZONE, TestPostgres
from tests.support.suite import ISSUER

pytestmark = pytest.mark.slow


UNITS = [Unit(number, f"示例{number}号公司") for number in (1, 2, 3)]
REGISTRAR = Actor(Subject(ISSUER, "registrar"), frozenset({Role.REGISTRAR}))
AGENT = Actor(Subject(ISSUER, "agent"))
CHANGES = {event.type: event for event in ROSTER_EVENTS}

units = st.sampled_from(UNITS)
days = st.none() | st.just(0) | st.integers(1, 40)
spans = st.sampled_from([timedelta(minutes=1), timedelta(hours=13), timedelta(days=20)])


class Membership(RuleBasedStateMachine):
    """State machine of three units, their representatives, a case officer and the clock.

    An action may be rejected with a business error. Any other exception fails the test.
    """

    postgres: ClassVar[TestPostgres]

    def __init__(self) -> None:
        super().__init__()
        self.runner = asyncio.Runner()
        self.database = Database(self.postgres.clone("membership", _migrate), zone=ZONE)
        self.member_ids: dict[str, str] = {}
        self.application_ids: dict[str, str] = {}
        self.cases: list[tuple[str, str]] = []
        self.mandates: list[tuple[str, str]] = []
        self.events: list[Envelope] = []
        self.changes: list[RegisterChange] = []
        self.counted: Counter[str] = Counter()
        self.running: dict[str, str] = {}
        self.head = EMPTY_HEAD

    def run[T](self, act: Coroutine[Any, Any, T]) -> T:
        return self.runner.run(act)

    async def attempt[T](self, act: Callable[[Transaction], Awaitable[T]]) -> T | None:
        """Run ``act`` in a transaction. If it is rejected with a business error, roll back and return None."""
        try:
            async with self.database.begin() as tx:
                return await act(tx)
        except Refusal:
            return None

    @initialize()
    def all_units_are_members(self) -> None:
        """Make all units members, under a rulebook that lets a single registrar readmit former members."""
        self.run(self.attempt(lambda tx: save_rulebook_copy(tx, single_registrar_rulebook(tx.now))))
        for unit in UNITS:
            self.becomes_a_member(unit)

    @rule(unit=units)
    def becomes_a_member(self, unit: Unit) -> None:
        self.applies(unit)
        self.is_approved(unit)
        self.signs(unit)

    @rule(unit=units)
    def applies(self, unit: Unit) -> None:
        application = self.run(
            self.attempt(
                lambda tx: applications.submit_application(
                    tx,
                    Subject(ISSUER, unit.liaison),
                    identifier=unit.identifier,
                    particulars=Particulars.checked(**particulars_of(unit)),
                    legal_representative_subject=Subject(ISSUER, unit.chair),
                    accepts_rules=True,
                    entrusted=[],
                    most=100,
                )
            )
        )
        if application is not None:
            self.application_ids[unit.identifier] = application.id

    def on_application(self, unit: Unit, act: Callable[..., Awaitable[Any]], actor: Actor) -> Any:
        if (application_id := self.application_ids.get(unit.identifier)) is None:
            return None
        return self.run(self.attempt(lambda tx: act(tx, application_id, actor, ANY_VERSION)))

    def is_approved(self, unit: Unit) -> None:
        self.on_application(unit, applications.approve_application, REGISTRAR)

    @rule(unit=units)
    def retracts_its_application(self, unit: Unit) -> None:
        liaison = Actor(Subject(ISSUER, unit.liaison))
        self.on_application(unit, applications.retract_application, liaison)

    def signs(self, unit: Unit) -> None:
        chair = Actor(Subject(ISSUER, unit.chair))
        signed = self.on_application(unit, applications.sign_instrument, chair)
        if signed is not None:
            self.member_ids[unit.identifier] = signed.member_id

    def on_member[T](self, unit: Unit, act: Callable[[Transaction, str], Awaitable[T]]) -> T | None:
        if (member_id := self.member_ids.get(unit.identifier)) is None:
            return None
        return self.run(self.attempt(lambda tx: act(tx, member_id)))

    @rule(unit=units, day=days)
    def withdraws(self, unit: Unit, day: int | None) -> None:
        self.on_member(unit, lambda tx, of: endings.withdraw(tx, of, day_in(tx, day), AGENT))

    @rule(unit=units)
    def takes_its_withdrawal_back(self, unit: Unit) -> None:
        self.retracts(unit, Ending.WITHDRAWN)

    @rule(unit=units)
    def has_its_ending_reversed(self, unit: Unit) -> None:
        self.on_member(unit, reverse_last_ending)

    @rule(unit=units, successor=units, day=days)
    def merges(self, unit: Unit, successor: Unit, day: int | None) -> None:
        if (into := self.member_ids.get(successor.identifier)) is not None:
            self.on_member(unit, lambda tx, of: merge(tx, of, into, day))

    @rule(pair=st.permutations(UNITS), day=st.integers(1, 40), leaves=days)
    def merges_while_its_successor_leaves(
        self, pair: list[Unit], day: int, leaves: int | None
    ) -> None:
        unit, into = (self.member_ids[unit.identifier] for unit in pair[:2])

        async def both() -> None:
            await asyncio.gather(
                self.attempt(lambda tx: merge(tx, unit, into, day)),
                self.attempt(lambda tx: endings.withdraw(tx, into, day_in(tx, leaves), AGENT)),
            )

        self.run(both())

    @rule(unit=units, day=days)
    def is_dissolved(self, unit: Unit, day: int | None) -> None:
        self.on_member(
            unit,
            lambda tx, of: endings.dissolve_member(
                tx, of, RegisteredAct("2026-118", day_in(tx, day)), None, ANY_VERSION
            ),
        )

    @rule(unit=units, kind=st.sampled_from([Ending.MERGED, Ending.DISSOLVED]))
    def is_not_merged_or_dissolved_after_all(self, unit: Unit, kind: Ending) -> None:
        self.retracts(unit, kind)

    def retracts(self, unit: Unit, kind: Ending) -> None:
        self.on_member(unit, lambda tx, of: endings.retract_ending(tx, of, kind, AGENT))

    @rule(unit=units, day=days)
    def is_cancelled(self, unit: Unit, day: int | None) -> None:
        case_id = new_id("cas")
        self.cases.append((unit.identifier, case_id))
        self.on_member(unit, lambda tx, of: cancel(tx, of, case_id, day))

    @precondition(lambda self: self.cases)
    @rule(data=st.data())
    def has_its_cancellation_repeated(self, data: st.DataObject) -> None:
        identifier, case_id = data.draw(st.sampled_from(self.cases))
        unit = next(unit for unit in UNITS if unit.identifier == identifier)
        self.on_member(unit, lambda tx, of: cancel(tx, of, case_id, None))

    @precondition(lambda self: self.cases)
    @rule(data=st.data(), outcome=st.sampled_from(AnnulmentOutcome), back=st.integers(0, 3))
    def has_its_cancellation_annulled(
        self, data: st.DataObject, outcome: AnnulmentOutcome, back: int
    ) -> None:
        identifier, case_id = data.draw(st.sampled_from(self.cases))
        unit = next(unit for unit in UNITS if unit.identifier == identifier)
        self.on_member(
            unit,
            lambda tx, of: endings.annul_cancellation(
                tx, of, CancellationAnnulment(case_id, outcome, tx.today - timedelta(days=back))
            ),
        )

    @rule(unit=units, day=days)
    def withdraws_while_it_is_cancelled(self, unit: Unit, day: int | None) -> None:
        if (member_id := self.member_ids.get(unit.identifier)) is None:
            return
        case_id = new_id("cas")
        self.cases.append((unit.identifier, case_id))

        async def both() -> None:
            await asyncio.gather(
                self.attempt(lambda tx: endings.withdraw(tx, member_id, day_in(tx, day), AGENT)),
                self.attempt(lambda tx: cancel(tx, member_id, case_id, day)),
            )

        self.run(both())

    @rule(unit=units, day=days, number=st.integers(1, 9))
    def changes_its_name(self, unit: Unit, day: int | None, number: int) -> None:
        name = {"legal_name_zh": f"{unit.name}（{number}）"}
        change = members.change_particulars
        self.on_member(unit, lambda w, of: change(w, of, day_in(w, day), name, AGENT, ANY_VERSION))

    @rule(unit=units, kind=st.sampled_from(MandateKind), person=st.integers(1, 3))
    def appoints(self, unit: Unit, kind: MandateKind, person: int) -> None:
        scopes = {MandateKind.MACHINE: Scope.CIRCULARS, MandateKind.ENTRUSTED: Scope.VOTE}
        subject = Subject(ISSUER, f"deputy {person}")
        held = frozenset({scopes.get(kind, Scope.ALL)})
        given = self.on_member(
            unit,
            lambda tx, of: representatives.appoint_representative(
                tx,
                of,
                Actor(Subject(ISSUER, unit.chair)),
                Appointment(kind, subject, "李敏", held, tx.now),
                ANY_VERSION,
            ),
        )
        if given is not None:
            self.mandates.append((unit.identifier, given[1].id))

    @precondition(lambda self: self.mandates)
    @rule(data=st.data())
    def removes(self, data: st.DataObject) -> None:
        identifier, mandate_id = data.draw(st.sampled_from(self.mandates))
        unit = next(unit for unit in UNITS if unit.identifier == identifier)
        self.on_member(
            unit,
            lambda tx, of: representatives.remove_representative(
                tx, of, Actor(Subject(ISSUER, unit.chair)), mandate_id, ANY_VERSION
            ),
        )

    @rule(span=spans)
    def time_passes(self, span: timedelta) -> None:
        self.run(self.sql("UPDATE test_clock SET advance = advance + :span", span=span))

    @rule()
    def the_timer_runs(self) -> None:
        self.run(self.attempt(register.apply_due_endings))
        self.run(self.attempt(members.apply_pending_particulars))

    async def sql(self, statement: str, **values: Any) -> Sequence[Any]:
        async with self.database.begin() as tx:
            return await tx.rows(text(statement), **values)

    @invariant()
    def members_and_approved_units_have_no_other_application(self) -> None:
        settled = "SELECT identifier FROM members JOIN periods ON members.id = member_id WHERE ending_id IS NULL"
        approved = "SELECT identifier FROM applications WHERE status = 'approved'"
        live = "SELECT count(*) FROM applications WHERE status IN ('submitted', 'returned', 'approved')"
        assert self.run(self.sql(f"{live} AND identifier IN ({settled})")) == [(0,)]
        assert self.run(self.sql(f"{approved} GROUP BY identifier HAVING count(*) > 1")) == []

    @invariant()
    def register_versions_have_no_gap_and_an_unbroken_chain(self) -> None:
        newest = self.run(
            self.sql(
                "SELECT body FROM outgoing_events ORDER BY position OFFSET :known",
                known=len(self.events),
            )
        )
        for (body,) in newest:
            event = Envelope.model_validate_json(body)
            self.events.append(event)
            self.counted[event.partitionkey] += 1
            assert int(event.sequence) == self.counted[event.partitionkey]
            if event.type in CHANGES:
                self.check_change(CHANGES[event.type].model_validate(event.data))
        stored = self.run(self.sql("SELECT version, head FROM register_head"))
        assert [tuple(row) for row in stored] == [(len(self.changes), self.head)]

    def check_change(self, change: RegisterChange) -> None:
        """Check the version and the head of the next register change, and that it fits the current members."""
        self.head = change.head_after(self.head)
        self.changes.append(change)
        assert (change.register_version, change.register_head) == (len(self.changes), self.head)
        if isinstance(change, MemberAcceded):
            assert change.period_id not in self.running
            self.running[change.period_id] = change.member_id
        elif isinstance(change, MemberEnded):
            assert self.running.pop(change.period_id) == change.member_id
            assert (change.ending.value == "merged") == (change.successor_member_id is not None)
            if change.successor_member_id is not None:
                assert change.successor_member_id in self.running.values()

    @invariant()
    def pending_mergers_have_a_member_as_successor(self) -> None:
        pending = self.run(
            self.sql(
                "SELECT successor_id FROM endings WHERE kind = 'merged' AND outcome IS NULL"
                " AND NOT EXISTS (SELECT FROM periods WHERE ending_id = endings.id)"
            )
        )
        assert {successor for (successor,) in pending} <= set(self.running.values())

    @invariant()
    def published_events_match_the_open_periods(self) -> None:
        self.register_versions_have_no_gap_and_an_unbroken_chain()  # reads the new events
        stored = self.run(self.sql("SELECT id, member_id FROM periods WHERE ending_id IS NULL"))
        assert dict(map(tuple, stored)) == self.running
        assert len(set(self.running.values())) == len(self.running)

    def teardown(self) -> None:
        """Check that a roster built from all events, in reverse order, has the same members and passes the daily
        check.
        """
        self.the_timer_runs()
        self.register_versions_have_no_gap_and_an_unbroken_chain()  # reads the new events
        listener = Database(self.postgres.new_database(), zone=ZONE)
        self.run(self.check_roster_of(listener))
        self.run(listener.close())
        self.run(self.database.close())
        self.runner.close()

    async def check_roster_of(self, listener: Database) -> None:
        async with listener.begin() as tx:
            await apply_register_changes(tx, self.changes[::-1])
            assert (await watermark(tx)).version == len(self.changes)
            roster_ids = {row.member_id for row in await tx.rows(members_at(len(self.changes)))}
        assert roster_ids == set(self.running.values())
        assert await self.attempt(register.publish_digest) == 1
        (body,) = (await self.sql("SELECT body FROM outgoing_events ORDER BY position DESC"))[0]
        digest = RegisterDigested.model_validate(Envelope.model_validate_json(body).data)
        async with listener.begin() as tx:
            await check_roster(tx, digest)
            assert (await watermark(tx)).head == self.head


def _migrate(url: str) -> None:
    upgrade(url, membership().migrations)


def test_register_stays_consistent_under_random_actions(postgres: TestPostgres) -> None:
    server = postgres

    class OnThisServer(Membership):
        postgres = server

    run_state_machine_as_test(
        OnThisServer,
        settings=settings(max_examples=4, stateful_step_count=40),
    )


DECIDERS = frozenset({Subject(ISSUER, "decider")})


def day_in(tx: Transaction, day: int | None) -> Any:
    return None if day is None else tx.today + timedelta(days=day)


async def merge(tx: Transaction, member_id: str, into: str, day: int | None) -> None:
    act = RegisteredAct("2026-118", day_in(tx, day))
    await endings.merge_members(tx, member_id, into, act, ANY_VERSION)


async def cancel(tx: Transaction, member_id: str, case_id: str, day: int | None) -> None:
    effective_at = tx.now + timedelta(days=day or 0)
    decision = Cancellation(
        case_id, "cas_019f7d4067067b92b0c97126850cca89/12", effective_at, DECIDERS
    )
    await endings.cancel_membership(tx, member_id, decision)


async def reverse_last_ending(tx: Transaction, member_id: str) -> None:
    if ended := (await get_member(tx, member_id)).periods[-1].ended:
        await endings.reverse_ending(
            tx, ended.id, EndingReversal("2026-119", Subject(ISSUER, "first"))
        )
        if not (await get_member(tx, member_id)).is_member:  # otherwise one registrar was enough
            await endings.confirm_ending(tx, ended.id, Subject(ISSUER, "second"), None)

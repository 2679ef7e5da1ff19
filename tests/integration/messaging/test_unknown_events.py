"""An older release stores events of unknown types, so that a newer release can handle them."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from datetime import UTC, datetime

import pytest
from pydantic import SecretStr
from sqlalchemy import select, text

from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.contracts.amendments import RollRequested
from shared.contracts.base import Envelope, Event, RegisterChange, envelope
from shared.contracts.membership import BulletinPublished, MemberEndingNotified
from shared.db.database import Database
from shared.db.event_tables import incoming_events
from shared.db.retention import delete_old_rows
from shared.db.transaction import Transaction
from shared.kernel.ids import new_id
from shared.messaging.handler import EventDispatcher, EventHandler, EventHandlers, each
from shared.messaging.ingestor import MAX_IMMEDIATE_BATCH, Ingestor
from shared.messaging.memory import MemoryBus
from shared.messaging.unknown_events import UnknownEvents
from shared.service.background import ServicePart
from shared.stores.roster.changes import ROSTER_EVENTS, apply_register_changes
from shared.stores.roster.roster import watermark
from tests.support.eventually import eventually
from tests.support.membership.register import FakeRegister
from tests.support.messaging.events import a_numbered_event, an_event
from tests.support.postgres import TestPostgres
from tests.support.suite import SUITE, running

SOME_DAY = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)


class BulletinPraised(
    Event, type="membership.bulletin.praised.v1", aggregate="bulletin", about="bulletin_id"
):
    """Only a later release knows this event."""

    bulletin_id: str
    number: int


class MemberPraised(
    RegisterChange, type="membership.member.praised.v1", aggregate="member", about="member_id"
):
    """A change of the register that only a later release knows."""


class Release:
    """A simulated release of a service that records the events it handles."""

    def __init__(self, database: Database, *events: type[Event]) -> None:
        self.database = database
        self._use({event: [each(self._handle)] for event in events})

    def _use(self, handlers: EventHandlers) -> None:
        self.handler = EventDispatcher(self.database, handlers)
        self.ingestor = Ingestor(self.database, self.handler)
        self.kept = UnknownEvents(self.database, handlers)

    async def _handle(self, tx: Transaction, event: BulletinPublished | BulletinPraised) -> None:
        await tx.run(text("INSERT INTO effects VALUES (:n)"), n=getattr(event, "number", 0))

    async def receive(self, *events: Envelope, is_prompt: bool = True) -> None:
        bodies = [event.to_json() for event in events]
        await (self.ingestor.store_and_handle if is_prompt else self.ingestor.ingest)(bodies)
        await self.handle()

    async def handle(self) -> None:
        while await self.handler.handle_waiting():
            pass

    async def start(self) -> int:
        """Handle the events that older releases stored as unknown, and return their number."""
        count = await self.kept.requeue()
        await self.handle()
        return count

    async def effects(self) -> Sequence[int]:
        async with self.database.begin() as tx:
            rows = await tx.rows(text("SELECT number FROM effects ORDER BY n"))
            return [row.number for row in rows]


class RosterRelease(Release):
    """A simulated release that maintains a roster and handles the given register ``events``."""

    def __init__(self, database: Database, *events: type[RegisterChange]) -> None:
        super().__init__(database)
        self._use({event: [EventHandler(apply_register_changes, at_once=True)] for event in events})


@pytest.fixture
async def database(new_database: Callable[[], Awaitable[Database]]) -> Database:
    database = await new_database()
    async with database.begin() as tx:
        await tx.run(text("CREATE TABLE effects (number integer, n serial)"))
    return database


def make_envelope(event: Event, sequence: int = 1) -> Envelope:
    return envelope(event, id=new_id("evt"), sequence=sequence, time=SOME_DAY)


def known_and_unknown_events(aggregate: str) -> list[Envelope]:
    """Build events 1 to 4 of a bulletin. Only a newer release knows the type of events 2 and 4."""
    return [
        make_envelope(a_numbered_event(aggregate, 1), 1),
        make_envelope(BulletinPraised(bulletin_id=aggregate, number=2), 2),
        make_envelope(a_numbered_event(aggregate, 3), 3),
        make_envelope(BulletinPraised(bulletin_id=aggregate, number=4), 4),
    ]


async def statuses(database: Database) -> set[str]:
    async with database.begin() as tx:
        return {row.status for row in await tx.rows(select(incoming_events))}


@pytest.mark.parametrize("is_prompt", [True, False])
async def test_unknown_events_block_nothing_and_are_handled_after_an_upgrade(
    database: Database, *, is_prompt: bool
) -> None:
    earlier = Release(database, BulletinPublished)
    await earlier.receive(*known_and_unknown_events(new_id("bul")), is_prompt=is_prompt)
    assert await earlier.effects() == [1, 3]
    assert await statuses(database) == {"done"}  # nothing is stuck
    assert await earlier.start() == 0
    later = Release(database, BulletinPublished, BulletinPraised)
    assert await later.start() == 2
    assert await later.effects() == [1, 3, 2, 4]
    assert await later.start() == 0


async def test_processes_that_start_together_handle_a_stored_unknown_event_once(
    database: Database,
) -> None:
    events = [
        event
        for _ in range(MAX_IMMEDIATE_BATCH)
        for event in known_and_unknown_events(new_id("bul"))
    ]
    await Release(database, BulletinPublished).receive(*events)
    later = [Release(database, BulletinPublished, BulletinPraised) for _ in range(3)]
    counts = await asyncio.gather(*(release.start() for release in later))
    assert sum(counts) == 2 * MAX_IMMEDIATE_BATCH
    await later[0].handle()
    assert sorted(await later[0].effects()) == sorted([1, 2, 3, 4] * MAX_IMMEDIATE_BATCH)


async def test_requeued_unknown_event_is_not_lost_if_an_older_process_takes_it(
    database: Database,
) -> None:
    """During an upgrade, both releases handle events."""
    earlier = Release(database, BulletinPublished)
    await earlier.receive(*known_and_unknown_events(new_id("bul")))
    later = Release(database, BulletinPublished, BulletinPraised)
    await later.kept.requeue()
    await earlier.handle()
    assert await later.effects() == [1, 3]
    assert await later.start() == 2
    assert await later.effects() == [1, 3, 2, 4]


async def test_new_event_waits_for_a_requeued_unknown_event_of_its_aggregate(
    database: Database,
) -> None:
    aggregate = new_id("bul")
    *before, last = known_and_unknown_events(aggregate)
    await Release(database, BulletinPublished).receive(*before)
    later = Release(database, BulletinPublished, BulletinPraised)
    await later.kept.requeue()
    await later.receive(last)
    assert await later.effects() == [1, 3, 2, 4]


async def test_events_that_only_a_newer_release_subscribes_to_are_stored_for_it(
    database: Database,
) -> None:
    """The older release knows the event type, but receives it only because the newer release bound the queue to it."""
    await Release(database, BulletinPublished).receive(make_envelope(an_event()))
    assert await Release(database, BulletinPublished, RollRequested).start() == 1


def an_ending_notice(unit: str) -> MemberEndingNotified:
    return MemberEndingNotified(
        member_id=unit,
        ending_id=new_id("end"),
        stage="entered",
        ending="merged",
        effective_on=SOME_DAY.date(),
        legal_name_zh="甲公司",
        legal_name_en="A Ltd.",
        evidence="公告",
        reasons=None,
        recipients=[],
        register_version=1,
    )


async def test_deliberately_ignored_events_are_not_handled_after_an_upgrade(
    database: Database,
) -> None:
    """A release ignores an event deliberately if it knows the type, but handles only other types of that aggregate.

    A handler that a newer release adds starts with the next event, not with a year's backlog.
    """
    register = FakeRegister(SOME_DAY)
    ignored = an_ending_notice(register.accede())
    earlier = RosterRelease(database, *ROSTER_EVENTS)
    await earlier.receive(*register.to_envelopes(register.changes), make_envelope(ignored, 2))

    requeued = await Release(database, *ROSTER_EVENTS, MemberEndingNotified).start()

    assert requeued == 0


async def test_roster_resumes_once_a_release_knows_all_change_types(
    database: Database,
) -> None:
    register = FakeRegister(SOME_DAY)
    unit = register.accede()
    register._record(MemberPraised, unit)
    register.accede()
    earlier = RosterRelease(database, *ROSTER_EVENTS)
    await earlier.receive(*register.to_envelopes(register.changes))
    async with database.begin() as tx:
        assert (await watermark(tx)).version == 1
    await RosterRelease(database, *ROSTER_EVENTS, MemberPraised).start()
    async with database.begin() as tx:
        assert (await watermark(tx)).version == 3


async def test_unknown_events_have_the_same_retention_period_as_other_events(
    database: Database,
) -> None:
    await Release(database, BulletinPublished).receive(*known_and_unknown_events(new_id("bul")))
    for days, left in ((399, 4), (2, 0)):
        async with database.begin() as tx:
            aged = f"UPDATE incoming_events SET handled_at = handled_at - interval '{days} days'"
            await tx.run(text(aged))
            await delete_old_rows(tx)
            assert len(await tx.rows(select(incoming_events))) == left


async def test_events_that_only_a_later_release_knows_are_published(
    postgres: TestPostgres, database: Database
) -> None:
    """Such events can be in the outbox after a rollback to the older release, and must not block other events."""
    bus, listener = MemoryBus(), Release(database, BulletinPublished, BulletinPraised)
    listening = asyncio.create_task(
        bus.consume("listener", ["membership.bulletin.#"], listener.ingestor)
    )
    url = SecretStr(await asyncio.to_thread(postgres.new_database))
    earlier = replace(membership(MembershipSettings(database_url=url), SUITE), timers=(), gauges={})
    async with running(earlier, bus, parts=[ServicePart.RELAY]) as app:
        async with app.database.begin() as tx:
            await tx.publish(
                BulletinPraised(bulletin_id=new_id("bul"), number=2),
                a_numbered_event(new_id("bul"), 1),
            )

        async def have_arrived() -> bool:
            await listener.handle()
            return sorted(await listener.effects()) == [1, 2]

        await eventually(have_arrived)
    listening.cancel()

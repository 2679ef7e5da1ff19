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
from shared.db.roster import watermark
from shared.db.roster_changes import ROSTER_EVENTS, enter_changes
from shared.db.transaction import Transaction
from shared.kernel.ids import new_id
from shared.messaging.handler import EventDispatcher, EventHandler, EventHandlers, each
from shared.messaging.ingestor import PROMPT, Ingestor
from shared.messaging.memory import MemoryBus
from shared.messaging.unknown_events import FIRST_TYPES, UnknownEvents
from shared.service import Part
from tests.support.events import a_numbered_event, an_event
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.register import MadeUpRegister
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
        count = await self.kept.take_up()
        await self.handle()
        return count

    async def effects(self) -> Sequence[int]:
        async with self.database.begin() as tx:
            rows = await tx.rows(text("SELECT number FROM effects ORDER BY n"))
            return [row.number for row in rows]


class Rostering(Release):
    """A simulated release that maintains a roster and handles the given register ``events``."""

    def __init__(self, database: Database, *events: type[RegisterChange]) -> None:
        super().__init__(database)
        self._use({event: [EventHandler(enter_changes, at_once=True)] for event in events})


@pytest.fixture
async def database(new_database: Callable[[], Awaitable[Database]]) -> Database:
    database = await new_database()
    async with database.begin() as tx:
        await tx.run(text("CREATE TABLE effects (number integer, n serial)"))
    return database


def announced(event: Event, sequence: int = 1) -> Envelope:
    return envelope(event, id=new_id("evt"), sequence=sequence, time=SOME_DAY)


def of_two_releases(aggregate: str) -> list[Envelope]:
    """Build events 1 to 4 of a bulletin. Only a newer release knows the type of events 2 and 4."""
    return [
        announced(a_numbered_event(aggregate, 1), 1),
        announced(BulletinPraised(bulletin_id=aggregate, number=2), 2),
        announced(a_numbered_event(aggregate, 3), 3),
        announced(BulletinPraised(bulletin_id=aggregate, number=4), 4),
    ]


async def statuses(database: Database) -> set[str]:
    async with database.begin() as tx:
        return {row.status for row in await tx.rows(select(incoming_events))}


@pytest.mark.parametrize("is_prompt", [True, False])
async def test_unknown_events_hold_nothing_up_and_have_their_effect_later(
    database: Database, *, is_prompt: bool
) -> None:
    earlier = Release(database, BulletinPublished)
    await earlier.receive(*of_two_releases(new_id("bul")), is_prompt=is_prompt)
    assert await earlier.effects() == [1, 3]
    assert await statuses(database) == {"done"}  # nothing is stuck
    assert await earlier.start() == 0
    later = Release(database, BulletinPublished, BulletinPraised)
    assert await later.start() == 2
    assert await later.effects() == [1, 3, 2, 4]
    assert await later.start() == 0


async def test_processes_that_start_together_handle_a_kept_event_once(database: Database) -> None:
    events = [event for _ in range(PROMPT) for event in of_two_releases(new_id("bul"))]
    await Release(database, BulletinPublished).receive(*events)
    later = [Release(database, BulletinPublished, BulletinPraised) for _ in range(3)]
    counts = await asyncio.gather(*(release.start() for release in later))
    assert sum(counts) == 2 * PROMPT
    await later[0].handle()
    assert sorted(await later[0].effects()) == sorted([1, 2, 3, 4] * PROMPT)


async def test_a_process_of_the_earlier_release_can_settle_a_kept_event_again(
    database: Database,
) -> None:
    """During an upgrade, both releases handle events."""
    earlier = Release(database, BulletinPublished)
    await earlier.receive(*of_two_releases(new_id("bul")))
    later = Release(database, BulletinPublished, BulletinPraised)
    await later.kept.take_up()
    await earlier.handle()
    assert await later.effects() == [1, 3]
    assert await later.start() == 2
    assert await later.effects() == [1, 3, 2, 4]


async def test_a_later_event_waits_for_a_kept_one_of_its_aggregate(database: Database) -> None:
    aggregate = new_id("bul")
    *before, last = of_two_releases(aggregate)
    await Release(database, BulletinPublished).receive(*before)
    later = Release(database, BulletinPublished, BulletinPraised)
    await later.kept.take_up()
    await later.receive(last)
    assert await later.effects() == [1, 3, 2, 4]


async def test_events_that_only_a_later_release_asked_for_are_kept(database: Database) -> None:
    """The older release knows the event type, but receives it only because the newer release bound the queue to it."""
    await Release(database, BulletinPublished).receive(announced(an_event()))
    assert await Release(database, BulletinPublished, RollRequested).start() == 1


async def test_events_that_a_release_ignores_are_not_kept(database: Database) -> None:
    """If a newer release adds a notification for such events, it starts with the next event, not with a year's
    backlog.
    """
    register = MadeUpRegister(SOME_DAY)
    unit = register.accede()
    ignored = MemberEndingNotified(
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
    earlier = Rostering(database, *ROSTER_EVENTS)
    await earlier.receive(*register.announced(register.changes), announced(ignored, 2))
    assert await Release(database, *ROSTER_EVENTS, MemberEndingNotified).start() == 0


async def test_what_the_first_releases_settled_is_handled_again_if_it_can_be_new_to_them(
    database: Database,
) -> None:
    await Release(database, BulletinPublished).receive(*of_two_releases(new_id("bul")))
    async with database.begin() as tx:  # the first releases do not set this column
        await tx.run(text("UPDATE incoming_events SET is_understood = NULL"))
    later = Release(database, BulletinPublished, BulletinPraised)
    assert BulletinPublished.type in FIRST_TYPES
    assert await later.start() == 2
    assert await later.effects() == [1, 3, 2, 4]
    assert await later.start() == 0


async def test_the_roster_goes_on_when_a_release_knows_all_changes_again(
    database: Database,
) -> None:
    register = MadeUpRegister(SOME_DAY)
    unit = register.accede()
    register._enter(MemberPraised, unit)
    register.accede()
    earlier = Rostering(database, *ROSTER_EVENTS)
    await earlier.receive(*register.announced(register.changes))
    async with database.begin() as tx:
        assert (await watermark(tx)).version == 1
    await Rostering(database, *ROSTER_EVENTS, MemberPraised).start()
    async with database.begin() as tx:
        assert (await watermark(tx)).version == 3


async def test_a_kept_event_is_deleted_as_late_as_all_others(database: Database) -> None:
    await Release(database, BulletinPublished).receive(*of_two_releases(new_id("bul")))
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
    async with running(earlier, bus, parts=[Part.RELAY]) as app:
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

"""Handling incoming events, compared with a consumer that writes in batches."""

import asyncio
from collections.abc import Sequence
from datetime import UTC, datetime

import asyncpg

from shared.contracts.base import Envelope
from shared.db.database import Database
from shared.messaging.bus import BusMessage, PublishResult
from shared.messaging.handler import EventHandler, EventHandlers
from shared.messaging.rabbit import RabbitBus
from shared.stores.roster.changes import ROSTER_EVENTS, apply_register_changes
from shared.stores.roster.roster import members_at, watermark
from tests.bench.cpu import PER_CPU_SECOND, CpuTime
from tests.bench.goal import Count, Measured, Ratio, interleaved, size
from tests.bench.parts import LISTENER, consumer, in_background
from tests.bench.peers import consumer as peer_consumer
from tests.bench.peers.database import pool_with
from tests.bench.servers import Servers, open_database
from tests.support.membership.register import FakeRegister
from tests.support.postgres import raw_connection

EVENTS = size(6_000, 100)
CHANGES_OF_A_MEMBER = 2
PUBLISHED_AT_ONCE = 500
DUPLICATES = 10
"""Every tenth message is published twice."""
TIMEOUT_SECONDS = 60.0

ROSTER_HANDLERS: EventHandlers = {
    event: [EventHandler(apply_register_changes, at_once=True)] for event in ROSTER_EVENTS
}

Names = dict[str, tuple[str, str]]


async def measure(servers: Servers) -> Measured:
    """Events handled per CPU second. Checks afterwards that the duplicates had no effect."""
    bus = RabbitBus(servers.broker)
    counts: list[Count] = []

    def compare(whose: str, found: Names, workload: Workload) -> None:
        right = sum(found.get(member) == names for member, names in workload.names.items())
        counts.append(Count(f"{whose}: members as they should be", len(workload.names), right))
        counts.append(Count(f"{whose}: members", len(workload.names), len(found)))

    async def ours() -> float:
        workload = Workload(EVENTS)
        await servers.listening_queue(LISTENER)
        await workload.publish(bus)
        url = await servers.new_database()
        database = open_database(url)
        await _roster(database)  # opens a connection, as the peer's pool does

        async with raw_connection(url) as observer:
            with CpuTime(observer) as used:
                parts = consumer(database, bus, ROSTER_HANDLERS, lambda *_: None)
                async with in_background(*parts):
                    await _wait_for_version(observer, len(workload.sent))
        compare("roster", await _roster(database), workload)
        await database.close()
        return len(workload.sent) / used.seconds

    async def peer() -> float:
        workload = Workload(EVENTS)
        queue = await servers.listening_queue(LISTENER)
        copies = await workload.publish(bus)
        async with pool_with(await servers.new_database(), peer_consumer.TABLES) as pool:
            with CpuTime() as used:
                async with asyncio.timeout(TIMEOUT_SECONDS):
                    await peer_consumer.consume(servers.broker, queue, pool, copies)
            members = await pool.fetch("SELECT id, name_zh, name_en FROM members")
        compare("peer", {id: (zh, en) for id, zh, en in members}, workload)
        return len(workload.sent) / used.seconds

    our_figures, peers = await interleaved(ours, peer)
    await bus.close()
    ratio = Ratio(
        what="events handled",
        unit=PER_CPU_SECOND,
        ours=our_figures,
        peer="one statement for each batch",
        peers=peers,
        at_least=0.35,
    )
    return Measured([ratio], counts)


async def _wait_for_version(observer: asyncpg.Connection, version: int) -> None:
    async with asyncio.timeout(TIMEOUT_SECONDS):
        while await observer.fetchval("SELECT watermark FROM roster_state") != version:  # noqa: ASYNC110 - polls the database
            await asyncio.sleep(0.25)


class Workload:
    """Changes of the register, and the members' names that a consumer must have in the end."""

    def __init__(self, changes: int) -> None:
        register = FakeRegister(datetime(2026, 3, 10, 4, 0, tzinfo=UTC))
        members = [register.accede() for _ in range(changes // CHANGES_OF_A_MEMBER)]
        for member in members:
            register.change_particulars(member, name="改名")
        self.sent: Sequence[Envelope] = register.to_envelopes(register.changes)
        self.names: Names = {
            str(e.data["member_id"]): (e.data["legal_name_zh"], e.data["legal_name_en"])
            for e in self.sent
        }

    async def publish(self, bus: RabbitBus) -> int:
        """Publish the changes in order, every tenth of them twice. Return the number of messages published."""
        copies = 0
        for start in range(0, len(self.sent), PUBLISHED_AT_ONCE):
            batch = self.sent[start : start + PUBLISHED_AT_ONCE]
            for part in (batch, batch[::DUPLICATES]):
                outcomes = await bus.publish([BusMessage(e.id, e.type, e.to_json()) for e in part])
                assert set(outcomes) == {PublishResult.ACCEPTED}
                copies += len(part)
        return copies


async def _roster(database: Database) -> Names:
    async with database.begin() as tx:
        known = await watermark(tx)
        rows = await tx.rows(members_at(known.version))
        return {row.member_id: (row.legal_name_zh, row.legal_name_en) for row in rows}

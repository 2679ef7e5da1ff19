"""Reads the event tables and the rosters of all databases, and finds where they disagree."""

from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Iterable, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass

from deploy.consistency.comparison import (
    Difference,
    Inbox,
    Outbox,
    SentAggregate,
    SentEvent,
    compare,
)
from shared.db.database import Database
from shared.db.transaction import AnyRow, Reader
from shared.kernel.chain import EMPTY_HEAD
from shared.service.declaration import Service
from shared.stores.roster.changes import ROSTER_EVENTS

Databases = Mapping[str, Database]

REGISTER = "membership"
ROSTER_TYPES = [event.type for event in ROSTER_EVENTS]


@dataclass(frozen=True)
class Survey:
    """The differing aggregates, and the services whose roster holds changes that the register does not."""

    differences: list[Difference]
    wrong_rosters: list[str]

    def describe(self) -> list[str]:
        """Return a sentence for each kind of difference between two services."""
        counts = Counter[str]()
        for difference in self.differences:
            holds = f"{difference.consumer} holds events that {difference.publisher} no longer has"
            lacks = f"{difference.consumer} lacks events of {difference.publisher}"
            counts[holds] += len(difference.lost)
            counts[lacks] += len(difference.missing)
            counts[f"{lacks} that are too old to send again"] += len(difference.expired)

        return [
            *(f"{sentence} ({count})" for sentence, count in counts.items() if count),
            *(f"the roster of {name} differs from the register" for name in self.wrong_rosters),
        ]


def enabled(services: Iterable[Service]) -> list[Service]:
    return [service for service in services if service.name in service.suite.services]


@asynccontextmanager
async def open_databases(services: Sequence[Service]) -> AsyncIterator[Databases]:
    """Yield the services' databases by name. Their connections do not count as a running service."""
    async with AsyncExitStack() as stack:
        databases = {}
        for service in services:
            url = service.settings.database_url.get_secret_value()
            databases[service.name] = Database(url, zone=service.suite.organ_zone, pool_size=1)
            stack.push_async_callback(databases[service.name].close)
        yield databases


async def take_survey(databases: Databases) -> Survey:
    """Compare the events that each service received with those sent, and its copy of the register with the original.

    The services can keep running, because the consumers are read before the publishers.
    """
    inboxes = []
    rosters = {}
    for name, database in databases.items():
        async with _snapshot(database) as db:
            inboxes.append(await _read_inbox(db, name))
            if name != REGISTER and (state := await db.row("SELECT * FROM roster_state")):
                rosters[name] = state

    wrong_rosters = (
        await _wrong_rosters(databases[REGISTER], rosters) if REGISTER in databases else []
    )
    rebuilding = {
        name for name, state in rosters.items() if state.is_rebuilt and name not in wrong_rosters
    }

    differences = []
    for publisher, database in databases.items():
        async with _snapshot(database) as db:
            outbox = await _read_outbox(db)
        for inbox in inboxes:
            awaited_types = ROSTER_TYPES if inbox.consumer in rebuilding else []
            differences += compare(inbox, publisher, outbox, awaited_types)
    return Survey(differences, wrong_rosters)


@asynccontextmanager
async def _snapshot(database: Database) -> AsyncIterator[Reader]:
    async with database.begin_untimed() as tx:
        await tx.run("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY")
        yield tx


async def _read_inbox(db: Reader, consumer: str) -> Inbox:
    """Read each aggregate's last handled sequence number, and its received and missing events, at ``consumer``."""
    rows = await db.rows(
        "SELECT type, min(received_at) AS since FROM incoming_events GROUP BY type"
    )
    since_by_type = {row.type: row.since for row in rows}
    inbox = Inbox(consumer, min(since_by_type.values(), default=None), since_by_type=since_by_type)

    for source, aggregate_id, handled in await db.rows(
        "SELECT source, aggregate_id, handled FROM incoming_aggregates"
    ):
        inbox.aggregates[source][aggregate_id].handled = handled

    events = await db.rows("SELECT source, aggregate_id, sequence, event_id FROM incoming_events")
    for source, aggregate_id, sequence, event_id in events:
        inbox.aggregates[source][aggregate_id].event_ids[sequence] = event_id

    for source, aggregate_id, sequence in await db.rows(
        "SELECT source, aggregate_id, sequence FROM missing_events"
    ):
        inbox.aggregates[source][aggregate_id].requested.add(sequence)
    return inbox


async def _read_outbox(db: Reader) -> Outbox:
    outbox: Outbox = defaultdict(SentAggregate)
    for aggregate_id, last in await db.rows("SELECT aggregate_id, last FROM announcement_counts"):
        outbox[aggregate_id].last = last

    events = await db.rows("""
        SELECT aggregate_id, sequence, event_id, type, is_retained, recorded_at, published_at FROM outgoing_events
        """)
    for aggregate_id, sequence, *event_columns in events:
        outbox[aggregate_id].events[sequence] = SentEvent(*event_columns)
    return outbox


async def register_heads(register: Database) -> dict[int, str]:
    """Return the head of the register's hash chain at each version."""
    async with register.read() as db:
        changes = await db.rows("SELECT version, head FROM register_changes")
    return {0: EMPTY_HEAD} | {change.version: change.head for change in changes}


async def _wrong_rosters(register: Database, rosters: Mapping[str, AnyRow]) -> list[str]:
    """Return the names of the services whose roster (their copy of the member list) contradicts the register.

    A roster that is only behind is not wrong, and neither is one whose rebuild can finish.
    """
    heads = await register_heads(register)

    def is_wrong(state: AnyRow) -> bool:
        is_forked = heads.get(state.watermark) != state.head or state.differs_from is not None
        return state.reached not in heads or (is_forked and not state.is_rebuilt)

    return [name for name, state in rosters.items() if is_wrong(state)]

"""Connection wrappers for running SQL: ``Reader`` for plain reads, and ``Transaction`` for writes and the outbox."""

from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from functools import cache, lru_cache
from typing import Any
from zoneinfo import ZoneInfo

from sqlalchemy import CursorResult, Executable, Row, Table, select, text
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.ext.asyncio import AsyncConnection, AsyncTransaction

from shared.contracts.base import Envelope, Event, envelope
from shared.db.sql_time import NOW, TODAY
from shared.db.wakeups import Topic
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, PendingAct
from shared.kernel.time_limits import civil_day
from shared.logs import request_id, traceparent

CACHED_STATEMENTS = 1_000
"""The size of the statement caches, chosen to exceed the number of distinct statements in a service."""

AnyRow = Row[*tuple[Any, ...]]

ApprovalRequest = tuple[ApprovalQuestion, Sequence[Event]]
"""The change that a second officer must approve, and the events to publish when the request is stored."""


_text = lru_cache(CACHED_STATEMENTS)(text)
_insert = cache(insert)


@cache
def _upsert(table: Table, columns: frozenset[str]) -> Executable:
    statement = insert(table)
    key = [column.name for column in table.primary_key]
    changed = {
        name: statement.excluded[name] for name in sorted(columns.difference(key, ["created_at"]))
    }
    if not changed:
        return statement.on_conflict_do_nothing(index_elements=key)
    return statement.on_conflict_do_update(index_elements=key, set_=changed)


_NOW = select(NOW)
_TODAY = select(TODAY)


class Reader:
    """Runs queries on one database connection.

    A statement is a SQL string or a Core expression. Pass its parameters (``:name`` or ``bindparam``) as keyword
    arguments; ``now`` and ``zone`` are supplied automatically. Note that in a Core UPDATE or INSERT, SQLAlchemy writes
    any parameter named like a column to that column.

    A query that also returns the current date can store it in ``known_today``, which saves ``read_today`` a statement.
    """

    now: datetime | None = None
    known_today: date | None = None

    def __init__(self, connection: AsyncConnection, zone: ZoneInfo) -> None:
        self._connection = connection
        self.zone = zone

    async def rows(self, statement: Executable | str, /, **values: Any) -> Sequence[AnyRow]:
        """Run ``statement`` and return all rows, or an empty list if it returns none."""
        result = await self._execute(statement, values)
        return result.all() if result.returns_rows else []

    async def row(self, statement: Executable | str, /, **values: Any) -> AnyRow | None:
        """Run ``statement`` and return the first row, or None."""
        rows = await self.rows(statement, **values)
        return rows[0] if rows else None

    async def one(self, statement: Executable | str, /, **values: Any) -> AnyRow:
        """Run ``statement`` and return exactly one row, or raise ``NoResultFound`` or ``MultipleResultsFound``."""
        return (await self._execute(statement, values)).one()

    async def value(self, statement: Executable | str, /, **values: Any) -> Any:
        """Run ``statement`` and return the first column of the first row, or None."""
        row = await self.row(statement, **values)
        return None if row is None else row[0]

    async def read_now(self) -> datetime:
        """Return the time on the database clock."""
        now: datetime = await self.value(_NOW)
        return now

    async def read_today(self) -> date:
        """Return the database clock's date in the association's time zone. It is read once for each reader."""
        today: date = self.known_today or await self.value(_TODAY)
        self.known_today = today
        return today

    async def _execute(
        self, statement: Executable | str, values: Mapping[str, Any]
    ) -> CursorResult[Any]:
        clause = _text(statement) if isinstance(statement, str) else statement
        return await self._connection.execute(
            clause, {"now": self.now, "zone": self.zone.key, **values}
        )


class Transaction(Reader):
    """An open database transaction, with methods for writing rows and publishing events.

    - ``now``: the time at which the transaction began, in UTC, from the procedure clock (which tests can advance).
    - ``wakes``: the topics whose workers are woken after the commit.
    - ``event_id``: the id of the event being handled, if any.
    - ``event_time``: the time at which that event was published.
    - ``approval_request``: set by ``require_approval`` if a second officer must approve. The transaction is then never
      committed.
    - ``approval``: the second officer's approval, if given.
    """

    now: datetime
    event_id: str = ""
    event_time: datetime | None = None
    approval_request: ApprovalRequest | None = None
    approval: PendingAct | None = None

    def __init__(self, connection: AsyncConnection, zone: ZoneInfo) -> None:
        super().__init__(connection, zone)
        self.wakes: set[Topic] = set()

    async def run(self, statement: Executable | str, /, **values: Any) -> None:
        """Run a statement that returns no rows."""
        await self._execute(statement, values)

    async def add(self, table: Table, *rows: Mapping[str, Any]) -> None:
        """Insert ``rows`` into ``table``, failing if a row already exists.

        Each row is a dict keyed by column name. All rows must have the same columns.
        """
        if rows:
            await self._connection.execute(_insert(table), rows)

    async def save(self, table: Table, *rows: Mapping[str, Any]) -> None:
        """Upsert ``rows`` into ``table`` by primary key. An existing row's ``created_at`` is left unchanged."""
        if rows:
            await self._connection.execute(_upsert(table, frozenset(rows[0])), rows)

    def savepoint(self) -> AsyncTransaction:
        """Return a context manager for a savepoint. If the block raises, only its changes are rolled back."""
        return self._connection.begin_nested()

    async def rollback(self) -> None:
        """Roll back the transaction, releasing all locks. The next statement begins a new transaction."""
        await self._connection.rollback()
        self.approval_request = self.approval = None

    @property
    def today(self) -> date:
        """The date of ``now`` in the association's time zone."""
        return civil_day(self.now, self.zone)

    async def read_clock(self) -> datetime:
        """Refresh ``now`` from the database clock and return it.

        Call this after waiting for a lock if the exact time of the action matters.
        """
        self.now = await self.value("SELECT procedure_now()")
        return self.now

    async def publish(self, *events: Event) -> list[Envelope]:
        """Write ``events`` to the outbox and return their envelopes in the same order.

        Each gets the next sequence number of its aggregate. Lock the aggregate first, so that its events are numbered
        in the order of its changes.
        """
        if not events:
            return []
        counts = Counter(event.aggregate_id for event in events)
        last = await self.rows(
            """
            INSERT INTO announcement_counts (aggregate_id, last)
            SELECT * FROM unnest(CAST(:ids AS text[]), CAST(:counts AS integer[])) AS up (id, n) ORDER BY id
            ON CONFLICT (aggregate_id) DO UPDATE SET last = announcement_counts.last + excluded.last
            RETURNING aggregate_id, last
            """,
            ids=list(counts),
            counts=list(counts.values()),
        )
        next_sequence = {row.aggregate_id: row.last - counts[row.aggregate_id] + 1 for row in last}
        envelopes = []
        for event in events:
            sequence = next_sequence[event.aggregate_id]
            next_sequence[event.aggregate_id] += 1
            envelopes.append(
                envelope(
                    event,
                    id=new_id("evt"),
                    sequence=sequence,
                    time=self.now,
                    requestid=request_id.get(),
                    traceparent=traceparent.get(),
                )
            )
        await self.run(
            """
            INSERT INTO outgoing_events (event_id, aggregate_id, sequence, type, body, is_retained)
            SELECT * FROM unnest(CAST(:event_ids AS text[]), CAST(:aggregate_ids AS text[]),
                                 CAST(:sequences AS integer[]), CAST(:types AS text[]), CAST(:bodies AS text[]),
                                 CAST(:retained AS boolean[]))
            """,
            event_ids=[e.id for e in envelopes],
            aggregate_ids=[e.partitionkey for e in envelopes],
            sequences=[int(e.sequence) for e in envelopes],
            types=[e.type for e in envelopes],
            bodies=[e.to_json().decode() for e in envelopes],
            retained=[event.retained for event in events],
        )
        self.wakes.add(Topic.OUTGOING_EVENTS)
        return envelopes

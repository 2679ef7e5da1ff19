"""Connection wrappers for running SQL: ``Reader`` for plain reads, and ``Transaction`` for writes and the outbox."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import date, datetime
from functools import cache, lru_cache
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

from sqlalchemy import CursorResult, Executable, Row, Table, select, text
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.ext.asyncio import AsyncConnection, AsyncTransaction

from shared.contracts.base import Envelope, Event, envelope
from shared.db.sql_time import NOW, TODAY
from shared.db.wakeups import Topic
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, ApprovalRequest
from shared.kernel.time_limits import civil_day
from shared.logs import request_id, traceparent

CACHED_STATEMENTS = 1_000
"""The size of the statement caches, chosen to exceed the number of distinct statements in a service."""

AnyRow = Row[*tuple[Any, ...]]


class RequiredApproval(NamedTuple):
    """The change that a second officer must approve, and the events to publish when the request is stored."""

    question: ApprovalQuestion
    events: Sequence[Event]


_text_statement = lru_cache(CACHED_STATEMENTS)(text)
_insert_statement = cache(insert)


@cache
def _upsert_statement(table: Table, columns: frozenset[str]) -> Executable:
    """Build an INSERT that updates ``columns``, except ``created_at``, if the primary key already exists."""
    statement = insert(table)
    primary_key = [column.name for column in table.primary_key]
    updated_columns = sorted(columns - {*primary_key, "created_at"})
    if not updated_columns:
        return statement.on_conflict_do_nothing(index_elements=primary_key)

    new_values = {name: statement.excluded[name] for name in updated_columns}
    return statement.on_conflict_do_update(index_elements=primary_key, set_=new_values)


_SELECT_NOW = select(NOW)
_SELECT_TODAY = select(TODAY)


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
        result = await self._execute(statement, values)
        return result.one()

    async def value(self, statement: Executable | str, /, **values: Any) -> Any:
        """Run ``statement`` and return the first column of the first row, or None."""
        row = await self.row(statement, **values)
        return None if row is None else row[0]

    async def read_now(self) -> datetime:
        """Return the time on the database clock."""
        now: datetime = await self.value(_SELECT_NOW)
        return now

    async def read_today(self) -> date:
        """Return the database clock's date in the association's time zone. It is read once for each reader."""
        today: date = self.known_today or await self.value(_SELECT_TODAY)
        self.known_today = today
        return today

    async def _execute(
        self, statement: Executable | str, values: Mapping[str, Any]
    ) -> CursorResult[Any]:
        clause = _text_statement(statement) if isinstance(statement, str) else statement
        parameters = {"now": self.now, "zone": self.zone.key, **values}
        return await self._connection.execute(clause, parameters)


class Transaction(Reader):
    """An open database transaction, with methods for writing rows and publishing events.

    - ``now``: the time at which the transaction began, in UTC, from the procedure clock (which tests can advance).
    - ``wakes``: the topics whose workers are woken after the commit.
    - ``event_id``: the id of the event being handled, if any.
    - ``event_time``: the time at which that event was published.
    - ``is_repeat``: whether a change that a restore had undone is being repeated. Its events cause no notice.
    - ``approval_request``: set by ``require_approval`` if a second officer must approve. The transaction is then never
      committed.
    - ``approval``: the second officer's approval, if given.
    """

    now: datetime
    event_id: str = ""
    event_time: datetime | None = None
    is_repeat: bool = False
    approval_request: RequiredApproval | None = None
    approval: ApprovalRequest | None = None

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
            await self._connection.execute(_insert_statement(table), rows)

    async def save(self, table: Table, *rows: Mapping[str, Any]) -> None:
        """Upsert ``rows`` into ``table`` by primary key. An existing row's ``created_at`` is left unchanged."""
        if rows:
            columns = frozenset(rows[0])
            await self._connection.execute(_upsert_statement(table, columns), rows)

    def savepoint(self) -> AsyncTransaction:
        """Return a context manager for a savepoint. If the block raises, only its changes are rolled back."""
        return self._connection.begin_nested()

    @contextmanager
    def repeating(self) -> Iterator[None]:
        """Mark the events that the block publishes, and those that follow from them, as repeats."""
        self.is_repeat = True
        try:
            yield
        finally:
            self.is_repeat = False

    async def rollback(self) -> None:
        """Roll back the transaction, releasing all locks. The next statement begins a new transaction."""
        await self._connection.rollback()
        self.approval_request = None
        self.approval = None

    @property
    def today(self) -> date:
        """The date of ``now`` in the association's time zone."""
        return civil_day(self.now, self.zone)

    async def read_clock(self) -> datetime:
        """Refresh ``now`` from the database clock and return it.

        Call this after waiting for a lock if the exact time of the action matters.
        """
        now: datetime = await self.value("SELECT procedure_now()")
        self.now = now
        return now

    async def publish(self, *events: Event) -> list[Envelope]:
        """Write ``events`` to the outbox and return their envelopes in the same order.

        Each gets the next sequence number of its aggregate, which is the record that the event is about, such as a
        member or a case. Lock the aggregate first, so that its events are numbered in the order of its changes.
        """
        if not events:
            return []

        sequences = await self._reserve_sequence_numbers(events)
        envelopes = [
            envelope(
                event,
                id=new_id("evt"),
                sequence=sequence,
                time=self.now,
                requestid=request_id.get(),
                traceparent=traceparent.get(),
                is_repeat=self.is_repeat,
            )
            for event, sequence in zip(events, sequences, strict=True)
        ]

        await self._write_to_outbox(events, envelopes)
        self.wakes.add(Topic.OUTGOING_EVENTS)
        return envelopes

    async def _reserve_sequence_numbers(self, events: Sequence[Event]) -> list[int]:
        """Advance the event counter of each aggregate, and return the sequence number for each of ``events``."""
        counts = Counter(event.aggregate_id for event in events)
        rows = await self.rows(
            """
            INSERT INTO announcement_counts (aggregate_id, last)
            SELECT * FROM unnest(CAST(:ids AS text[]), CAST(:counts AS integer[])) AS up (id, n) ORDER BY id
            ON CONFLICT (aggregate_id) DO UPDATE SET last = announcement_counts.last + excluded.last
            RETURNING aggregate_id, last
            """,
            ids=list(counts),
            counts=list(counts.values()),
        )

        # `last` is the highest of the numbers that were just reserved for the aggregate.
        next_sequence = {row.aggregate_id: row.last - counts[row.aggregate_id] + 1 for row in rows}
        sequences = []
        for event in events:
            sequences.append(next_sequence[event.aggregate_id])
            next_sequence[event.aggregate_id] += 1
        return sequences

    async def _write_to_outbox(
        self, events: Sequence[Event], envelopes: Sequence[Envelope]
    ) -> None:
        """Insert the events' envelopes with a single statement, which takes an array for each column."""
        await self.run(
            """
            INSERT INTO outgoing_events (event_id, aggregate_id, sequence, type, body, is_retained)
            SELECT * FROM unnest(CAST(:event_ids AS text[]), CAST(:aggregate_ids AS text[]),
                                 CAST(:sequences AS integer[]), CAST(:types AS text[]), CAST(:bodies AS text[]),
                                 CAST(:retained AS boolean[]))
            """,
            event_ids=[message.id for message in envelopes],
            aggregate_ids=[message.partitionkey for message in envelopes],
            sequences=[int(message.sequence) for message in envelopes],
            types=[message.type for message in envelopes],
            bodies=[message.to_json().decode() for message in envelopes],
            retained=[event.retained for event in events],
        )

"""The cost of a batch of register changes while many later changes are buffered."""

from datetime import UTC, datetime

from shared.stores.roster.changes import apply_register_changes
from tests.support.checks.statements import recorded_statements
from tests.support.membership.register import FakeRegister
from tests.support.postgres import shared_tables

BACKLOG = 1000


async def apply_and_count(database, batch):
    """Return the applied changes, and the number of rows that were read from the buffer."""
    rows_read = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'roster_arrivals'"
    async with database.begin() as tx:
        before = await tx.value(rows_read)
        applied = await apply_register_changes(tx, batch)
        return applied, await tx.value(rows_read) - before


async def test_the_backlog_behind_a_gap_is_read_only_when_the_gap_closes_and_then_in_bulk(postgres):
    """Changes apply in order, so the backlog waits for the three changes before it. ``rows`` counts buffer reads."""
    register = FakeRegister(datetime(2026, 3, 10, tzinfo=UTC))
    for _ in range(BACKLOG):
        register.accede()
    first, second, gap, *backlog = register.changes

    async with shared_tables(postgres) as database:
        await apply_and_count(database, backlog)

        applied, rows = await apply_and_count(database, [second, backlog[0]])
        assert applied == []
        assert rows < 10

        applied, rows = await apply_and_count(database, [first])
        assert applied == [first, second]
        assert 0 < rows < 10

        with recorded_statements(database) as statements:
            applied, rows = await apply_and_count(database, [gap])
        assert applied == [gap, *backlog]
        assert rows < 3 * BACKLOG
        assert len(statements) < 30

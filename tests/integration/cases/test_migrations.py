"""The migrations create the declared tables, and backfill ``unit_identifiers`` from previously received events."""

import asyncio

from shared.db.migration_runner import downgrade, upgrade
from shared.service.declaration import Service
from tests.support.membership.register import FakeRegister
from tests.support.migrations import migration_steps
from tests.support.postgres import raw_connection

RECEIVED = """
INSERT INTO incoming_events (source, event_id, aggregate_id, sequence, follows, type, body)
VALUES ('membership', $1, $2, 1, 0, $3, $4)
"""


async def test_migration_backfills_unit_identifiers_from_received_events(service: Service) -> None:
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "0003")
    async with raw_connection(url) as db:
        now = await db.fetchval("SELECT procedure_now()")
        register = FakeRegister(now)
        unit = register.accede()
        (event,) = register.to_envelopes(register.changes)
        await db.execute(RECEIVED, event.id, unit, event.type, event.model_dump_json())
        await asyncio.to_thread(upgrade, url, service.migrations)
        assert [tuple(row) for row in await db.fetch("SELECT * FROM unit_identifiers")] == [
            (unit, "91110108QTY458N227")
        ]
    lacking, _ = await migration_steps(url, service.tables)
    assert lacking.strip() == "pass", f"the migrations lack these steps:\n{lacking}"

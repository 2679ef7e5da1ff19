"""The inbox and its read markers stay fast when they are many, because PostgreSQL reads them from indexes."""

from typing import Any

import pytest
from sqlalchemy import text

from services.notifications.inbox import store
from services.notifications.overview.store import find_personal
from shared.kernel.actor import Subject
from tests.support.checks.statements import recorded_statements
from tests.support.notifications.office import NotificationsOffice
from tests.support.postgres import raw_connection
from tests.support.suite import ISSUER

pytestmark = pytest.mark.own_database

LONG = 20_000

_MANY_NOTICES = """
    INSERT INTO notices (id, kind, about_id, category, number, title, body, link,
                         audience, register_version, register_head, issued_at)
    SELECT 'ntc_' || lpad(to_hex(i), 32, '0'), 'notifications.circular.issued.v1', 'cir_' || i, 'policy',
           'C-2026-' || i, json_build_object('zh', '标题', 'en', null), json_build_object('zh', '正文', 'en', null), '/v1/circulars/x', 'all', :version, repeat('a', 64),
           procedure_now() - interval '1 year' + i * interval '1 minute'
    FROM generate_series(1, :count) AS i
"""


@pytest.mark.slow
async def test_a_page_of_a_long_inbox_is_read_from_the_index(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with office.database.begin() as tx:
        await tx.run(text(_MANY_NOTICES), version=office.register.version, count=LONG)
        await tx.run(text("ANALYZE notices"))
    plan = await _plan(office, unit)
    assert "Index Scan Backward using ix_notices_issued_at_id" in plan
    assert "Sort" not in plan
    newest = await office.inbox(unit, "?limit=1")
    assert newest[0]["number"] == f"C-2026-{LONG}"


async def _plan(office: NotificationsOffice, unit: str) -> str:
    page: Any = store.inbox(frozenset({"wanted"})).limit(51).params(member_id=unit)
    dialect = office.database.engine.dialect
    statement = page.compile(dialect=dialect, compile_kwargs={"literal_binds": True})
    async with office.database.read() as db:
        return "\n".join(line for (line,) in await db.rows(text(f"EXPLAIN {statement}")))


async def test_a_persons_read_markers_are_found_through_indexes(
    office: NotificationsOffice,
) -> None:
    with recorded_statements(office.database) as statements:
        async with office.database.read() as db:
            await find_personal(db, Subject(ISSUER, "person"), None)
    async with raw_connection(office.service.settings.database_url.get_secret_value()) as db:
        await db.execute("SET enable_seqscan = off")  # the tables are empty
        explained = await db.prepare(f"EXPLAIN {statements[-1]}")
        plan = str(await explained.fetch(*["x"] * len(explained.get_parameters())))
    assert "ix_notice_readings_read_by" in plan
    assert "ix_notice_readings_acknowledged_by" in plan

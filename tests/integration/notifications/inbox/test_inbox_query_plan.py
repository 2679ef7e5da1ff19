"""The inbox stays fast when it is long, because PostgreSQL reads a page from the index without sorting."""

from typing import Any

from sqlalchemy import text

from services.notifications.inbox import store
from tests.integration.notifications.conftest import Office

LONG = 20_000

_MANY_NOTICES = """
    INSERT INTO notices (id, kind, about_id, category, number, title, body, link,
                         audience, register_version, register_head, issued_at)
    SELECT 'ntc_' || lpad(to_hex(i), 32, '0'), 'notifications.circular.issued.v1', 'cir_' || i, 'policy',
           'C-2026-' || i, json_build_object('zh', '标题', 'en', null), json_build_object('zh', '正文', 'en', null), '/v1/circulars/x', 'all', :version, repeat('a', 64),
           now() - interval '1 year' + i * interval '1 minute'
    FROM generate_series(1, :count) AS i
"""


async def test_a_page_of_a_long_inbox_is_read_from_the_index(office: Office) -> None:
    unit = await office.add_member()
    async with office.database.begin() as tx:
        await tx.run(text(_MANY_NOTICES), version=office.register.version, count=LONG)
        await tx.run(text("ANALYZE notices"))
    plan = await _plan(office, unit)
    assert "Index Scan Backward using ix_notices_issued_at_id" in plan
    assert "Sort" not in plan
    newest = await office.inbox(unit, "?limit=1")
    assert newest[0]["number"] == f"C-2026-{LONG}"


async def _plan(office: Office, unit: str) -> str:
    page: Any = store.inbox(frozenset()).limit(51).params(member_id=unit)
    dialect = office.database.engine.dialect
    statement = page.compile(dialect=dialect, compile_kwargs={"literal_binds": True})
    async with office.database.read() as db:
        return "\n".join(line for (line,) in await db.rows(text(f"EXPLAIN {statement}")))

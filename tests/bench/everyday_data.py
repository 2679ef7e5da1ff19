"""The records that the everyday requests read, in our databases and in the textbook app's."""

from sqlalchemy import MetaData, text
from sqlalchemy.ext.asyncio import create_async_engine

from tests.bench.goal import size
from tests.bench.rosters import MEMBER, REPRESENTATIVE, SECTOR
from tests.support.suite import ISSUER

MEMBERS, MATTERS = size(1_200, 20), size(10_000, 200)
RECIPIENTS, NOTICES = size(500, 20), size(1_500, 50)

REGISTER = (
    f"""
    INSERT INTO members (id, identifier, version, created_at, updated_at)
    SELECT 'mem_' || lpad(to_hex(i), 32, '0'), 'unit ' || i, 1, now(), now() FROM generate_series(1, {MEMBERS}) AS i
    """,
    """
    INSERT INTO periods (id, member_id, opened_on, opened_at, opened_version, basis)
    SELECT 'per_' || m.id, m.id, '2026-01-01', '2026-01-01', row_number() OVER (), 'application' FROM members AS m
    """,
    f"""
    INSERT INTO particulars (member_id, entered_version, valid_from, legal_name_zh, legal_name_en, sectors,
                             legal_representative, contact_email, unreachable)
    SELECT member_id, opened_version, opened_on, '示例' || opened_version, 'Unit ' || opened_version, '{{{SECTOR}}}',
           '张磊', 'a@unit.example', false FROM periods
    """,
    f"""
    INSERT INTO mandates (id, member_id, period_id, kind, subject, name, scopes, valid_from)
    SELECT 'rep_' || member_id, member_id, id, 'legal_representative', '{ISSUER} {REPRESENTATIVE}', '张磊', '{{all}}', '2026-01-01'
    FROM periods
    """,
    f"INSERT INTO register_head (version, head) VALUES ({MEMBERS}, repeat('a', 64))",
    """
    INSERT INTO register_changes (version, head, aggregate_id, type, recorded_at, effective_on)
    SELECT opened_version, repeat('a', 64), member_id, 'membership.member.acceded.v1', opened_at, opened_on FROM periods
    """,
    "ANALYZE",
)
TEXTBOOK = (
    f"""
    INSERT INTO members SELECT 'mem_' || lpad(to_hex(i), 32, '0'), 1, 'member', 'unit ' || i, '示例' || i, 'Unit ' || i,
        '{{{SECTOR}}}', NULL, '2026-01-01', NULL, '张磊', 'a@unit.example', NULL, false, now(), now()
    FROM generate_series(1, {MEMBERS}) AS i
    """,
    "INSERT INTO periods SELECT 'per_' || id, id, member_since, NULL, 'application' FROM members",
    f"INSERT INTO mandates SELECT '{REPRESENTATIVE}', id FROM members",
    f"""
    INSERT INTO inbox_items SELECT m.id || ' ' || i, m.id, 'unread', 'notifications.circular.issued.v1', 'policy', true,
        'C-2026-' || i, '{{"zh": "标题", "en": null}}', '/v1/circulars/x', 'all', NULL, 1, repeat('a', 64), false,
        now() - interval '1 minute' * i, NULL, NULL, now(), now()
    FROM members AS m, generate_series(1, 100) AS i WHERE m.id < 'mem_{500:032x}'
    """,
    f"""
    INSERT INTO matters SELECT 'cas_' || lpad(to_hex(i), 32, '0'), 5, 'investigation', '{{{MEMBER}}}', NULL, NULL,
        repeat('a', 64), now(), now()
    FROM generate_series(1, {MATTERS}) AS i
    """,
    "INSERT INTO participants SELECT row_number() OVER (), id, 'respondent', units[1], now() FROM matters",
    """
    INSERT INTO deadlines SELECT row_number() OVER (), id, 'violation.investigation_term', '22', 1, current_date, 'running'
    FROM matters
    """,
    "ANALYZE",
)
CASES = (
    f"""
    INSERT INTO matters (id, file_id, status, version, rulebook_version, visible_to, units, head, created_at, updated_at)
    SELECT 'cas_' || lpad(to_hex(i), 32, '0'), 'cas_' || lpad(to_hex(i), 32, '0'), 'investigation', 5, 1,
           CASE WHEN i % 100 = 0 THEN '{{respondent}}'::varchar[] ELSE '{{organ,respondent}}' END,
           ARRAY['mem_' || lpad(to_hex(i % 1200), 32, '0')], repeat('a', 64), now(), now()
    FROM generate_series(1, {MATTERS}) AS i
    """,
    """
    INSERT INTO participants (matter_id, holder, capacity, since)
    SELECT id, units[1], 'respondent', now() FROM matters
    """,
    """
    INSERT INTO deadlines (matter_id, rule, article, due_on, ends_at)
    SELECT id, 'violation.investigation_term', '22', current_date, now() FROM matters
    """,
    """
    INSERT INTO recusals (id, subject, unit, kinds, reason, since)
    SELECT 'rec_' || i, 'https://issuer.bench officer', 'mem_' || lpad(to_hex(i), 32, '0'), '{cas}', 'x', now()
    FROM generate_series(1, 5) AS i
    """,
    "ANALYZE",
)


# Of five notices, three go to all members, one to a sector and one to a single member.
_NOTICES = f"""
    INSERT INTO notices (id, kind, about_id, category, number, title, body, link,
                         audience, sector, register_version, register_head, issued_at)
    SELECT 'ntc_' || lpad(to_hex(i), 32, '0'), 'notifications.circular.issued.v1', 'cir_' || i, 'policy',
           'C-2026-' || i, json_build_object('zh', '标题', 'en', null), json_build_object('zh', '正文', 'en', null), '/v1/circulars/x',
           CASE i % 5 WHEN 0 THEN 'sector' WHEN 1 THEN 'members' ELSE 'all' END,
           CASE i % 5 WHEN 0 THEN '{SECTOR}' END,
           (SELECT watermark FROM roster_state), repeat('a', 64),
           now() - interval '1 year' + i * interval '1 minute'
    FROM generate_series(1, {NOTICES}) AS i
"""
_NAMED = """
    INSERT INTO notice_addressees (member_id, notice_id)
    SELECT 'mem_' || lpad(to_hex(9), 32, '0'), id FROM notices WHERE audience = 'members'
"""
INBOX = (_NOTICES, _NAMED, "ANALYZE")


async def fill(url: str, *statements: str, tables: MetaData | None = None) -> None:
    """Create ``tables`` in the database at ``url`` and run ``statements``."""
    engine = create_async_engine(url)
    async with engine.begin() as db:
        if tables is not None:
            await db.run_sync(tables.create_all)
        for statement in statements:
            await db.execute(text(statement))
    await engine.dispose()

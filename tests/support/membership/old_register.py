"""Inserts a member into a database with the schema of 0.7.0."""

from datetime import date

from tests.support.conversions import OldDatabase

MEMBER = "mem_" + "1" * 32


async def add_member(old: OldDatabase, *, has_left: bool = False) -> None:
    """Add ``MEMBER``, which joined on 1 January 2026. With ``has_left``, it withdrew on 1 June."""
    await old.execute(f"""
        INSERT INTO members (id, identifier, version, created_at, updated_at) VALUES ('{MEMBER}', '1', 1, now(), now());
        INSERT INTO periods (id, member_id, opened_on, opened_at, opened_version, basis)
        VALUES ('per_1', '{MEMBER}', '2026-01-01', '2026-01-01', 1, 'import')
    """)
    if has_left:
        await old.execute(f"""
            INSERT INTO endings (id, member_id, kind, effective_at, effective_on, announced_at, deciders)
            VALUES ('end_1', '{MEMBER}', 'withdrawn', '2026-06-01', '2026-06-01', '2026-06-01', '[]');
            UPDATE periods SET ending_id = 'end_1', ended_on = '2026-06-01', ended_at = '2026-06-01', ended_version = 99
        """)


async def add_details(
    old: OldDatabase, month: int, *, name: str = "原名", email: str = "", phone: str | None = None
) -> None:
    """Add the next version of the member's details, recorded on and valid from the first of this month of 2026."""
    await old.execute(
        f"""
        WITH next AS (SELECT coalesce(max(entered_version), 0) + 1 AS version FROM particulars), ended AS (
            UPDATE particulars SET valid_until = $1 WHERE valid_until IS NULL
        ), recorded AS (
            INSERT INTO register_changes (version, head, aggregate_id, type, recorded_at, effective_on)
            SELECT version, '', '{MEMBER}', '', CAST($1 AS date), $1 FROM next
        )
        INSERT INTO particulars (member_id, entered_version, valid_from, legal_name_zh, legal_name_en, sectors,
                                 legal_representative, contact_email, contact_phone, unreachable)
        SELECT '{MEMBER}', version, $1, $2, 'Unit Ltd.', '{{}}', '', $3, $4, false FROM next
        """,
        date(2026, month, 1),
        name,
        email,
        phone,
    )

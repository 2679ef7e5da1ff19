"""Daily consistency check of a service's local copy of the member register (the roster).

A copy that differs from the register is rebuilt. The hash chain proves that all changes arrived, but cannot detect rows
that were lost or modified afterwards.
"""

from sqlalchemy import TextClause, text

from shared.contracts.membership import RegisterDigested
from shared.db.transaction import Transaction
from shared.logs import get_logger
from shared.stores.roster.changes import rebuild_roster
from shared.stores.roster.roster import lock_roster

log = get_logger(__name__)

ROSTER_GAUGES = {
    "roster_version": (
        "The version of the service's copy of the register. It follows register_version",
        text("SELECT coalesce(max(watermark), 0) FROM roster_state"),
    ),
    "roster_differs": (
        "1 if the service's copy of the register is known to be wrong, and is not rebuilt yet",
        text("SELECT count(*) FROM roster_state WHERE is_rebuilt OR differs_from IS NOT NULL"),
    ),
}


def register_digest_query(*, members: str, mandates: str, id: str) -> TextClause:
    """Build a query for a SHA-256 checksum (hex) of all current members and their representatives' mandates.

    ``members`` is a SQL query for the members' ids and names. ``mandates`` is the name of the mandates table, and
    ``id`` is its key column.
    """
    return text(
        f"""
        SELECT encode(sha256(convert_to(string_agg(line, ' ' ORDER BY line COLLATE "C"), 'UTF8')), 'hex')
        FROM (
            SELECT concat_ws('|', member_id, legal_name_zh, legal_name_en) AS line FROM ({members}) AS m
            UNION ALL
            SELECT concat_ws('|', {id}, member_id, period_id, subject,
                             (SELECT string_agg(scope, ',' ORDER BY scope) FROM unnest(scopes) AS scope),
                             valid_from, coalesce(CAST(valid_until AS text), '-'), removed_at,
                             nullif(reads_all, false))
            FROM {mandates}
        ) AS lines
        """  # noqa: S608 - only constants are inserted
    )


_ROSTER = register_digest_query(
    members="""
        SELECT p.member_id, legal_name_zh, legal_name_en FROM roster_periods AS p
        LEFT JOIN roster_particulars AS n ON n.member_id = p.member_id AND n.until_version IS NULL
        WHERE p.left_version IS NULL
    """,
    mandates="roster_mandates",
    id="representative_id",
)


async def check_roster(tx: Transaction, event: RegisterDigested) -> None:
    """Compare the local copy of the member register with the published checksum, and rebuild it if they differ.

    The check is skipped if the copy is incomplete or at a different version. ``ROSTER_GAUGES`` show these states.
    """
    watermark = await lock_roster(tx)
    if watermark.version != event.register_version or not watermark.is_whole:
        return  # leave it to a later check

    if await tx.value(_ROSTER) != event.digest:
        log.error("roster_differs", register_version=watermark.version)
        await rebuild_roster(tx)

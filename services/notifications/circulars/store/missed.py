"""SQL queries for the members that a notice missed, because their accession reached the roster only afterwards."""

from collections.abc import Sequence
from dataclasses import dataclass

from pydantic_core import to_json
from sqlalchemy import bindparam, select

from services.notifications.notices.domain.notice import CIRCULAR_ISSUED, Wording
from services.notifications.notices.tables import notices
from shared.contracts.cases import ResultPublished
from shared.contracts.membership import MemberAcceded
from shared.db.rows import from_rows
from shared.db.transaction import Reader, Transaction
from shared.kernel.errors import NotFound

KINDS = [CIRCULAR_ISSUED, ResultPublished.type]


async def record_missed(tx: Transaction, accessions: Sequence[MemberAcceded]) -> set[str]:
    """Record the circulars and case results that new members missed, because this service learned late of their joining.

    Return the ids of the affected notices, except those for which another member already awaits a replacement circular.
    """
    fields = {"member_id", "register_version", "recorded_at", "sectors"}
    records = [accession.model_dump(include=fields) for accession in accessions]

    rows = await tx.rows(
        """
        WITH added AS (
            INSERT INTO missed_addressees (notice_id, member_id)
            SELECT n.id, a.member_id
            FROM json_to_recordset(CAST(:accessions AS json))
                 AS a (member_id text, register_version integer, recorded_at timestamptz, sectors text[])
            JOIN notices AS n ON n.issued_at >= a.recorded_at AND n.register_version < a.register_version
            WHERE n.issued_at >= :earliest AND n.kind = ANY (:kinds)
              AND (n.audience = 'all' OR n.audience = 'sector' AND n.sector = ANY (a.sectors))
              AND NOT EXISTS (
                SELECT FROM roster_periods AS p WHERE p.member_id = a.member_id
                  AND n.register_version <@ int4range(p.entered_version, p.left_version))
            ON CONFLICT DO NOTHING RETURNING notice_id
        )
        SELECT DISTINCT notice_id FROM added WHERE NOT EXISTS (
            SELECT FROM missed_addressees AS m WHERE m.notice_id = added.notice_id AND m.circular_id IS NULL)
        """,
        accessions=to_json(records).decode(),
        earliest=min(accession.recorded_at for accession in accessions),
        kinds=KINDS,
    )
    return {row.notice_id for row in rows}


@dataclass(frozen=True, slots=True)
class MissedMember:
    """A present member that a notice missed. ``circular_id`` is the circular that was drafted or sent to it instead."""

    member_id: str
    legal_name_zh: str
    legal_name_en: str
    circular_id: str | None


async def missed_members(db: Reader, notice_id: str) -> list[MissedMember]:
    """Return the current members that missed a notice because this service learned late of their joining, each with its
    replacement circular, if any. The list is empty if the original circular has been corrected since.
    """
    rows = await db.rows(
        """
        SELECT m.member_id, names.legal_name_zh, names.legal_name_en, copy.id AS circular_id
        FROM missed_addressees AS m
        JOIN roster_particulars AS names ON names.member_id = m.member_id AND names.until_version IS NULL
        LEFT JOIN circulars AS copy ON copy.id = m.circular_id AND copy.status <> 'discarded'
        WHERE m.notice_id = :notice_id
          AND EXISTS (SELECT FROM roster_periods AS p WHERE p.member_id = m.member_id AND p.left_version IS NULL)
          AND NOT EXISTS (
            SELECT FROM notices AS n JOIN circulars AS c ON c.id = n.about_id
            WHERE n.id = :notice_id AND c.corrected_by IS NOT NULL)
        ORDER BY m.member_id
        """,
        notice_id=notice_id,
    )
    return from_rows(MissedMember, rows)


async def record_supplement(
    tx: Transaction, notice_id: str, member_ids: Sequence[str], circular_id: str
) -> None:
    """Record that the circular ``circular_id`` repeats a notice for the members that it missed."""
    await tx.run(
        "UPDATE missed_addressees SET circular_id = :circular_id WHERE notice_id = :notice_id AND member_id = ANY (:ids)",
        circular_id=circular_id,
        notice_id=notice_id,
        ids=list(member_ids),
    )


@dataclass(frozen=True, slots=True)
class SentNotice:
    """The content of a circular's or result's notice."""

    kind: str
    about_id: str
    title: Wording
    body: Wording
    link: str


_SENT = select(*notices.c["kind", "about_id", "title", "body", "link"]).where(
    notices.c.id == bindparam("id"), notices.c.kind.in_(KINDS)
)
_SENT_LOCKED = _SENT.with_for_update(key_share=True)


async def get_sent_notice(db: Reader, notice_id: str) -> SentNotice:
    """Return the notice of a circular or result, or raise ``NotFound``. It is locked if ``db`` is a transaction."""
    row = await db.row(_SENT_LOCKED if isinstance(db, Transaction) else _SENT, id=notice_id)
    if row is None:
        raise NotFound
    return SentNotice(*row)

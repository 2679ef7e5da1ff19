"""SQL queries for the names in the register's changes."""

from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from sqlalchemy import Row, exists, select

from services.membership.names.domain import RecordedName
from services.membership.register.store.register import IS_COUNTED, is_mistake, particulars_on
from services.membership.register.tables import particulars, periods
from shared.contracts.membership import MemberAcceded, MemberParticularsChanged
from shared.db.sql_time import TODAY
from shared.db.transaction import Reader


async def read_identities(db: Reader, member_ids: Sequence[str]) -> Sequence[Row[Any]]:
    """Return the id and the current identifier of each member, sorted by id."""
    return await db.rows(
        "SELECT id, identifier FROM members WHERE id = ANY (:ids) ORDER BY id", ids=member_ids
    )


async def read_recorded_names(
    db: Reader, member_ids: Sequence[str]
) -> dict[str, list[RecordedName]]:
    """Return the names in each member's register changes, oldest first.

    They come from the retained events, because a backdated change overwrites later rows of ``particulars``.
    """
    rows = await db.rows(
        """
        SELECT e.aggregate_id, change.legal_name_zh, change.legal_name_en, change.recorded_at, change.identifier
        FROM outgoing_events AS e, jsonb_to_record(CAST(e.body AS jsonb) -> 'data')
            AS change (
                legal_name_zh text, legal_name_en text, identifier text, recorded_at timestamptz, register_version integer
            )
        WHERE e.aggregate_id = ANY (:ids) AND e.type = ANY (:types)
        ORDER BY change.register_version
        """,
        ids=member_ids,
        types=[MemberAcceded.type, MemberParticularsChanged.type],
    )

    names = defaultdict(list)
    for row in rows:
        name = RecordedName(
            row.legal_name_zh, row.legal_name_en, row.recorded_at, identifier=row.identifier
        )
        names[row.aggregate_id].append(name)
    return names


_former = particulars.alias("former").c
_later = periods.alias("later")
_WITH_COPIED_NAME = select(periods.c.member_id).where(
    IS_COUNTED,
    ~exists().where(
        _later.c.member_id == periods.c.member_id,
        _later.c.opened_version > periods.c.opened_version,
        ~is_mistake(_later),
    ),
    particulars_on(TODAY),
    particulars.c.legal_name_en != particulars.c.legal_name_zh,
    exists().where(
        _former.member_id == particulars.c.member_id,
        _former.legal_name_zh == particulars.c.legal_name_en,
    ),
)


async def ids_with_copied_name(db: Reader) -> list[str]:
    """Return the ids of the current and former members whose English name is one of their other Chinese names."""
    return [row.member_id for row in await db.rows(_WITH_COPIED_NAME)]

"""SQL queries for the names that units have entered themselves."""

from collections.abc import Mapping, Sequence

from sqlalchemy import ColumnElement, FromClause, and_, any_, bindparam, exists, or_, select

from services.membership.members.domain.declared_names import (
    DeclaredName,
    NameStatus,
    changed_names,
    names_to_declare,
)
from services.membership.members.tables import declared_names
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import ParticularsRow
from services.membership.register.store.register import HAS_EFFECT
from services.membership.register.store.rows import row_or_404
from services.membership.register.tables import particulars
from shared.db.event_tables import announcement_counts
from shared.db.pagination import paginated
from shared.db.rows import from_row, from_rows, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.ids import new_id

_OLDEST_FIRST = declared_names.c.declared_at, declared_names.c.id
_OF_MEMBERS = (
    select(declared_names)
    .where(declared_names.c.member_id == any_(bindparam("ids")))
    .order_by(*_OLDEST_FIRST)
)
_BY_ID = select(declared_names).where(declared_names.c.id == bindparam("id"))
_UNPUBLISHED_REJECTIONS = select(declared_names).where(
    declared_names.c.status == NameStatus.REJECTED,
    ~exists().where(announcement_counts.c.aggregate_id == declared_names.c.id),
)

_TAKES_EFFECT = exists().where(
    particulars.c.member_id == declared_names.c.member_id,
    or_(
        particulars.c.legal_name_zh == declared_names.c.legal_name_zh,
        particulars.c.legal_name_en == declared_names.c.legal_name_en,
    ),
    HAS_EFFECT,
)

UNCHECKED = paginated(
    select(declared_names).where(declared_names.c.status == NameStatus.UNCHECKED, _TAKES_EFFECT),
    declared_names.c.id,
)
"""The names to check. A scheduled name that never takes effect is on no document, and needs no check."""


def has_rejected_name(details: FromClause = particulars) -> ColumnElement[bool]:
    """Build the SQL condition that a ``particulars`` row has a rejected name, and so was replaced from its first day."""
    is_rejected = exists().where(
        declared_names.c.member_id == details.c.member_id,
        declared_names.c.status == NameStatus.REJECTED,
        or_(
            declared_names.c.legal_name_zh == details.c.legal_name_zh,
            declared_names.c.legal_name_en == details.c.legal_name_en,
        ),
    )
    return and_(details.c.valid_until.is_not_distinct_from(details.c.valid_from), is_rejected)


async def names_declared_by(db: Reader, *member_ids: str) -> list[DeclaredName]:
    """Return the declarations of the given members, oldest first."""
    return from_rows(DeclaredName, await db.rows(_OF_MEMBERS, ids=list(member_ids)))


async def unpublished_rejections(db: Reader) -> list[DeclaredName]:
    """Return the rejected names about which no event has been published."""
    return from_rows(DeclaredName, await db.rows(_UNPUBLISHED_REJECTIONS))


async def get_declared_name(db: Reader, id: str) -> DeclaredName:
    """Return a declaration. Raises ``NotFound``."""
    return from_row(DeclaredName, row_or_404(await db.row(_BY_ID, id=id)))


async def save_declared_names(tx: Transaction, *declared: DeclaredName) -> None:
    await tx.save(
        declared_names, *(to_row(declared_names, declaration) for declaration in declared)
    )


async def record_new_names(
    tx: Transaction,
    units: Sequence[Member],
    since_version: int,
    previous: Mapping[str, Sequence[ParticularsRow]] | None = None,
) -> None:
    """Record the legal names that ``units`` got in register version ``since_version`` or later: as confirmed if a
    registrar entered them, or else as awaiting a registrar's check.

    For a unit's own change, pass its history before the change in ``previous``, by member id. A backdated name
    overwrites later rows, and would otherwise count as a name that the unit already had.
    """
    renamings = []
    for unit in units:
        for row in unit.particulars:
            if row.entered_version < since_version:
                continue
            other_rows = [other for other in unit.particulars if other is not row]
            if changed_names(row, other_rows):
                renamings.append((unit.id, row, other_rows))
    if not renamings:
        return

    declared = await names_declared_by(tx, *(member_id for member_id, _, _ in renamings))
    for member_id, row, other_rows in renamings:
        history = previous[member_id] if previous else other_rows
        declared_by_unit = [name for name in declared if name.member_id == member_id]
        names = names_to_declare(row, history, declared_by_unit)
        if not names:
            continue

        declaration = DeclaredName(
            id=new_id("nam"),
            member_id=member_id,
            legal_name_zh=names.get("legal_name_zh"),
            legal_name_en=names.get("legal_name_en"),
            effective_on=row.valid_from,
            declared_at=tx.now,
            status=NameStatus.CONFIRMED if row.by_registrar else NameStatus.UNCHECKED,
        )
        await save_declared_names(tx, declaration)

"""SQL queries that determine which units are unreachable, and why.

The reasons are derived from the current addresses and mandates, so a new address or mandate clears the corresponding
reason.
"""

from sqlalchemy import and_, any_, bindparam, exists, func, or_, select

from services.membership.members.domain.reachability import UnreachableCauses
from services.membership.register.store.register import DAY, HAS_REPRESENTATIVE, particulars_on
from services.membership.register.tables import mandates, members, particulars, periods
from shared.db.rows import from_row
from shared.db.sql_time import NOW, TODAY
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Scope

_refused = particulars.alias("refused")
EMAIL_REFUSED = exists().where(
    _refused.c.member_id == particulars.c.member_id,
    _refused.c.contact_email == particulars.c.contact_email,
    _refused.c.email_refused,
)
_END = func.least(mandates.c.valid_until, mandates.c.removed_at)
_HAD_REPRESENTATIVE = exists().where(
    mandates.c.member_id == periods.c.member_id,
    mandates.c.period_id == periods.c.id,
    any_(mandates.c.scopes) == Scope.ALL.value,
    _END.between(func.coalesce(members.c.reached_at, mandates.c.valid_from), NOW),
    mandates.c.valid_from < _END,
)
_IS_PRESENT = and_(periods.c.ended_on.is_(None), DAY == TODAY)

CAUSES = (
    and_(_IS_PRESENT, EMAIL_REFUSED).label("email_refused"),
    and_(_IS_PRESENT, members.c.post_returned).label("post_returned"),
    and_(_IS_PRESENT, _HAD_REPRESENTATIVE, ~HAS_REPRESENTATIVE).label("mandates_ended"),
)
"""SQL expressions for the fields of ``UnreachableCauses``, for a unit in the register on ``DAY``.

They can be true only for current members, and only if ``DAY`` is today.
"""

IS_UNREACHABLE = or_(particulars.c.unreachable, *(cause.element for cause in CAUSES))

_OF_MEMBER = select(*CAUSES).where(
    members.c.id == bindparam("id"),
    periods.c.member_id == members.c.id,
    periods.c.ended_on.is_(None),
    particulars_on(DAY),
)


async def find_unreachable_causes(db: Reader, member_id: str) -> UnreachableCauses:
    """Return the reasons why a unit is unreachable today."""
    row = await db.row(_OF_MEMBER, id=member_id, day=None)
    return UnreachableCauses() if row is None else from_row(UnreachableCauses, row)


async def flag_refused_email(tx: Transaction, member_id: str, address: str) -> bool:
    """Flag ``address`` as undeliverable in the member's details, and return whether any row had that contact
    address.
    """
    marked = await tx.rows(
        "UPDATE particulars SET email_refused = true WHERE member_id = :id AND contact_email = :address RETURNING member_id",
        id=member_id,
        address=address,
    )
    return bool(marked)


async def set_post_returned(tx: Transaction, member_id: str, *, is_returned: bool) -> None:
    """Record whether postal mail to a unit is being returned undelivered."""
    await tx.run(
        "UPDATE members SET post_returned = :is_returned WHERE id = :id",
        id=member_id,
        is_returned=is_returned,
    )


async def mark_reachable(tx: Transaction, member_id: str) -> None:
    """Mark a unit as reachable again by clearing all current reasons why it is unreachable."""
    await tx.run("UPDATE particulars SET email_refused = false WHERE member_id = :id", id=member_id)
    await tx.run(
        "UPDATE members SET post_returned = false, reached_at = :now WHERE id = :id", id=member_id
    )

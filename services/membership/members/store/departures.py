"""SQL for the members that an imported list marks as having left, while no termination is recorded for them."""

from collections.abc import Sequence

from sqlalchemy import ARRAY, Text, and_, any_, bindparam, exists, func, or_, select, update

from services.membership.register.domain.period import Ending
from services.membership.register.store.register import particulars_on
from services.membership.register.tables import endings, members, particulars, periods
from shared.db.sql_time import NOW, TODAY
from shared.db.transaction import Transaction

_ending = endings.alias("later_ending").c
_period = periods.alias("ended_period").c
_IS_EXPULSION = _ending.kind == Ending.CANCELLED

IS_LISTED_AS_LEFT = and_(
    members.c.listed_as_left_at.is_not(None),
    ~exists().where(
        _ending.member_id == members.c.id,
        or_(
            and_(~_IS_EXPULSION, _ending.announced_at >= members.c.listed_as_left_at),
            # An expulsion that is pending or was lifted says nothing about whether the member has withdrawn.
            and_(
                _IS_EXPULSION,
                _ending.outcome.is_(None),
                func.greatest(_ending.announced_at, _ending.effective_at).between(
                    members.c.listed_as_left_at, NOW
                ),
            ),
        ),
    ),
)
"""SQL condition that a list has marked a ``members`` row, and that no termination has been recorded since."""

LISTED_AS_LEFT = select(
    *members.c["id", "listed_as_left_at"], *particulars.c["legal_name_zh", "legal_name_en"]
).where(
    IS_LISTED_AS_LEFT,
    periods.c.member_id == members.c.id,
    periods.c.ending_id.is_(None),
    particulars_on(TODAY),
)

_HAS_PENDING_ENDING = exists().where(
    _ending.member_id == members.c.id,
    ~_IS_EXPULSION,
    _ending.outcome.is_(None),
    ~exists().where(_period.ending_id == _ending.id),
)
_MARK = (
    update(members)
    .where(
        members.c.id == any_(bindparam("ids", type_=ARRAY(Text))),
        exists().where(periods.c.member_id == members.c.id, periods.c.ending_id.is_(None)),
        ~_HAS_PENDING_ENDING,
        ~IS_LISTED_AS_LEFT,
    )
    .values(listed_as_left_at=NOW, version=members.c.version + 1, updated_at=NOW)
)
_UNMARK = (
    update(members)
    .where(members.c.id == bindparam("member_id"), IS_LISTED_AS_LEFT)
    .values(listed_as_left_at=None, version=members.c.version + 1, updated_at=NOW)
    .returning(members.c.id)
)


async def mark_as_left(tx: Transaction, member_ids: Sequence[str]) -> None:
    """Mark those of the members whose termination has not been recorded. Lock the register first."""
    await tx.run(_MARK, ids=member_ids)


async def remove_mark(tx: Transaction, member_id: str) -> bool:
    """Remove a member's mark, and return whether it had one."""
    return await tx.value(_UNMARK, member_id=member_id) is not None

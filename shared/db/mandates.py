"""Finds in the roster for which members a caller has a mandate."""

from collections.abc import Awaitable, Callable, Sequence
from datetime import timedelta
from typing import Any

from sqlalchemy import (
    Boolean,
    ColumnElement,
    FromClause,
    Text,
    and_,
    bindparam,
    exists,
    or_,
    select,
)

from shared.db.roster import roster_mandates, roster_periods
from shared.db.rulebooks import rulebook_in_force
from shared.db.sql_time import NOW, TODAY
from shared.db.transaction import Reader
from shared.kernel.actor import READS_ALL, Former, Grant, Scope, Subject
from shared.kernel.terms import civil_day

Represented = Callable[[Reader, Subject, Grant, Former, str | None], Awaitable[Sequence[str]]]
"""Finds the ids of the members for which a subject has a mandate with a scope.

``Former`` says which mandates of former members are also accepted. The last argument is the only member to look for, or None.
"""

Concerned = Callable[[Reader, Sequence[str]], Awaitable[Sequence[str]]]
"""Finds among former members those with which a service is not done."""

AFTER_NEWS = timedelta(days=90)
"""How long a former member can read late news, although its term is over."""


def is_valid_at(mandates: FromClause, at: Any) -> ColumnElement[bool]:
    """SQL condition: a mandate is valid at the instant ``at``."""
    c = mandates.c
    return and_(
        c.valid_from <= at,
        or_(c.valid_until.is_(None), c.valid_until > at),
        or_(c.removed_at.is_(None), c.removed_at > at),
    )


def grants(mandates: FromClause) -> ColumnElement[bool]:
    """SQL condition: a mandate has what is needed. ``needing`` makes its parameters."""
    return or_(
        mandates.c.scopes.bool_op("&&")(bindparam("scopes")),
        and_(mandates.c.reads_all, bindparam("to_read", type_=Boolean)),
    )


def needing(grant: Grant) -> dict[str, Any]:
    """The parameters of ``grants``."""
    to_read = grant == READS_ALL
    return {"scopes": [] if to_read else [grant, Scope.ALL], "to_read": to_read}


_periods, _mandates = roster_periods.c, roster_mandates.c


_later = roster_periods.alias("later")
_member_id: Any = bindparam("member_id", type_=Text)
_HELD = (
    select(_mandates.member_id, _periods.left_at, TODAY.label("today"))
    .join(roster_periods, _periods.period_id == _mandates.period_id)
    .where(
        _mandates.subject == bindparam("subject"),
        or_(_member_id.is_(None), _mandates.member_id == _member_id),
        grants(roster_mandates),
        is_valid_at(roster_mandates, NOW),
        or_(
            bindparam("earlier", type_=Boolean),
            ~exists().where(
                _later.c.member_id == _periods.member_id,
                _later.c.entered_version > _periods.entered_version,
            ),
        ),
    )
    .distinct()
)


async def represented(
    db: Reader,
    subject: Subject,
    scope: Grant,
    member_id: str | None = None,
    after_exit: str | None = None,
    *,
    earlier: bool = False,
    concerned: Concerned | None = None,
) -> list[str]:
    """The ids of the members for which ``subject`` has a valid mandate with ``scope``. ``member_id``: look only for this one.

    Only mandates of a unit's latest membership count, or also those of earlier ones (``earlier``). After a membership has ended,
    they are accepted until the end of the rulebook term ``after_exit``, or not at all if it is None. Later, only those
    of the units that are still ``concerned`` count.
    """
    held = await db.rows(
        _HELD, member_id=member_id, subject=subject, earlier=earlier, **needing(scope)
    )
    members = [row.member_id for row in held if row.left_at is None]
    if after_exit is not None and len(members) < len(held):
        term = (await rulebook_in_force(db)).term(after_exit)
        members += [
            row.member_id
            for row in held
            if row.left_at is not None
            and term.last_day(civil_day(row.left_at, db.zone)) >= row.today
        ]
        if concerned and (gone := [row.member_id for row in held if row.member_id not in members]):
            members += await concerned(db, gone)
    return list(dict.fromkeys(members))


def represented_members(
    after_exit: str | None = None, concerned: Concerned | None = None
) -> Represented:
    """The value of ``Service.represented`` for a service with a roster.

    ``after_exit`` is the rulebook term for routes that former members can use.
    """
    return lambda db, subject, scope, former, member_id: represented(
        db,
        subject,
        scope,
        member_id,
        after_exit if former else None,
        earlier=former is Former.EARLIER,
        concerned=concerned,
    )

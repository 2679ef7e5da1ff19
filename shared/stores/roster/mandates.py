"""Queries for the members that a caller is authorized to represent.

They read the mandates (authorizations) in the roster, the service's local copy of the member register.
"""

from collections.abc import Awaitable, Callable, Sequence
from datetime import timedelta
from typing import Any

from sqlalchemy import (
    Boolean,
    ColumnElement,
    FromClause,
    Text,
    and_,
    any_,
    bindparam,
    exists,
    literal,
    or_,
    select,
)

from shared.db.sql_time import NOW, TODAY
from shared.db.transaction import Reader
from shared.kernel.actor import READS_ALL, FormerMemberAccess, Grant, Scope, Subject
from shared.kernel.time_limits import civil_day
from shared.stores.roster.roster import (
    MISTAKE,
    is_annulled,
    latest_real_version,
    roster_mandates,
    roster_periods,
)
from shared.stores.rulebook.rulebooks import rulebook_in_force

Represented = Callable[
    [Reader, Subject, Grant, FormerMemberAccess, str | None], Awaitable[Sequence[str]]
]
"""Callback that returns the ids of the members that a user may represent with a given scope.

``FormerMemberAccess`` selects which mandates of former members are also accepted. The last argument restricts the search to one
member id, unless it is None.
"""

OpenBusinessFilter = Callable[[Reader, Sequence[str]], Awaitable[Sequence[str]]]
"""Callback that filters former members' ids down to those that still have open business with the service."""

ACCESS_AFTER_NOTIFICATION = timedelta(days=90)
"""How long a former member retains read access after a late notification, even if its regular access has expired."""


def is_valid_at(mandates: FromClause, at: Any) -> ColumnElement[bool]:
    """Return a SQL condition that is true if the mandate (a representative's authorization) is valid at time ``at``."""
    mandate = mandates.c
    return and_(
        mandate.valid_from <= at,
        or_(mandate.valid_until.is_(None), mandate.valid_until > at),
        or_(mandate.removed_at.is_(None), mandate.removed_at > at),
    )


def grants_scope(mandates: FromClause) -> ColumnElement[bool]:
    """Return a SQL condition that is true if the mandate grants the required scope.

    Build its bind parameters with ``grant_params``.
    """
    return or_(
        mandates.c.scopes.bool_op("&&")(bindparam("scopes")),
        and_(mandates.c.reads_all, bindparam("to_read", type_=Boolean)),
    )


def grant_params(grant: Grant) -> dict[str, Any]:
    """Return the bind parameters that make the ``grants_scope`` SQL condition require ``grant``."""
    to_read = grant == READS_ALL
    return {"scopes": [] if to_read else [grant, Scope.ALL], "to_read": to_read}


def has_mandate(periods: FromClause, scope: Scope) -> ColumnElement[bool]:
    """Return a SQL condition that is true if anyone holds a valid mandate with ``scope`` from a row of ``periods``."""
    mandate = roster_mandates.c
    return exists().where(
        mandate.member_id == periods.c.member_id,  # for the index
        mandate.period_id == periods.c.period_id,
        mandate.scopes.bool_op("&&")(literal([scope, Scope.ALL], mandate.scopes.type)),
        is_valid_at(roster_mandates, NOW),
    )


_periods = roster_periods.c
_mandates = roster_mandates.c


_IS_IN_FORCE = and_(
    grants_scope(roster_mandates),
    is_valid_at(roster_mandates, NOW),
    _periods.ending.is_distinct_from(MISTAKE),
)
_IS_CURRENT_MEMBER = _periods.left_version.is_(None)

_member_id: Any = bindparam("member_id", type_=Text)
_HELD_MANDATES = (
    select(_mandates.member_id, _periods.left_at, TODAY.label("today"))
    .join(roster_periods, _periods.period_id == _mandates.period_id)
    .where(
        _mandates.subject == bindparam("subject"),
        or_(_member_id.is_(None), _mandates.member_id == _member_id),
        _IS_IN_FORCE,
        or_(
            _IS_CURRENT_MEMBER,  # spares current members the subqueries
            _periods.entered_version == latest_real_version(_periods.member_id),
            and_(bindparam("earlier", type_=Boolean), ~is_annulled(_periods.period_id)),
        ),
    )
    .distinct()
)


async def find_represented_members(
    db: Reader,
    subject: Subject,
    scope: Grant,
    member_id: str | None = None,
    after_exit: str | None = None,
    *,
    earlier: bool = False,
    concerned: OpenBusinessFilter | None = None,
) -> list[str]:
    """Return the ids of the members for which ``subject`` holds a valid mandate (authorization) with ``scope``.

    ``member_id`` restricts the search to one member. Only mandates from a unit's latest membership count, unless
    ``earlier`` is True.

    After a membership has ended, its mandates are accepted for the period that the rulebook defines under the key
    ``after_exit``, or not at all if that is None. Beyond that period, they count only for the units that the
    ``concerned`` callback returns.
    """
    mandates = await db.rows(
        _HELD_MANDATES, member_id=member_id, subject=subject, earlier=earlier, **grant_params(scope)
    )
    if mandates:
        # This saves `read_today` a query.
        db.known_today = mandates[0].today

    member_ids = [row.member_id for row in mandates if row.left_at is None]
    has_former_members = len(member_ids) < len(mandates)
    if after_exit is not None and has_former_members:
        access_period = (await rulebook_in_force(db)).term(after_exit)
        member_ids += [
            row.member_id
            for row in mandates
            if row.left_at is not None
            and access_period.last_day(civil_day(row.left_at, db.zone)) >= row.today
        ]

        expired_ids = [row.member_id for row in mandates if row.member_id not in member_ids]
        if concerned and expired_ids:
            member_ids += await concerned(db, expired_ids)

    return list(dict.fromkeys(member_ids))


_OF_CURRENT_MEMBERS = (
    select(_mandates.representative_id, _mandates.member_id)
    .join(roster_periods, _periods.period_id == _mandates.period_id)
    .where(_mandates.representative_id == any_(bindparam("ids")), _IS_IN_FORCE, _IS_CURRENT_MEMBER)
)


async def valid_mandates_of_members(
    db: Reader, representative_ids: Sequence[str], scope: Grant
) -> dict[str, str]:
    """Return the member's id for each of these mandates that is valid, grants ``scope`` and is of a current member.

    This answers the usual case for many people at once. Ask ``find_represented_members`` about the others.
    """
    rows = await db.rows(_OF_CURRENT_MEMBERS, ids=representative_ids, **grant_params(scope))
    return {row.representative_id: row.member_id for row in rows}


_PERIODS_WITH_MANDATE = (
    select(_periods.member_id, _periods.left_at, TODAY.label("today"))
    .join(roster_mandates, _periods.period_id == _mandates.period_id)
    .where(
        _mandates.member_id == any_(bindparam("member_ids")),
        grants_scope(roster_mandates),
        is_valid_at(roster_mandates, NOW),
        _periods.entered_version == latest_real_version(_periods.member_id),
    )
    .distinct()
)


async def represented_among(
    db: Reader, member_ids: Sequence[str], scope: Scope, after_exit: str
) -> set[str]:
    """Return those of the units for which anyone holds a valid mandate with ``scope`` from their latest membership.

    A former member's mandates count for the period that the rulebook defines under the key ``after_exit``.
    """
    periods = await db.rows(_PERIODS_WITH_MANDATE, member_ids=member_ids, **grant_params(scope))
    represented = {period.member_id for period in periods if period.left_at is None}

    if ended := [period for period in periods if period.left_at is not None]:
        term = (await rulebook_in_force(db)).term(after_exit)
        represented |= {
            period.member_id
            for period in ended
            if term.last_day(civil_day(period.left_at, db.zone)) >= period.today
        }
    return represented


def represented_lookup(
    after_exit: str | None = None, concerned: OpenBusinessFilter | None = None
) -> Represented:
    """Build the ``Service.represented`` callback, which looks up the members that a caller may represent.

    This is for services with a local copy of the member register. ``after_exit`` is the rulebook key of the period
    during which former members can still use the routes that are open to them.
    """
    return lambda db, subject, scope, former, member_id: find_represented_members(
        db,
        subject,
        scope,
        member_id=member_id,
        after_exit=after_exit if former else None,
        earlier=former is FormerMemberAccess.EARLIER,
        concerned=concerned,
    )

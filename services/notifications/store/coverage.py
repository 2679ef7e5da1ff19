"""Which representatives read a notice, and get it by e-mail. ``domain/coverage.py`` has the rule.

People also read the notices about their own mandates. A system reads all notices of its unit, because its webhooks lead to
them, and it can have no other scope than ``circulars``.
"""

from typing import Any

from sqlalchemy import (
    ColumnElement,
    String,
    Text,
    and_,
    any_,
    bindparam,
    case,
    cast,
    exists,
    func,
    literal,
    or_,
    select,
    true,
)

from services.notifications.domain.coverage import OTHERWISE, SCOPES
from services.notifications.domain.endpoint import MAILTO
from services.notifications.store.email_tables import machine_mandates
from services.notifications.store.tables import notices
from shared.db.base import IdText, SubjectText
from shared.db.mandates import is_valid_at
from shared.db.roster import roster_mandates, roster_periods
from shared.db.statements import NOW
from shared.kernel.actor import Scope

_NEEDED = case(
    *((notices.c.kind.startswith(start), literal(scope.value, String)) for start, scope in SCOPES),
    else_=literal(OTHERWISE.value, String),
)
_ISSUER = bindparam("issuer", type_=Text)


def _is_machine(mandate: Any) -> ColumnElement[bool]:
    ids = select(machine_mandates.c.representative_id)
    found: ColumnElement[bool] = mandate.representative_id.in_(ids)
    return found


def _is_full(mandate: Any) -> ColumnElement[bool]:
    return literal(Scope.ALL.value, String) == any_(mandate.scopes)


def _is_of_latest_membership(mandates: Any) -> ColumnElement[bool]:
    latest = (
        select(roster_periods.c.period_id)
        .where(roster_periods.c.member_id == mandates.c.member_id)
        .order_by(roster_periods.c.entered_version.desc())
        .limit(1)
        .correlate(mandates)
    )
    found: ColumnElement[bool] = mandates.c.period_id == latest.scalar_subquery()
    return found


def is_covered(*, earlier: bool) -> ColumnElement[bool]:
    """SQL: ``subject`` may read a row of ``notices`` for ``member_id``. ``earlier``: by a mandate of an earlier membership.

    No subquery depends on the notice, so PostgreSQL reads the mandates once for a whole inbox.
    """
    mandates = roster_mandates.alias("held")
    c = mandates.c
    held = and_(
        c.subject == bindparam("subject", type_=SubjectText),
        c.member_id == bindparam("member_id", type_=IdText),
        is_valid_at(mandates, NOW),
        true() if earlier else _is_of_latest_membership(mandates),
    )
    scopes = func.array(select(func.unnest(c.scopes)).where(held).scalar_subquery())
    ids = func.array(select(c.representative_id).where(held).scalar_subquery())
    return or_(
        exists().where(held, or_(_is_full(c), _is_machine(c))),
        any_(scopes) == _NEEDED,
        notices.c.about_id == any_(ids),
    )


def _has_address(mandates: Any) -> ColumnElement[bool]:
    """SQL: a row of ``mandates`` is valid, and its holder is a person whom ``issuer`` knows by address."""
    subject = cast(mandates.c.subject, Text)
    return and_(
        func.starts_with(subject, _ISSUER + " "),
        subject.contains("@"),
        is_valid_at(mandates, NOW),
        ~_is_machine(mandates.c),
        _is_of_latest_membership(mandates),
    )


def gets_letter(mandates: Any) -> ColumnElement[bool]:
    """SQL: the holder of a row of ``mandates`` gets e-mail about a row of ``notices``, if the member is an addressee."""
    c = mandates.c
    covers = or_(_is_full(c), any_(c.scopes) == _NEEDED, notices.c.about_id == c.representative_id)
    return and_(covers, _has_address(mandates))


def is_for_others(endpoints: Any) -> ColumnElement[bool]:
    """SQL: a contact address is that of a person whose mandate does not cover a row of ``notices``, and a colleague gets it."""
    own, other = roster_mandates.alias("own"), roster_mandates.alias("other")
    address = func.lower(func.substr(endpoints.c.url, len(MAILTO) + 1))
    is_uncovered = exists().where(
        own.c.member_id == endpoints.c.member_id,
        cast(own.c.subject, Text) == _ISSUER + " " + address,
        _has_address(own),
        ~gets_letter(own),
    )
    has_reader = exists().where(other.c.member_id == endpoints.c.member_id, gets_letter(other))
    return and_(is_uncovered, has_reader)

"""Who joined, left and was renamed in a time, as known now. The units are those that the figures count."""

from typing import Any

from sqlalchemy import Select, Text, and_, cast, func, literal, null, or_, select, union_all

from services.membership.domain.bulletin import MovementKind
from services.membership.store.register import HAS_EFFECT, particulars_on
from services.membership.store.tables import endings, members, particulars, periods
from shared.db.figures import FROM_DAY, TO_DAY
from shared.db.statements import TODAY

_NOTHING = cast(null(), Text)
_ENDING = select(endings.c.kind).where(endings.c.id == periods.c.ending_id).scalar_subquery()


def _moved(kind: MovementKind, on: Any, version: Any, ending: Any) -> Select[Any]:
    return select(
        literal(kind.value, Text).label("kind"),
        on.label("on"),
        version.label("version"),
        periods.c.member_id,
        *particulars.c["legal_name_zh", "legal_name_en"],
        _NOTHING.label("former_name_zh"),
        _NOTHING.label("former_name_en"),
        cast(ending, Text).label("ending"),
    ).where(particulars_on(on))


def _former(name: Any) -> Any:
    return func.lag(name).over(
        partition_by=particulars.c.member_id, order_by=particulars.c.valid_from
    )


_names = (
    select(
        particulars,
        _former(particulars.c.legal_name_zh).label("former_zh"),
        _former(particulars.c.legal_name_en).label("former_en"),
    )
    .where(
        HAS_EFFECT,
        # A name that was replaced from its first day on was a slip, and no unit has borne it.
        particulars.c.valid_until.is_distinct_from(particulars.c.valid_from),
    )
    .subquery()
).c
_RENAMED = select(
    literal(MovementKind.RENAMED.value, Text),
    *_names["valid_from", "entered_version", "member_id", "legal_name_zh", "legal_name_en"],
    *_names["former_zh", "former_en"],
    _NOTHING,
).where(
    _names.valid_from <= TODAY,
    or_(
        _names.legal_name_zh != _names.former_zh,
        # A unit without an English name has its Chinese one there. The first translation is no new name.
        and_(_names.legal_name_en != _names.former_en, _names.former_en != _names.former_zh),
    ),
)
_all = union_all(
    _moved(MovementKind.JOINED, periods.c.opened_on, periods.c.opened_version, null()),
    _moved(MovementKind.CEASED, periods.c.ended_on, periods.c.ended_version, _ENDING),
    _RENAMED,
).subquery()

REPORTED = (
    select(_all, members.c.identifier)
    .join(members, members.c.id == _all.c.member_id)
    .where(_all.c.on.between(FROM_DAY, TO_DAY))
    .order_by(*_all.c["on", "version", "kind"])
)
"""The changes from ``from_day`` to ``to_day``, each with the names of its day."""

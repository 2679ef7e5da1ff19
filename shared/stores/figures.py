"""SQL helpers for the statistics reported to the association's board. See ``shared.http.routes.figures``."""

from collections.abc import Mapping
from datetime import date
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Date,
    Integer,
    Select,
    Text,
    bindparam,
    cast,
    func,
    literal,
    null,
    select,
    union_all,
)

from shared.db.base import Instant
from shared.db.sql_time import TODAY

FROM_DAY = bindparam("from_day", type_=Date)
TO_DAY = bindparam("to_day", type_=Date)
SINCE = bindparam("since", type_=Instant)
UNTIL = bindparam("until", type_=Instant)
"""Bind parameters for the reporting period: its first and last date, and its start and end timestamps."""

Figures = Mapping[str, Select[int]]
"""Count queries by the name of the statistic. They use ``FROM_DAY``, ``TO_DAY``, ``SINCE`` and ``UNTIL``."""


def select_figures(figures: Figures) -> Select[Any]:
    """Combine the count queries in ``figures`` into a single SELECT with one labeled column each."""
    return select(*(count.scalar_subquery().label(name) for name, count in figures.items()))


def select_overdue(
    kind: str, role: str, due_on: ColumnElement[date], officer: ColumnElement[Any] | None = None
) -> Select[str, str, str, date]:
    """Build one part of a service's overdue work: a row for each late item. Add the conditions with ``where``.

    ``role`` is responsible for the items that have no ``officer``.
    """
    return select(
        literal(kind, Text).label("kind"),
        literal(role, Text).label("role"),
        cast(officer if officer is not None else null(), Text).label("officer"),
        due_on.label("due_on"),
    )


def sum_up_overdue(*parts: Select[str, str, str, date]) -> Select[Any]:
    """Build the query for the number of late items and the longest delay, by kind and officer."""
    late = union_all(*parts).subquery().c
    groups = late["kind", "role", "officer"]
    days = cast(TODAY - func.min(late.due_on), Integer).label("longest_days")
    return select(*groups, func.count().label("late"), days).group_by(*groups).order_by(*groups)

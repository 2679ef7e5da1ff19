"""SQL helpers for the statistics reported to the association's board. See ``shared.http.routes.figures``."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy import Date, Select, bindparam, select

from shared.db.base import Instant

FROM_DAY, TO_DAY = bindparam("from_day", type_=Date), bindparam("to_day", type_=Date)
SINCE, UNTIL = bindparam("since", type_=Instant), bindparam("until", type_=Instant)
"""Bind parameters for the reporting period: its first and last date, and its start and end timestamps."""

Figures = Mapping[str, Select[int]]
"""Count queries by the name of the statistic. They use ``FROM_DAY``, ``TO_DAY``, ``SINCE`` and ``UNTIL``."""


def select_figures(figures: Figures) -> Select[Any]:
    """Combine the count queries in ``figures`` into a single SELECT with one labeled column each."""
    return select(*(count.scalar_subquery().label(name) for name, count in figures.items()))

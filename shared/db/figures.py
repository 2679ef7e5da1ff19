"""The parameters of the counts for the board, see ``shared.http.routes.figures``."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy import Date, Select, bindparam, select

from shared.db.base import Instant

FROM_DAY, TO_DAY = bindparam("from_day", type_=Date), bindparam("to_day", type_=Date)
SINCE, UNTIL = bindparam("since", type_=Instant), bindparam("until", type_=Instant)
"""SQL: the first and the last day that is counted, and the instants at which they begin and end."""

Figures = Mapping[str, Select[int]]
"""The counts by name. Their statements use these parameters."""


def counted(figures: Figures) -> Select[Any]:
    """One query for all ``figures``."""
    return select(*(count.scalar_subquery().label(name) for name, count in figures.items()))

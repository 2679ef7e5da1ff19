"""SQL expressions for the current time and day of the procedure clock."""

from sqlalchemy import Date, bindparam, cast, func, select

from shared.db.base import Instant

NOW = func.coalesce(bindparam("now", type_=Instant), select(func.procedure_now()).scalar_subquery())
"""SQL: ``Transaction.now``, or the procedure clock if there is no transaction. ``Reader`` supplies the parameter."""

TODAY = cast(func.timezone(bindparam("zone"), NOW), Date)
"""SQL: the calendar day of ``NOW`` in the time zone of the organ. ``Reader`` supplies the parameters."""

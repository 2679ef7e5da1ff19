"""SQL expressions for the current time and date on the procedure clock (database time, which tests can advance)."""

from sqlalchemy import Date, bindparam, cast, func, select

from shared.db.base import Instant

NOW = func.coalesce(bindparam("now", type_=Instant), select(func.procedure_now()).scalar_subquery())
"""SQL expression for the current time: ``Transaction.now``, or ``procedure_now()`` outside a transaction.

``Reader`` supplies the bind parameter.
"""

TODAY = cast(func.timezone(bindparam("zone"), NOW), Date)
"""SQL expression for the current date in the association's time zone. ``Reader`` supplies the bind parameters."""

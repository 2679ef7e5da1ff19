"""Classifies database errors, and keeps row values out of them."""

from asyncpg import InternalClientError, PostgresError
from sqlalchemy import ExceptionContext
from sqlalchemy.exc import DBAPIError

DISK_FULL = "53100"
LOCK_NOT_AVAILABLE = "55P03"


def driver_error(error: BaseException) -> BaseException:
    """The exception of asyncpg if SQLAlchemy has wrapped one in ``error``, otherwise ``error``."""
    return error.driver_exception if isinstance(error, DBAPIError) else error


def sqlstate_of(error: BaseException) -> str:
    """PostgreSQL's error code, or an empty string if the error has none."""
    return getattr(driver_error(error), "sqlstate", None) or ""


def is_invalid_value(error: DBAPIError) -> bool:
    """True if PostgreSQL or asyncpg rejects the values of the statement, so that a retry would fail too."""
    return isinstance(driver_error(error), ValueError) or sqlstate_of(error).startswith("22")


def handle_error(context: ExceptionContext) -> None:
    """A listener for SQLAlchemy's ``handle_error`` event.

    It removes PostgreSQL's DETAIL, which can quote a row and would be logged with the chained exception. ``hide_parameters``
    does not cover that.
    """
    cause = context.original_exception.__cause__
    if isinstance(cause, PostgresError):
        cause.detail = None
    elif isinstance(cause, InternalClientError):  # the server is closing the connection
        context.is_disconnect = True

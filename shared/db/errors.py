"""Classification of database errors, and removal of row values from their messages."""

from asyncpg import InternalClientError, PostgresError
from sqlalchemy import ExceptionContext
from sqlalchemy.exc import DBAPIError

DEADLOCK_DETECTED = "40P01"
DISK_FULL = "53100"
LOCK_NOT_AVAILABLE = "55P03"
READ_ONLY = "25006"


def driver_error(error: BaseException) -> BaseException:
    """Return the asyncpg exception wrapped in a SQLAlchemy error, or ``error`` itself if it is not a wrapper."""
    return error.driver_exception if isinstance(error, DBAPIError) else error


def sqlstate_of(error: BaseException) -> str:
    """Return the error's SQLSTATE code, or an empty string if it has none."""
    return getattr(driver_error(error), "sqlstate", None) or ""


def is_invalid_value(error: DBAPIError) -> bool:
    """Check whether PostgreSQL or asyncpg rejected the statement's values, in which case a retry would fail too."""
    return isinstance(driver_error(error), ValueError) or sqlstate_of(error).startswith("22")


def handle_error(context: ExceptionContext) -> None:
    """Strip PostgreSQL's DETAIL from errors and detect disconnects (a SQLAlchemy ``handle_error`` listener).

    DETAIL can quote a row and would be logged with the chained exception. ``hide_parameters`` does not cover it.

    A server that refuses to write has been demoted. New connections to the same address can reach the new primary.
    """
    cause = context.original_exception.__cause__
    if isinstance(cause, PostgresError):
        cause.detail = None
        context.is_disconnect = context.is_disconnect or sqlstate_of(cause) == READ_ONLY
    elif isinstance(cause, InternalClientError):  # the server is closing the connection
        context.is_disconnect = True

"""Converts a PostgreSQL URL, as a provider or libpq writes it, for SQLAlchemy and for asyncpg."""

from inspect import signature
from urllib.parse import urlencode

import asyncpg
from sqlalchemy import URL, make_url

_ONLY_IN_DSN = ("sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword", "sslcrl")
"""The options of libpq that asyncpg reads from a connection string, but does not take as arguments."""


def unsupported_options(url: str) -> list[str]:
    """Return the query parameters with which every connection would fail, such as ``channel_binding``."""
    of_dialect = ("prepared_statement_cache_size", "async_fallback")
    known = {*_ONLY_IN_DSN, *signature(asyncpg.connect).parameters, *of_dialect}
    return sorted(make_url(url).query.keys() - known)


def engine_url(url: str) -> URL:
    """Return the URL for ``create_async_engine``, which passes each query parameter to asyncpg as an argument."""
    parsed = make_url(url).set(drivername="postgresql+asyncpg")
    options = {name: value for name, value in parsed.query.items() if name in _ONLY_IN_DSN}
    if not options:
        return parsed
    dsn = f"postgresql://?{urlencode(options, doseq=True)}"
    return parsed.difference_update_query(options).update_query_dict({"dsn": dsn})


def asyncpg_url(url: str) -> str:
    """Return the URL for ``asyncpg.connect``."""
    address, mark, query = url.replace("+asyncpg://", "://", 1).partition("?")
    options = (f"sslmode={one[4:]}" if one.startswith("ssl=") else one for one in query.split("&"))
    return f"{address}{mark}{'&'.join(options)}"

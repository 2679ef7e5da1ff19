"""Parses a PostgreSQL URL, as a provider, libpq or SQLAlchemy writes it.

Several servers can be listed before the path (``@db1,db2:5433/name``), or in the query
(``@/name?host=db1:5432&host=db2:5433``).
"""

import re
from inspect import signature
from typing import NamedTuple
from urllib.parse import unquote

import asyncpg
from sqlalchemy import URL, make_url

DRIVER_ARGUMENTS = frozenset(signature(asyncpg.connect).parameters)
DIALECT_OPTIONS = ("prepared_statement_cache_size", "async_fallback")

_TLS_OPTIONS = ("sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword", "sslcrl")
_URL_PARTS = re.compile(r"([^:]+://(?:[^:/]*(?::[^@]*)?@)?)([^/?]*)(.*)", re.DOTALL)
"""The scheme with the user and password, the servers, and the rest."""

_HOST_AND_PORT = re.compile(r"(\[.*\]|[^:/]*):([^:]*)")


class DatabaseAddress(NamedTuple):
    """A host name or socket folder, and a port. None stands for the driver's default."""

    host: str | None
    port: int | None


def parse_url(url: str) -> URL:
    """Parse a URL. A list of servers is moved into the query. Raises ``ArgumentError`` or ``ValueError``."""
    parts = _URL_PARTS.fullmatch(url)
    if parts is None or "," not in parts[2]:
        return make_url(url)

    scheme_and_user, hosts, rest = parts.groups()
    if "@" in hosts:
        raise ValueError("an @ in the password must be written as %40")
    return make_url(scheme_and_user + rest).update_query_dict({"host": unquote(hosts)})


def servers_of(url: URL) -> list[DatabaseAddress]:
    """Return the servers of a parsed URL, in their order. Raises ``ValueError`` for an invalid port."""
    hosts = _query_values(url, "host") or [unquote(url.host or "")]
    ports = _query_values(url, "port") or [str(url.port or "")]
    if len(ports) == 1:
        ports *= len(hosts)

    return [_parse_server(host, port) for host, port in zip(hosts, ports, strict=True)]


def _query_values(url: URL, name: str) -> list[str]:
    return [part for value in url.normalized_query.get(name, ()) for part in value.split(",")]


def _parse_server(host: str, port: str) -> DatabaseAddress:
    if with_port := _HOST_AND_PORT.fullmatch(host):
        host, port = with_port.groups()
    return DatabaseAddress(host.strip("[]") or None, int(port) if port else None)


def unsupported_options(url: str) -> list[str]:
    """Return the query parameters that a service's URL must not have, such as ``channel_binding``."""
    known = {*_TLS_OPTIONS, *DRIVER_ARGUMENTS, *DIALECT_OPTIONS}
    return sorted(parse_url(url).query.keys() - known)

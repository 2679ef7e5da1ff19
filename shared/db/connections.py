"""Opens every connection to PostgreSQL, so that all of them find the primary and notice a dead machine."""

import asyncio
import socket
from collections.abc import Coroutine
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import asyncpg
from pydantic_settings import BaseSettings, SettingsConfigDict
from sqlalchemy import URL
from sqlalchemy.ext.asyncio import AsyncEngine, create_async_engine

from shared.database_urls import (
    DIALECT_OPTIONS,
    DRIVER_ARGUMENTS,
    DatabaseAddress,
    parse_url,
    servers_of,
)
from shared.settings import own_ca_file

CONNECT_SECONDS = 5
"""How long each of several servers can take to accept a connection."""

SILENCE_SECONDS = 15
"""How long a server's machine can be silent before its connections are closed."""

TCP_OPTIONS = {
    "TCP_KEEPIDLE": 5,
    "TCP_KEEPINTVL": 5,
    "TCP_KEEPCNT": 2,
    "TCP_USER_TIMEOUT": SILENCE_SECONDS * 1000,
}

_SERVER_UNUSABLE = (
    OSError,  # includes a timeout
    asyncpg.CannotConnectNowError,
    asyncpg.PostgresConnectionError,
    asyncpg.TargetServerAttributeNotMatched,
)

_last_used: dict[tuple[DatabaseAddress, ...], DatabaseAddress] = {}
"""For each list of servers, the one that last accepted a connection of this process."""


class LibpqSettings(BaseSettings):
    """The standard variables with which asyncpg configures TLS."""

    model_config = SettingsConfigDict(env_prefix="PG")

    sslmode: str = ""
    sslrootcert: str = ""


def create_engine(
    url: str, driver_options: dict[str, Any] | None = None, **options: Any
) -> AsyncEngine:
    """Create a SQLAlchemy engine that opens its connections with ``connect``."""
    engine_url = parse_url(url).set(drivername="postgresql+asyncpg")
    if len(servers_of(engine_url)) > 1:  # SQLAlchemy refuses some forms of the list
        engine_url = engine_url.difference_update_query(["host", "port"])

    async def open_connection(**_from_engine_url: Any) -> asyncpg.Connection:
        return await connect(url, **(driver_options or {}))

    return create_async_engine(
        engine_url, connect_args={"async_creator_fn": open_connection}, **options
    )


async def connect(url: str, **options: Any) -> asyncpg.Connection:
    """Connect to the server in ``url``, or to the one of several that accepts writes.

    ``options`` are arguments of ``asyncpg.connect``. Each server gets its own timeout, because asyncpg would spend all
    of it on a silent one.
    """
    parsed = parse_url(url)
    servers = tuple(servers_of(parsed))
    arguments = _driver_arguments(parsed) | options
    if len(servers) == 1:
        return await _connect_to(servers[0], arguments)

    arguments["timeout"] = CONNECT_SECONDS
    arguments.setdefault("target_session_attrs", "read-write")
    failures = []
    last_used_first = sorted(servers, key=lambda server: server != _last_used.get(servers))
    for server in last_used_first:
        try:
            connection = await _connect_to(server, arguments)
        except _SERVER_UNUSABLE as error:
            failures.append(f"{server.host}: {str(error) or 'no answer'}")
        else:
            _last_used[servers] = server
            return connection

    raise ConnectionError(f"no database server is usable. {'; '.join(failures)}")


async def _connect_to(server: DatabaseAddress, arguments: dict[str, Any]) -> asyncpg.Connection:
    connection = await asyncpg.connect(host=server.host, port=server.port, **arguments)
    _detect_silence(socket_of(connection))
    return connection


def _driver_arguments(url: URL) -> dict[str, Any]:
    """Convert all of a URL but its servers. asyncpg takes some options as arguments, and the others in a DSN."""
    ignored = ("host", "port", "timeout", *DIALECT_OPTIONS)
    query = {
        name: values[-1] for name, values in url.normalized_query.items() if name not in ignored
    }
    if _lacks_ca(query) and (ca_file := own_ca_file()):
        query["sslrootcert"] = ca_file

    in_dsn = {name: value for name, value in query.items() if name not in DRIVER_ARGUMENTS}
    return {
        "dsn": f"postgresql://?{urlencode(in_dsn)}",
        "user": url.username or None,
        "password": url.password or None,
        "database": url.database or None,
        **{name: value for name, value in query.items() if name in DRIVER_ARGUMENTS},
    }


def _lacks_ca(query: dict[str, str]) -> bool:
    """Check whether the server's certificate must be verified, and asyncpg would find no CA for that."""
    libpq = LibpqSettings()
    mode = query.get("ssl") or query.get("sslmode") or libpq.sslmode
    names_ca = bool(libpq.sslrootcert or query.keys() & {"sslrootcert", "service"})
    if not mode.startswith("verify") or names_ca:
        return False

    try:
        return not (Path.home() / ".postgresql" / "root.crt").exists()
    except RuntimeError, OSError:  # the user has no home folder, or cannot read it
        return True


def socket_of(connection: asyncpg.Connection) -> socket.socket:
    """Return a connection's socket. asyncpg has neither keepalive options nor a public way to get it."""
    driver_socket: socket.socket = connection._transport.get_extra_info("socket")  # noqa: SLF001
    return driver_socket


def _detect_silence(connection: socket.socket) -> None:
    """Make the kernel close the connection if the other machine is silent. A slow statement is not affected."""
    if connection.family == socket.AF_UNIX:
        return

    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for name, value in TCP_OPTIONS.items():
        if hasattr(socket, name):  # only Linux has all of them
            connection.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)


async def send_patiently(
    connection: asyncpg.Connection, url: str, sending: Coroutine[Any, Any, None]
) -> None:
    """Run ``sending``, which writes much to ``connection``, for as long as the server's machine is alive.

    The kernel's time limit would also end a connection whose server is only slow to read. So an idle connection to ``url``
    watches the machine instead. Raises ``ConnectionError`` if either ends, which asyncpg's COPY would not notice.
    """
    watcher = await connect(url)
    await watcher.execute("SET idle_session_timeout = 0")

    is_lost = asyncio.Event()
    for watched in (connection, watcher):
        watched.add_termination_listener(lambda _connection: is_lost.set())
    _lift_time_limit(socket_of(connection))

    sender = asyncio.create_task(sending)
    loss = asyncio.create_task(is_lost.wait())
    try:
        await asyncio.wait([sender, loss], return_when=asyncio.FIRST_COMPLETED)
        if not sender.done():
            connection.terminate()
            raise ConnectionError("the connection to PostgreSQL was lost")

        sender.result()
        _detect_silence(socket_of(connection))
    finally:
        sender.cancel()
        loss.cancel()
        await asyncio.gather(sender, loss, return_exceptions=True)
        watcher.terminate()


def _lift_time_limit(connection: socket.socket) -> None:
    if connection.family != socket.AF_UNIX and hasattr(socket, "TCP_USER_TIMEOUT"):
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 0)

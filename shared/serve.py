"""Runs one service, connected to RabbitMQ: ``python -m services.<name>``."""

import argparse
import asyncio
import gc
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import uvicorn
from fastapi import FastAPI
from sqlalchemy import text
from starlette.types import ASGIApp
from uvicorn.supervisors import Multiprocess

from shared import logs
from shared.db.database import Database
from shared.http.docs.site import docs_routes
from shared.http.server.framing import Framing
from shared.http.server.metrics import count_together
from shared.messaging.rabbit import RabbitBus
from shared.service import ALL_PARTS, Part, Service, create_app
from shared.settings import ending_if_refused
from shared.tracing import export_traces

IS_ADVANCED = text("SELECT EXISTS (SELECT FROM test_clock WHERE advance <> interval '0')")
"""Whether tests have advanced the procedure clock of a database."""

MEMORY = "/dev/shm"  # noqa: S108 - the folder in it is ours
"""Linux can write here in a container whose other files are read-only."""

GRACE_SECONDS = 30
SILENT_SECONDS = 60
"""When a worker process that does not answer is replaced. It imports its code before it answers."""

HEADER_BYTES = 128 * 1024
"""More than any client sends. The apps refuse much shorter headers, and say why."""

KEEP_ALIVE_SECONDS = 75
"""Longer than clients and gateways keep an idle connection. If the server closed it first, a request could be lost."""


def main(declare: Callable[[], Service], arguments: Sequence[str] | None = None) -> None:
    """Serve the declared service until SIGTERM. ``--parts`` selects the parts that each process runs."""
    options = options_in(arguments)
    parts = frozenset(Part(part) for part in options.parts.split(","))
    with ending_if_refused():
        service = declare()
        service.suite.broker()  # refuses an empty URL, which would mean a broker on this machine
        if service.suite.ca_file:
            service.suite.tls()  # refuses a file that it cannot read
        asyncio.run(refuse_advanced_clock(service))
    create = partial(standalone, declare, parts)
    address = {"host": options.host, "port": options.port}
    if options.workers == 1:
        server(create(), **address).run()
    else:
        logs.configure(json=service.suite.log_json)  # this process says which worker has ended
        config = _config(create, workers=options.workers, **address)
        with TemporaryDirectory(dir=MEMORY if Path(MEMORY).is_dir() else None) as folder:
            count_together(folder)
            Multiprocess(config, [config.bind_socket()]).run()


def options_in(arguments: Sequence[str] | None) -> argparse.Namespace:
    """The options in ``arguments``, by default those of this process."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--host", default="127.0.0.1")
    parser.add_argument("--port", type=int, default=8000)
    parser.add_argument("--workers", type=int, default=1, help="the number of processes")
    parser.add_argument("--parts", default=",".join(ALL_PARTS), help=",".join(Part))
    return parser.parse_args(arguments)


async def refuse_advanced_clock(service: Service) -> None:
    """Raise ValueError in production if tests have advanced the clock of the database. Its deadlines would be wrong."""
    if service.suite.environment != "production":
        return
    url = service.settings.database_url.get_secret_value()
    database = Database(url, zone=service.suite.organ_zone, pool_size=1)
    try:
        async with database.read() as db:
            is_advanced = await db.value(IS_ADVANCED)
    finally:
        await database.close()
    if is_advanced:
        raise ValueError(
            "this database was used with GONGYUE_TEST_CLOCK, and production needs a new one"
        )


def standalone(declare: Callable[[], Service], parts: frozenset[Part] = ALL_PARTS) -> FastAPI:
    """The application of one service, with RabbitMQ and the documentation pages. Configures the log."""
    service = declare()
    logs.configure(json=service.suite.log_json)
    if service.suite.traces_url:
        export_traces(service.name, service.suite.traces_url)
    bus = RabbitBus(service.suite.broker())
    app = create_app(service, bus, parts=parts)
    app.router.routes.extend(docs_routes([app]))
    keep_what_exists()
    return app


def keep_what_exists() -> None:
    """Exempt all objects from garbage collection. Call it when the apps are ready: they live as long as the process.

    Otherwise, all requests wait for up to 0.25 s whenever Python looks through them.
    """
    gc.collect()
    gc.freeze()


def server(app: ASGIApp, *, host: str = "127.0.0.1", port: int = 0) -> uvicorn.Server:
    """A server for ``app`` in this process."""
    return uvicorn.Server(_config(lambda: app, host=host, port=port))


def _config(create: Callable[[], ASGIApp], **options: Any) -> uvicorn.Config:
    """The settings of all servers. ``create`` returns the app.

    uvicorn's faster parser, httptools, drops the body of a request that offers another protocol. Java's HTTP client always does.
    """
    return uvicorn.Config(
        partial(_framed, create),
        factory=True,
        loop="uvloop",
        http="h11",
        h11_max_incomplete_event_size=HEADER_BYTES,
        ws="none",
        lifespan="on",
        log_config=None,
        access_log=False,
        server_header=False,
        timeout_graceful_shutdown=GRACE_SECONDS,
        timeout_keep_alive=KEEP_ALIVE_SECONDS,
        timeout_worker_healthcheck=SILENT_SECONDS,
        **options,
    )


def _framed(create: Callable[[], ASGIApp]) -> ASGIApp:
    return Framing(create())

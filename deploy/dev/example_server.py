"""The server that ``make dev`` starts again after each change. It applies new migrations, and serves the example."""

import asyncio
import socket
from multiprocessing import parent_process

import sqlalchemy as sa
import uvloop
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from dotenv import set_key
from rich.console import Console

from deploy.dev import DATA
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.demo_runner import fill_example
from deploy.trial.example_folder import ExampleFolder
from deploy.trial.separate import as_environment
from deploy.trial.suite import SERVICES, EmbeddedSuite, prepare, serving
from shared import logs
from shared.service.app import open_database
from shared.service.declaration import Service
from shared.settings import exit_on_invalid_settings


def serve(listener: socket.socket) -> None:
    """Serve the example on ``listener`` until a signal, or until the reloader has ended."""
    logs.configure(json=False, level="WARNING")

    postgres = EmbeddedPostgres(DATA / "postgres")
    postgres.start_or_join()

    folder = ExampleFolder(DATA)
    if not folder.ids:  # there is no example yet, or loading it was interrupted
        postgres.drop_databases(SERVICES)

    with exit_on_invalid_settings():
        suite = prepare(postgres, port=listener, keys=DATA / "keys", is_demo=True)
    (DATA / "url").write_text(suite.url)
    for service in suite.services:
        _write_settings(service)

    uvloop.run(_serve_example(suite, folder))


def _write_settings(service: Service) -> None:
    """Save a service's settings for ``uvicorn --env-file``."""
    file = DATA / f"{service.name}.env"
    file.unlink(missing_ok=True)
    file.touch(mode=0o600)

    settings = as_environment(service.suite) | as_environment(service.settings)
    for name, value in sorted(settings.items()):
        set_key(file, name, value)


async def _serve_example(suite: EmbeddedSuite, folder: ExampleFolder) -> None:
    """Serve the example, loading it first if it is new, until the server or the reloader ends."""
    console = Console(soft_wrap=True, highlight=False)
    if folder.ids:  # an earlier run has loaded the example completely
        await folder.resume_clock(suite.services)
        suite.example.update(folder.ids)
    else:
        suite.is_loading.set()

    async with serving(suite) as server:
        if suite.is_loading.is_set():
            console.print("Preparing an example association. This takes up to a minute.")
            folder.mark(await fill_example(suite, console))
            suite.is_loading.clear()

        console.print(f"Gongyue is running at {suite.url} · reloads on changes · stop with Ctrl-C")
        console.print(f"Sign in: {suite.url}/sign-in?login_hint=registrar&to=/en/")
        for service in suite.services:
            console.print(await _describe_database(service))

        reloader = parent_process()
        while reloader and reloader.is_alive() and not server.done():
            await asyncio.to_thread(folder.record_heartbeat)
            await asyncio.wait([server], timeout=1)


async def _describe_database(service: Service) -> str:
    """Name the database's revision, and warn if its tables are not the declared ones."""

    def describe(connection: sa.Connection) -> str:
        context = MigrationContext.configure(connection)
        state = f"  {service.name} is migrated to {context.get_current_revision()}"
        if not compare_metadata(context, service.tables):
            return state
        return (
            f"[yellow]{state}, but its tables differ from the code. Run make migration. If you have edited or"
            " deleted a migration that was already applied, run make dev-fresh.[/]"
        )

    database = open_database(service)
    try:
        async with database.engine.connect() as connection:
            return await connection.run_sync(describe)
    finally:
        await database.close()

"""Implements ``make dev``: serves the example, and restarts the server whenever a source file changes.

This process holds PostgreSQL and the listening socket, so a request during a restart waits instead of failing. It
imports no service, and so survives any mistake in one.
"""

import multiprocessing
import signal
import socket
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from pathlib import Path

import typer
from watchfiles import Change, watch

from deploy.dev import CHECKOUT, DATA
from deploy.postgres.data_folder import PostgresUnavailable
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.example_folder import ExampleFolder

WATCHED_FOLDERS = ("services", "shared", "deploy")
STOP_SECONDS = 5


def main(port: int = 8000, fresh: bool = False) -> None:
    """Serve the example until Ctrl-C. With --fresh, start with a new one."""
    for number in (signal.SIGINT, signal.SIGTERM):  # a background job ignores SIGINT
        signal.signal(number, signal.default_int_handler)

    try:
        listener = socket.create_server(("127.0.0.1", port))
    except OSError:
        sys.exit(f"Port {port} is not free. Choose another: make dev port={port + 1}")

    typer.echo("Starting PostgreSQL and the services.")
    postgres = EmbeddedPostgres(DATA / "postgres")
    try:
        postgres.start()
    except PostgresUnavailable as error:
        sys.exit(f"gongyue does not start: {error}")

    with listener, postgres, suppress(KeyboardInterrupt):
        if fresh:
            # Without the example's ids, the server drops the databases and loads it again.
            ExampleFolder(DATA).mark({})

        changes = watch(*(CHECKOUT / folder for folder in WATCHED_FOLDERS))
        while True:
            with _running_server(listener):
                _report_changes(next(changes))


@contextmanager
def _running_server(listener: socket.socket) -> Iterator[None]:
    process = multiprocessing.get_context("spawn").Process(target=_serve, args=(listener,))
    process.start()
    try:
        yield
    finally:
        process.terminate()
        process.join(STOP_SECONDS)
        process.kill()
        process.join()


def _serve(listener: socket.socket) -> None:
    try:
        import_module("deploy.dev.example_server").serve(listener)
    except KeyboardInterrupt:
        pass
    except Exception:  # any mistake in the code that is being edited
        traceback.print_exc()
        sys.exit("The server has failed. Waiting for a file to change.")


def _report_changes(changes: set[tuple[Change, str]]) -> None:
    paths = {Path(path) for _change, path in changes}
    existing = {path for path in paths if path.exists()}  # editors also write temporary files
    files = sorted(path.name for path in existing or paths)
    typer.echo(f"Reloading after changes to {', '.join(files[:3])}")


if __name__ == "__main__":
    typer.run(main)

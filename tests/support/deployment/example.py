"""Run ``gongyue up`` as a subprocess. The demo data is built once per test run and copied for each use."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest

from deploy.postgres.data_folder import persistent_home
from tests.support.downloads import lock_folder
from tests.support.ports import free_port


def command(data: Path, *options: str) -> list[str]:
    return [sys.executable, "-u", "-m", "deploy.cli", "up", "--data", str(data), *options]


@contextmanager
def running(
    data: Path, *options: str, is_killed: bool = False, code: Path | None = None
) -> Iterator[httpx.Client]:
    """Run ``gongyue up`` for the duration of the block and yield an HTTP client for it.

    With ``is_killed``, the process is stopped with SIGKILL instead of SIGTERM. ``code`` is the folder of another release.
    """
    port = free_port()
    with subprocess.Popen(
        command(data, "--port", str(port), *options), cwd=code, stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            assert any("Gongyue is running" in line for line in process.stdout or ())
            url = (data / "url").read_text()
            with httpx.Client(
                base_url=url, follow_redirects=True, timeout=60, trust_env=False
            ) as visitor:
                yield visitor
        finally:
            process.kill() if is_killed else process.terminate()
            process.communicate()


def remove_postgres_files(data: Path) -> None:
    """Remove PostgreSQL's files, which are outside ``data`` if the tests run as root."""
    if (data / "postgres").is_symlink():
        shutil.rmtree((data / "postgres").resolve(), ignore_errors=True)


def copy_example(data: Path, folders: pytest.TempPathFactory) -> None:
    """Fill the directory ``data`` with a copy of the demo data that ``gongyue up --demo`` creates."""
    own = folders.getbasetemp()
    is_worker = "PYTEST_XDIST_WORKER" in os.environ  # noqa: TID251 - set by pytest-xdist
    shared = (own.parent if is_worker else own) / "example"
    with lock_folder(shared):
        if not (shared / "pgdata").exists():
            with running(shared, "--demo"):
                pass
            _copy(shared / "postgres" / "pgdata", shared)
            remove_postgres_files(shared)
    _copy(shared / "pgdata", persistent_home(data / "postgres"))
    _copy(shared / "keys", data)


def _copy(source: Path, folder: Path) -> None:
    """Copy ``source`` into ``folder`` with ``cp -a``, which preserves file ownership, unlike ``shutil``."""
    subprocess.run(["cp", "-a", source, folder], check=True)

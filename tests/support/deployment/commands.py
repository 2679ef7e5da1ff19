"""Runs the ``gongyue`` command in a subprocess."""

import asyncio
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from shared.service.declaration import Service


async def run_gongyue(*arguments: str, settings: Mapping[str, str] | None = None) -> str:
    """Run a ``gongyue`` command in a subprocess and return its output."""
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "deploy.cli", *arguments), env=settings, stdout=subprocess.PIPE
    )
    output, _ = await process.communicate()
    assert process.returncode == 0, output.decode()
    return output.decode()


def migrate(folder: Path, services: Sequence[Service], administrator: str) -> None:
    """Run ``gongyue migrate`` of the release in ``folder``."""
    urls = {
        f"{s.name.upper()}_DATABASE_URL": s.settings.database_url.get_secret_value()
        for s in services
    }
    command = [sys.executable, "-m", "deploy.cli", "migrate"]
    environment = {"PATH": os.environ["PATH"], "GONGYUE_DATABASE_ADMINISTRATOR_URL": administrator}  # noqa: TID251
    subprocess.run(command, cwd=folder, env=environment | urls, check=True)


async def python_in(code: Path, *arguments: str | Path, **settings: str) -> tuple[int, str]:
    """Run Python in the folder of a release, so that it imports that release's modules. Return the exit status and
    output.
    """
    process = await asyncio.create_subprocess_exec(
        sys.executable,
        *arguments,
        cwd=code,
        env={"PATH": os.environ["PATH"], "COLUMNS": "200", **settings},  # noqa: TID251 - the search path
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.STDOUT,
    )
    try:
        output, _ = await process.communicate()
    finally:
        if process.returncode is None:
            process.kill()
    return await process.wait(), output.decode()

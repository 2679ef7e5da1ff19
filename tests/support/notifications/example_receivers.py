"""Runs the example webhook receivers of the documentation."""

import asyncio
import shutil
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path

from shared.http.docs import site
from tests.support.eventually import eventually
from tests.support.node import FOLDER, node_with

SOURCES = Path(site.__file__).parent / "pages"


def example_command(name: str) -> Sequence[str]:
    """The command that runs an example. Skips the test if Node or its library is unavailable."""
    if name.endswith(".py"):
        return [sys.executable, str(SOURCES / name)]
    node = node_with("standardwebhooks@1")
    shutil.copy(SOURCES / name, FOLDER)  # next to its library
    return [node, str(FOLDER / name)]


@asynccontextmanager
async def running_example(
    command: Sequence[str], port: int, secret: str
) -> AsyncIterator[list[str]]:
    """Run a receiver. Yields the lines that it prints."""
    process = await asyncio.create_subprocess_exec(
        *command, str(port), env={"WEBHOOK_SECRET": secret}, stdout=asyncio.subprocess.PIPE
    )
    lines: list[str] = []

    async def read() -> None:
        assert process.stdout is not None
        async for line in process.stdout:
            lines.append(line.decode())  # noqa: PERF401 - the test reads them meanwhile

    async def answers() -> bool:
        try:
            _, writer = await asyncio.open_connection("127.0.0.1", port)
        except OSError:
            return False
        writer.close()
        return True

    reader = asyncio.create_task(read())
    try:
        await eventually(answers)
        yield lines
    finally:
        process.kill()
        await process.wait()
        await reader

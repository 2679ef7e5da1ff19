"""The example receivers on the documentation page, for Python and Node, get real webhooks."""

import asyncio
import shutil
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path

import httpx
import pytest

from shared.http.docs import site
from tests.integration.notifications.conftest import Office
from tests.integration.notifications.delivery.owners import owners_of
from tests.support.eventually import eventually
from tests.support.node import FOLDER, node_with
from tests.support.ports import free_port

pytestmark = pytest.mark.slow

SOURCES = Path(site.__file__).parent / "pages"


def program(name: str) -> Sequence[str]:
    """The command that runs an example. Skips the test if Node or its library is unavailable."""
    if name.endswith(".py"):
        return [sys.executable, str(SOURCES / name)]
    node = node_with("standardwebhooks@1")
    shutil.copy(SOURCES / name, FOLDER)  # next to its library
    return [node, str(FOLDER / name)]


@asynccontextmanager
async def running(command: Sequence[str], port: int, secret: str) -> AsyncIterator[list[str]]:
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


@pytest.mark.parametrize("name", site.RECEIVERS)
async def test_an_example_receiver_gets_webhooks_and_rejects_forged_ones(
    office: Office, name: str
) -> None:
    command, port = program(name), free_port()
    unit = await office.add_member()
    async with owners_of(office) as owners:
        target = {"target_url": f"http://127.0.0.1:{port}/"}
        async with running(command, port, "whsec_" + "A" * 44):
            made = await owners.of(unit).post("/v1/webhook-endpoints", target, expect=201)
            await owners.until(unit, made, status="active")
        async with running(command, port, made["secret"]) as lines:
            await owners.test_event(unit, made)
            (line,) = await eventually(lambda: _copy(lines))
            assert line.startswith("notifications.circular.issued.v1 http")
            async with httpx.AsyncClient(verify=False) as http:
                forged = {"type": "notifications.circular.issued.v1", "data": {"url": "x"}}
                headers = {"webhook-id": "1", "webhook-timestamp": "1", "webhook-signature": "v1,"}
                answer = await http.post(target["target_url"], json=forged, headers=headers)
            assert answer.status_code == 401


async def _copy(lines: list[str]) -> list[str]:
    return [*lines]

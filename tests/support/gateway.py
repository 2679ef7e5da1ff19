"""Run the nginx gateway with the deployment's configuration."""

import asyncio
import tempfile
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from pathlib import Path

from deploy.trial.gateway import nginx
from tests.support.eventually import eventually
from tests.support.ports import free_port
from tests.support.tools import find_tool

CONFIGURATION = Path(__file__).parents[2] / "deploy/gateway/nginx.conf"


@asynccontextmanager
async def running_gateway(
    upstream: int | Mapping[str, int],
    change: Callable[[str], str] = lambda configuration: configuration,
    log: Path | None = None,
) -> AsyncIterator[int]:
    """Run the nginx gateway for the duration of the block and yield its port.

    ``upstream`` is the port for all requests, or the ports by host name in the deployment's routing table.
    ``change`` modifies the configuration text, so that a test can verify that it detects a wrong configuration.
    ``log`` is a file for the output of nginx.
    """
    port = free_port()
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        file = _write_configuration(Path(name), port, upstream, change)
        program = (await asyncio.to_thread(find_tool, "nginx")).path
        process = nginx(program, file, f"127.0.0.1:{port}", log or file.with_name("log"))
        process.start()
        try:
            await eventually(lambda: accepts_connections(port))
            yield port
        finally:
            await asyncio.to_thread(process.stop)


def _write_configuration(
    folder: Path, port: int, upstream: int | Mapping[str, int], change: Callable[[str], str]
) -> Path:
    """Write the nginx configuration, adapted to local paths and ports, into ``folder`` and return the file's path."""
    configuration = change(CONFIGURATION.read_text())
    for pattern, value in {
        "/tmp/": f"{folder}/",
        "listen 8000": f"listen 127.0.0.1:{port}",
        "include upstreams.conf;": _routing_table(upstream),
    }.items():
        assert pattern in configuration
        configuration = configuration.replace(pattern, value)
    file = folder / "nginx.conf"
    file.write_text(configuration)
    return file


def _routing_table(upstream: int | Mapping[str, int]) -> str:
    if isinstance(upstream, int):
        return f"map $uri $upstream {{ default 127.0.0.1:{upstream}; }}"
    table = CONFIGURATION.with_name("upstreams.conf").read_text()
    for host, port in upstream.items():
        table = table.replace(f" {host}:8000;", f" 127.0.0.1:{port};")
    return table


async def accepts_connections(port: int) -> bool:
    """Check whether a server accepts connections on ``port`` of 127.0.0.1."""
    try:
        _, writer = await asyncio.open_connection("127.0.0.1", port)
    except OSError:
        return False
    writer.close()
    return True

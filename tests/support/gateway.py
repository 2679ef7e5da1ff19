"""Runs the gateway's nginx, with the configuration of the deployment."""

import asyncio
import tempfile
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path

from tests.support.eventually import eventually
from tests.support.ports import free_port
from tests.support.tools import find_tool

CONFIGURATION = Path(__file__).parents[2] / "deploy/gateway/nginx.conf"


@asynccontextmanager
async def running_gateway(
    upstream: int, change: Callable[[str], str] = lambda configuration: configuration
) -> AsyncIterator[int]:
    """Run the gateway until the block ends. It sends all requests to the port ``upstream``. Yields its own port.

    ``change`` returns a changed configuration, so that a test can check that it detects a wrong one.
    """
    port = free_port()
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        file = _written(Path(name), port, upstream, change)
        nginx = await asyncio.to_thread(find_tool, "nginx")
        process = await asyncio.create_subprocess_exec(
            nginx.path,
            *("-p", name, "-c", str(file), "-g", "daemon off;"),
            env=dict(nginx.environment),
        )
        try:
            await eventually(lambda: accepts(port))
            yield port
        finally:
            process.terminate()
            await process.wait()


def _written(folder: Path, port: int, upstream: int, change: Callable[[str], str]) -> Path:
    """The file with the configuration for this machine."""
    folder.chmod(0o777)  # the workers run as another user if nginx is started by root
    configuration = change(CONFIGURATION.read_text())
    for pattern, value in {
        "/tmp/": f"{folder}/",
        "listen 8000": f"listen 127.0.0.1:{port}",
        "include upstreams.conf;": f"map $uri $upstream {{ default 127.0.0.1:{upstream}; }}",
    }.items():
        assert pattern in configuration
        configuration = configuration.replace(pattern, value)
    file = folder / "nginx.conf"
    file.write_text(configuration)
    return file


async def accepts(port: int) -> bool:
    """Whether a server accepts connections on ``port``."""
    try:
        _, writer = await asyncio.open_connection("127.0.0.1", port)
    except OSError:
        return False
    writer.close()
    return True

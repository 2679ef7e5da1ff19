"""The receiver of the benchmark's webhooks: an nginx that responds with 204 and logs the requests."""

import asyncio
import subprocess
import tempfile
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import NamedTuple

from tests.support.eventually import eventually
from tests.support.gateway import accepts_connections
from tests.support.ports import free_port
from tests.support.tools import Tool

_CONFIGURATION = """
daemon off; worker_processes 1; pid {folder}/pid; error_log {folder}/errors;
events {{ worker_connections 4096; }}
http {{
  log_format got '$msec $http_webhook_id $uri';
  access_log {folder}/got got buffer=1m flush=1s;
  client_body_temp_path {folder}/bodies; proxy_temp_path {folder}/proxy;
  fastcgi_temp_path {folder}/fastcgi; uwsgi_temp_path {folder}/uwsgi; scgi_temp_path {folder}/scgi;
  keepalive_requests 1000000;
  server {{ listen 127.0.0.1:{port}; location / {{ return 204; }} }}
}}
"""


class ReceivedWebhook(NamedTuple):
    """A line of the receiver's log. ``at`` is a Unix time, and ``id`` the header ``webhook-id``."""

    at: float
    id: str
    path: str


class Sink:
    """A running receiver."""

    def __init__(self, port: int, folder: Path) -> None:
        self.port = port
        self._folder = folder

    async def received(self) -> list[ReceivedWebhook]:
        """The requests so far."""
        await asyncio.sleep(1.5)  # nginx writes its log once a second
        lines = (self._folder / "got").read_text().splitlines()
        return [ReceivedWebhook(float(at), id, path) for at, id, path in map(str.split, lines)]


@asynccontextmanager
async def running_sink(nginx: Tool) -> AsyncIterator[Sink]:
    """Run an nginx with one worker on 127.0.0.1 until the block ends."""
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder, port = Path(name), free_port()
        configuration = folder / "nginx.conf"
        configuration.write_text(_CONFIGURATION.format(folder=folder, port=port))
        process = await asyncio.create_subprocess_exec(
            nginx.path,
            *("-p", name, "-c", str(configuration)),
            env=dict(nginx.environment),
            stderr=subprocess.DEVNULL,
        )
        try:
            await eventually(lambda: accepts_connections(port))
            yield Sink(port, folder)
        finally:
            process.terminate()
            await process.wait()

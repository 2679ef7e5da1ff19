"""An HTTP client that reaches an app through the nginx gateway."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import httpx
from starlette.types import ASGIApp

from tests.support.gateway import running_gateway
from tests.support.sockets import listening


@asynccontextmanager
async def gateway_client(app: ASGIApp, **options: Any) -> AsyncIterator[httpx.AsyncClient]:
    """An HTTP client of a gateway in front of ``app``."""
    async with (
        listening(app) as server,
        running_gateway(server.port, **options) as port,
        httpx.AsyncClient(base_url=f"http://127.0.0.1:{port}") as http,
    ):
        yield http


def one_request_per_second(configuration: str) -> str:
    """Lower the gateway's rate limit to one request per second."""
    return configuration.replace("rate=100r/s", "rate=1r/s").replace("burst=1000 ", "")

"""Servers on loopback, for what answers at a small server's address."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import uvicorn
from starlette.responses import Response
from starlette.types import ASGIApp

from deploy.small.server_id import HEADER, new_server_id
from tests.support.eventually import eventually
from tests.support.ports import free_port

ANOTHER_SERVER = Response(status_code=204, headers={HEADER: new_server_id()})


@asynccontextmanager
async def serving(app: ASGIApp, **options: Any) -> AsyncIterator[str]:
    """Serve ``app`` on a free port, and yield its URL. ``options`` go to uvicorn."""
    port = free_port()
    config = uvicorn.Config(
        app, port=port, log_config=None, interface="asgi3", ws="none", **options
    )
    server = uvicorn.Server(config)
    running = asyncio.create_task(server.serve())

    async def has_started() -> bool:
        return server.started

    try:
        await eventually(has_started)
        yield f"{'https' if config.is_ssl else 'http'}://127.0.0.1:{port}"
    finally:
        server.should_exit = True
        await running

"""Keeps a starting server from storing or sending anything, so that a failed upgrade can be undone without loss."""

import asyncio
from collections.abc import Sequence
from pathlib import Path

from fastapi import FastAPI
from starlette.datastructures import Headers
from starlette.types import ASGIApp, Receive, Scope, Send

from deploy.whole.rejections import rejection_response
from shared.http.app_state import service_state

POLL_SECONDS = 0.2
VISITOR_SECONDS = 10.0
"""How long a visitor waits for the site to open, before the request is rejected."""


class ClosedSite:
    """ASGI middleware that lets visitors and the background tasks of ``apps`` wait until ``marker`` is deleted.

    Visitors come through the reverse proxy. Direct requests are answered, because they check that the server is ready.
    """

    def __init__(self, app: ASGIApp, apps: Sequence[FastAPI], marker: Path) -> None:
        self._app = app
        self._marker = marker
        self._is_open = False
        for service_app in apps:
            service_state(service_app).background.hold_until(self._opened)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] == "http" and "x-forwarded-for" in Headers(scope=scope):
            try:
                await asyncio.wait_for(self._opened(), VISITOR_SECONDS)
            except TimeoutError:
                await rejection_response(scope, 503)(scope, receive, send)
                return

        await self._app(scope, receive, send)

    async def _opened(self) -> None:
        while not self._is_open and self._marker.exists():  # noqa: ASYNC110 - another process deletes the file
            await asyncio.sleep(POLL_SECONDS)
        self._is_open = True

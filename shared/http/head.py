"""Support for HEAD requests, which return the GET response without its body (RFC 9110, 9.3.2)."""

from starlette.types import ASGIApp, Receive, Scope, Send

IS_HEAD = "gongyue.is_head"
"""The key in the ASGI scope that marks a HEAD request which the application sees as GET."""


class HeadMiddleware:
    """ASGI middleware that passes HEAD requests to the application as GET.

    The server still knows the original method, and omits the response body.
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] == "http" and scope["method"] == "HEAD":
            scope = {**scope, "method": "GET", IS_HEAD: True}
        await self._app(scope, receive, send)

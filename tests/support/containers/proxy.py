"""A simulation of the TLS-terminating reverse proxy in front of a deployment."""

import httpx


class TlsProxy(httpx.AsyncBaseTransport):
    """An httpx transport that sends ``https://`` requests as plain HTTP to a port on 127.0.0.1, like a reverse
    proxy.
    """

    def __init__(self, port: int) -> None:
        self._port = port
        self._plain = httpx.AsyncHTTPTransport()

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        passed_on = httpx.Request(
            request.method,
            request.url.copy_with(scheme="http", host="127.0.0.1", port=self._port),
            headers={**request.headers, "X-Forwarded-For": "198.51.100.1"},
            stream=request.stream,
        )
        return await self._plain.handle_async_request(passed_on)

    async def aclose(self) -> None:
        await self._plain.aclose()

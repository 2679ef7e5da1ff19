"""The id by which a small server tells itself from another one at the same address.

Each start of the service generates a new id, so that even a copy of the server's disk has its own.
"""

import asyncio
import re
import secrets
import ssl

import httpx

PATH = "/server-id"
HEADER = "Gongyue-Server-Id"
TIMEOUT_SECONDS = 10
_ID = re.compile("[0-9a-f]{32}")


def new_server_id() -> str:
    return secrets.token_hex(16)


async def fetch_server_id(url: str, tls: ssl.SSLContext | None = None) -> str | None:
    """Return the id of the Gongyue server at ``url``, or None if something else answers there, or nothing."""
    # The query keeps a cache from answering with the id of an earlier start.
    fresh_url = f"{url.rstrip('/')}{PATH}?{secrets.token_hex(8)}"
    try:
        async with (
            asyncio.timeout(TIMEOUT_SECONDS),
            httpx.AsyncClient(
                verify=tls or ssl.create_default_context(), timeout=TIMEOUT_SECONDS, trust_env=False
            ) as http,
            http.stream("GET", fresh_url) as response,
        ):
            server_id: str = response.headers.get(HEADER, "")
    except httpx.HTTPError, OSError, httpx.InvalidURL, UnicodeError:  # the last two: a redirect
        return None
    return server_id if _ID.fullmatch(server_id) else None

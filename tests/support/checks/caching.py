"""Checks of the caching headers of a response."""

import httpx


def is_private(response: httpx.Response) -> bool:
    """Whether the response forbids shared caches to store it. Without a header, they may (RFC 9111, 4.2.2)."""
    directives = {one.strip() for one in response.headers.get("cache-control", "").split(",")}
    return bool(directives & {"private", "no-store"})

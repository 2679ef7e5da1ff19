"""The names, the seal and the office of the association, which every page shows."""

import asyncio
import time
from collections.abc import Mapping
from typing import Any

import httpx

from services.portal.api import Api, Refused, Visitor

CACHE_SECONDS = 60
RETRY_SECONDS = 10
WAIT_SECONDS = 2


class KnownAssociation:
    """``shown``: the latest answer of the API, or nothing before the first one."""

    def __init__(self, http: httpx.AsyncClient) -> None:
        self._api = Api(http, Visitor(), "zh")
        self._old_at = float("-inf")
        self.shown: Mapping[str, Any] = {}

    async def refresh(self) -> None:
        """Read it again if it is old. Only one page waits for that, and not for long. If the API is away, the old one stays."""
        if time.monotonic() < self._old_at:
            return
        self._old_at = retry_at = time.monotonic() + RETRY_SECONDS
        try:
            async with asyncio.timeout(WAIT_SECONDS):
                found = await self._api.get("association")
        except (Refused, TimeoutError):
            return
        if self._old_at == retry_at:  # otherwise a later one was taken meanwhile
            self.take(found)

    def take(self, found: Mapping[str, Any]) -> None:
        """Show this answer of the API from now on."""
        self.shown, self._old_at = found, time.monotonic() + CACHE_SECONDS

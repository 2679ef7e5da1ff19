"""Caches the association's names, logo and office details, which every page shows."""

import asyncio
import time
from collections.abc import Mapping
from typing import Any

import httpx

from services.portal.api import Api, Refused, Visitor

CACHE_SECONDS = 60
RETRY_SECONDS = 10
WAIT_SECONDS = 2


class AssociationCache:
    """A cache of the association's profile.

    ``shown`` is the API's latest response, and is empty before the first one.
    """

    def __init__(self, http: httpx.AsyncClient) -> None:
        self._api = Api(http, Visitor(), "zh")
        self._expires_at = float("-inf")
        self.shown: Mapping[str, Any] = {}

    async def refresh(self) -> None:
        """Reload an expired entry. Only one request waits for that, briefly. If the API is down, keep the old entry."""
        if time.monotonic() < self._expires_at:
            return

        retry_at = time.monotonic() + RETRY_SECONDS
        self._expires_at = retry_at
        try:
            async with asyncio.timeout(WAIT_SECONDS):
                profile = await self._api.get("association")
        except (Refused, TimeoutError):
            return

        if self._expires_at == retry_at:  # otherwise a newer response was stored meanwhile
            self.take(profile)

    def take(self, profile: Mapping[str, Any]) -> None:
        """Store a response of the API."""
        self.shown = profile
        self._expires_at = time.monotonic() + CACHE_SECONDS

"""Caches the names of the officers, which pages show instead of their accounts."""

import asyncio
import time
from collections.abc import Mapping, Set
from contextlib import suppress

from services.portal.api import Api, Refused
from services.portal.association import CACHE_SECONDS, RETRY_SECONDS, WAIT_SECONDS


class OfficerNameCache:
    """A cache of the officers' names.

    ``names`` and ``former`` use the SHA-256 hash of an account. All signed-in users get the same list.
    """

    def __init__(self) -> None:
        self._expires_at = float("-inf")
        self.names: Mapping[str, str] = {}
        self.former: Set[str] = frozenset()

    async def refresh(self, api: Api, *, at_once: bool) -> None:
        """Reload the names if they have expired, or if ``at_once`` is set. If the API is down, keep the old ones."""
        if not api.visitor.token or (time.monotonic() < self._expires_at and not at_once):
            return

        self._expires_at = time.monotonic() + RETRY_SECONDS
        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                officers = (await api.get("officers/names"))["items"]
            self.names = {officer["digest"]: officer["name"] for officer in officers}
            self.former = {officer["digest"] for officer in officers if officer.get("has_left")}
            self._expires_at = time.monotonic() + CACHE_SECONDS

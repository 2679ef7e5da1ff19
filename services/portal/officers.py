"""The names of the officers, which pages show instead of their accounts."""

import asyncio
import time
from collections.abc import Mapping, Set
from contextlib import suppress

from services.portal.api import Api, Refused
from services.portal.association import CACHE_SECONDS, RETRY_SECONDS, WAIT_SECONDS


class KnownOfficers:
    """``names`` and ``former``: by the SHA-256 of the ``sub``. All who are signed in get the same answer, so they share it."""

    def __init__(self) -> None:
        self._old_at = float("-inf")
        self.names: Mapping[str, str] = {}
        self.former: Set[str] = frozenset()

    async def refresh(self, api: Api, *, at_once: bool) -> None:
        """Read them again if they are old, or ``at_once``. If the API is away, the old ones stay."""
        if not api.visitor.token or (time.monotonic() < self._old_at and not at_once):
            return
        self._old_at = time.monotonic() + RETRY_SECONDS
        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                found = (await api.get("officers/names"))["items"]
            self.names = {one["digest"]: one["name"] for one in found}
            self.former = {one["digest"] for one in found if one.get("has_left")}
            self._old_at = time.monotonic() + CACHE_SECONDS

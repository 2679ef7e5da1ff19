"""Caches the association's names, logo and office details, which every page shows."""

from collections.abc import Mapping
from typing import Any

import httpx

from services.portal.api import Api, Visitor
from services.portal.cached_value import CACHE_SECONDS, CachedValue


class AssociationCache:
    """A cache of the association's profile."""

    def __init__(self, http: httpx.AsyncClient) -> None:
        self._api = Api(http, Visitor(), "zh")
        self._profile = CachedValue[Mapping[str, Any]]({}, CACHE_SECONDS)

    @property
    def shown(self) -> Mapping[str, Any]:
        """The API's latest response, which is empty before the first one."""
        return self._profile.value

    async def refresh(self) -> None:
        await self._profile.refresh(lambda: self._api.get("association"))

    def take(self, profile: Mapping[str, Any]) -> None:
        """Store a response of the API."""
        self._profile.store(profile)

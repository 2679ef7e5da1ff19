"""Caches the names of the officers, which pages show instead of their accounts."""

from collections.abc import Mapping, Set
from typing import NamedTuple

from services.portal.api import Api
from services.portal.cached_value import CACHE_SECONDS, CachedValue


class _Officers(NamedTuple):
    names: Mapping[str, str]
    former: Set[str]


class OfficerNameCache:
    """A cache of the officers' names.

    ``names`` and ``former`` use the SHA-256 hash of an account. All signed-in users get the same list.
    """

    def __init__(self) -> None:
        self._officers = CachedValue(_Officers({}, set()), CACHE_SECONDS)

    @property
    def names(self) -> Mapping[str, str]:
        return self._officers.value.names

    @property
    def former(self) -> Set[str]:
        return self._officers.value.former

    async def refresh(self, api: Api, *, at_once: bool) -> None:
        if api.visitor.token:
            await self._officers.refresh(lambda: _read_officers(api), at_once=at_once)


async def _read_officers(api: Api) -> _Officers:
    officers = (await api.get("officers/names"))["items"]
    return _Officers(
        names={officer["digest"]: officer["name"] for officer in officers},
        former={officer["digest"] for officer in officers if officer.get("has_left")},
    )

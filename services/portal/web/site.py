"""The settings and caches that all requests share."""

import time
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import httpx
from cachetools import TTLCache

from services.portal.api import Api, Refused, Visitor
from services.portal.association import AssociationCache
from services.portal.cached_value import CACHE_SECONDS
from services.portal.client.amendments.interpretations import Interpretation, InterpretationsApi
from services.portal.client.cases.violation_cases import Allegation, OutcomeInForce
from services.portal.client.endpoints import all_pages
from services.portal.client.lookups import Association, Convention, LookupsApi, Rulebook
from services.portal.client.models import Text
from services.portal.officers import OfficerNameCache
from services.portal.sign_in import SignIn
from services.portal.web.citations import (
    AppliedCitation,
    Charge,
    Citation,
    citations_of,
    interpretations_of,
)
from shared.http.load.export_cache import ExportCache

People = Sequence[tuple[str, str, str]]

MAX_CHARTS = 32
MAX_LETTERS = 256
CITATION_RETRY_SECONDS = 2
"""How long a text that could not be read is not requested for citations. A list would request it for each row."""


class _VersionCache[T]:
    """A cache that holds each version for a minute, or longer while the service is down. None is today's version."""

    def __init__(self, read: Callable[[int | None], Awaitable[T]]) -> None:
        self._read = read
        self.entries: dict[int | None, tuple[float, T]] = {}

    async def get(self, version: int | None) -> T:
        expires_at, value = self.entries.get(version, (0, None))
        if value is None or expires_at < time.monotonic():
            try:
                value = await self._read(version)
            except Refused as refusal:
                if value is None or not refusal.is_temporary:
                    raise
            self.entries[version] = time.monotonic() + CACHE_SECONDS, value
        return value


class PublicTexts:
    """The convention, its interpretations and the rulebook. They are public, so all visitors share the cache."""

    def __init__(self, http: httpx.AsyncClient) -> None:
        api = Api(http, Visitor(), "en")
        self._api = LookupsApi(api)
        self._interpretations = _VersionCache(lambda _: all_pages(InterpretationsApi(api).listing))
        self._conventions = _VersionCache(self._read_convention)
        self._rulebooks = _VersionCache(self._api.rulebook)
        self._retry_at: dict[int | None, float] = {}

    async def _read_convention(self, version: int | None) -> tuple[Convention, dict[str, Citation]]:
        convention = await self._api.convention(version)
        return convention, citations_of(convention)

    async def convention(self, version: int | None = None) -> Convention:
        convention, _citations = await self._conventions.get(version)
        return convention

    async def rulebook(self, version: int | None = None) -> Rulebook:
        return await self._rulebooks.get(version)

    async def interpretations(self) -> Sequence[Interpretation]:
        """Return all interpretations, newest first, or none if they cannot be read."""
        try:
            return await self._interpretations.get(None)
        except Refused:
            return ()

    async def cite(self, provision: str, version: int | None = None) -> Citation:
        """Look up a provision. If the text lacks it or cannot be read, its id is shown instead."""
        citations = await self._citations(version)
        if provision in citations:
            return citations[provision]
        return Citation(
            id=provision, version=version or 1, label=Text(zh=provision, en=provision), text=Text()
        )

    async def _citations(self, version: int | None) -> Mapping[str, Citation]:
        """Return a version's citations by id, or nothing if it cannot be read. A failed read is not retried at once."""
        has_just_failed = time.monotonic() < self._retry_at.get(version, 0)
        if has_just_failed and version not in self._conventions.entries:
            return {}

        try:
            _convention, citations = await self._conventions.get(version)
        except Refused:
            self._retry_at[version] = time.monotonic() + CITATION_RETRY_SECONDS
            return {}
        return citations

    async def applied(self, provision: str, version: int | None) -> AppliedCitation:
        """Cite a provision in ``version``, and note whether it reads differently today."""
        citation = await self.cite(provision, version)
        today = await self.cite(provision)
        return AppliedCitation(citation, is_amended=citation.text != today.text)

    async def charges(
        self, allegations: Sequence[Allegation], standing: OutcomeInForce | None
    ) -> tuple[Charge, ...]:
        """Join each allegation with its finding, and with its provision as that read at the time of the conduct."""
        findings = (
            {finding.allegation: finding for finding in standing.findings} if standing else {}
        )

        issued = await self.interpretations() if allegations else ()

        charges = []
        for allegation in allegations:
            finding = findings.get(allegation.number)
            provision = finding.provision if finding and finding.provision else allegation.provision
            applied = await self.applied(provision, allegation.convention_version)
            charges.append(
                Charge(allegation, applied, finding, interpretations_of(provision, issued))
            )
        return tuple(charges)

    async def sectors(self) -> dict[str, Text]:
        """Return the names of the sectors by key, or nothing if there are none or they cannot be read."""
        try:
            return (await self.rulebook()).sector_names
        except Refused:
            return {}

    def forget(self) -> None:
        """Empty the cache, because the text or the rules have just changed."""
        self._conventions.entries.clear()
        self._interpretations.entries.clear()
        self._rulebooks.entries.clear()
        self._retry_at.clear()


@dataclass
class Site:
    """The portal's settings and caches.

    Attributes:
        http: The client for the API.
        url: The public address. A request names another host if a gateway has forwarded it.
        zone: The association's time zone.
        sign_in: None if only the public pages are served.
        people: The accounts of a demo, each as login hint, Chinese name and English name.
        example: The ids of the example association's records, by name.
        clock: Returns the time on a trial's test clock.
        signs_in_by_mail: Whether the built-in provider is used, which has the page for connected systems.
        takes_complaints: False while the supervising authority's key is missing.
        is_trial: Whether this is a trial, whose databases have no protection to turn on.
        template_folders: Further folders of templates that extend the portal's layout.
    """

    http: httpx.AsyncClient
    url: str
    zone: ZoneInfo
    sign_in: SignIn | None = None
    people: People = ()
    example: Mapping[str, str] = field(default_factory=dict)
    clock: Callable[[], Awaitable[datetime]] | None = None
    signs_in_by_mail: bool = False
    takes_complaints: bool = True
    is_trial: bool = False
    template_folders: Sequence[Path] = ()

    def __post_init__(self) -> None:
        self.url = self.url.rstrip("/")
        self.association = AssociationCache(self.http)
        self.officers = OfficerNameCache()
        self.texts = PublicTexts(self.http)
        self.exports = ExportCache()
        self.charts: TTLCache[tuple[date, int], Any] = TTLCache(MAX_CHARTS, CACHE_SECONDS)
        # All readers of a paper need these public facts: its letterhead, the version of the convention that was in
        # force at its issue, and that the log has it.
        self.versions_at: TTLCache[datetime, int] = TTLCache(MAX_LETTERS, CACHE_SECONDS)
        self.letterheads: TTLCache[datetime, Association] = TTLCache(MAX_LETTERS, CACHE_SECONDS)
        self.logged: TTLCache[str, bool] = TTLCache(MAX_LETTERS, CACHE_SECONDS)

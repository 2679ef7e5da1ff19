"""Opens each page with both amounts of data, and decides whether its cost grows faster than its response."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus

import httpx

from tests.bench.growth.meter import ROLES, Cost, Meter
from tests.bench.growth.pages import LANGUAGE, Page

CPU_FACTOR, CPU_MS = 2, 15
"""A page is flagged if its CPU time grows twice as much as its response, and by at least 15 ms."""

ITEM_FACTOR = 1.3
"""A write, or one item of a download, is flagged if it costs more than this many times as much."""

STALL_MS = 500

STATEMENT_FACTOR, STATEMENTS = 1.2, 4
UNPAGED_FACTOR, UNPAGED_BYTES = 4, 150_000
SLOW_MS = 1000
ATTEMPTS = 3


@dataclass(frozen=True, slots=True)
class Row:
    """The cost of a page for a role, or of a write, with the usual data and with ten times as much."""

    page: str
    role: str
    usual: Cost
    large: Cost
    is_download: bool = False

    @property
    def shows(self) -> float:
        """How many times larger the response is with the large data."""
        return max(1, self.large.size / max(1, self.usual.size))

    @property
    def item_growth(self) -> float:
        """How many times as much CPU time a write, or a byte of a response, takes with the large data."""
        return self.large.cpu_ms / self.usual.cpu_ms / self.shows

    @property
    def stalls(self) -> bool:
        return self.large.stall_ms > STALL_MS

    @property
    def grows(self) -> bool:
        """True if the CPU time or the number of statements grows clearly faster than the response."""
        usual, large = self.usual, self.large
        factor = ITEM_FACTOR if self.is_download else CPU_FACTOR
        in_time = self.item_growth > factor and large.cpu_ms > usual.cpu_ms + CPU_MS
        allowed = usual.statements * self.shows * STATEMENT_FACTOR
        return in_time or large.statements > max(allowed, usual.statements + STATEMENTS)

    @property
    def is_unpaged(self) -> bool:
        """True if the response itself grows with the data, and is large."""
        return self.shows > UNPAGED_FACTOR and self.large.size > UNPAGED_BYTES


@dataclass
class Comparison:
    """The rows of pages and of writes, the pages that no role could open with the reason, and the requests that failed."""

    usual: Meter
    large: Meter
    rows: list[Row] = field(default_factory=list)
    writes: list[Row] = field(default_factory=list)
    unopened: dict[str, str] = field(default_factory=dict)
    failed: list[str] = field(default_factory=list)
    _hidden: set[tuple[str, int | None]] = field(default_factory=set)

    async def add(self, page: Page, roles: Sequence[str] = ROLES) -> None:
        """Measure ``page`` for each role, with the first sample record that the role can open.

        A download is measured once for all roles that get the same file with the same statements.
        """
        statuses, files = set(), set()
        for role in roles:
            for position, address in page.addresses(self.usual.samples).items():
                if page.route.startswith(LANGUAGE) and (role, position) in self._hidden:
                    continue
                response, cost = await self.usual.open(address, role, page.accept)
                statuses.add(response.status_code)
                self._note(page, role, position, response)
                if response.is_success:
                    file = cost.statements, cost.size // 100
                    if file not in files:
                        await self._compare(page, role, position)
                    if "content-disposition" in response.headers:
                        files.add(file)
                    break
        if HTTPStatus.OK not in statuses:
            self.unopened[str(page)] = _reason(statuses)

    def _note(self, page: Page, role: str, position: int | None, response: httpx.Response) -> None:
        """Remember a server error, or a record whose own page the role cannot open, so that its forms are not tried."""
        is_record = page.route.startswith(LANGUAGE) and page.route.endswith("}")
        if response.is_server_error:
            self.failed.append(f"{page} as {role}: {response.status_code}")
        elif is_record and response.is_client_error:
            self._hidden.add((role, position))

    async def _compare(self, page: Page, role: str, position: int | None) -> None:
        """Add a row. If it is flagged, measure again, because the first request also fills caches."""
        usual: list[Cost] = []
        large: list[Cost] = []
        for _ in range(ATTEMPTS):
            for meter, costs in ((self.usual, usual), (self.large, large)):
                address = page.addresses(meter.samples)[position]
                response, cost = await meter.open(address, role, page.accept)
                if page.accept and response.is_client_error and "table_too_long" in response.text:
                    self.unopened[str(page)] = "the large list is too long for a spreadsheet"
                    return
                if not response.is_success:
                    self.failed.append(f"{page} as {role}: {response.status_code}")
                    return
                costs.append(cost)
            is_download = bool(page.accept) or "content-disposition" in response.headers
            row = Row(str(page), role, Cost.least(usual), Cost.least(large), is_download)
            if not (row.grows or row.stalls) or row.large.cpu_ms > SLOW_MS:
                break
        self.rows.append(row)


def _reason(statuses: Collection[int]) -> str:
    """Say why no role could open a page that answered with ``statuses``."""
    if not statuses:
        return "the data has no such record"
    if max(statuses) < HTTPStatus.BAD_REQUEST:
        return "they only redirect"
    return "no sample record is in a state that allows it"

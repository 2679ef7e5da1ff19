"""Opens each page with both amounts of data, and decides whether its cost grows faster than its response."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus

import httpx

from tests.bench.growth.meter import ROLES, Cost, Meter
from tests.bench.growth.pages import LANGUAGE, Page

CPU_FACTOR, CPU_MS = 2, 15
"""A page is flagged if its CPU time grows twice as much as its response, and by at least 15 ms."""

STATEMENT_FACTOR, STATEMENTS = 1.2, 4
UNPAGED_FACTOR, UNPAGED_BYTES = 4, 150_000
SLOW_MS = 1000
ATTEMPTS = 3


@dataclass(frozen=True, slots=True)
class Row:
    """The cost of a page for a role, with the usual data and with ten times as much."""

    page: str
    role: str
    usual: Cost
    large: Cost

    @property
    def shows(self) -> float:
        """How many times larger the response is with the large data."""
        return max(1, self.large.size / max(1, self.usual.size))

    @property
    def grows(self) -> bool:
        """True if the CPU time or the number of statements grows clearly faster than the response."""
        usual, large = self.usual, self.large
        in_time = large.cpu_ms > max(usual.cpu_ms * self.shows * CPU_FACTOR, usual.cpu_ms + CPU_MS)
        allowed = usual.statements * self.shows * STATEMENT_FACTOR
        return in_time or large.statements > max(allowed, usual.statements + STATEMENTS)

    @property
    def is_unpaged(self) -> bool:
        """True if the response itself grows with the data, and is large."""
        return self.shows > UNPAGED_FACTOR and self.large.size > UNPAGED_BYTES


@dataclass
class Comparison:
    """The rows, the pages that no role could open with the reason, and the requests that failed."""

    usual: Meter
    large: Meter
    rows: list[Row] = field(default_factory=list)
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
                response, cost = await self.usual.open(address, role)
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
                response, cost = await meter.open(page.addresses(meter.samples)[position], role)
                if not response.is_success:
                    self.failed.append(f"{page} as {role}: {response.status_code}")
                    return
                costs.append(cost)
            row = Row(str(page), role, Cost.least(usual), Cost.least(large))
            if not row.grows or row.large.cpu_ms > SLOW_MS:
                break
        self.rows.append(row)


def _reason(statuses: Collection[int]) -> str:
    """Say why no role could open a page that answered with ``statuses``."""
    if not statuses:
        return "the data has no such record"
    if max(statuses) < HTTPStatus.BAD_REQUEST:
        return "they only redirect"
    return "no sample record is in a state that allows it"

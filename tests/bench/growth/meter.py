"""Measures what a request costs."""

import asyncio
import re
import statistics
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import astuple, dataclass, replace
from functools import cache, partial
from io import BytesIO
from os import sysconf
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import httpx
from sqlalchemy import event
from starlette.types import Scope

from deploy.demo.caller import auth_headers
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.kernel.actor import TOKEN_ROLES, Role
from tests.bench.growth.installation import ISSUER, Installation, account
from tests.bench.growth.office import GUEST
from tests.bench.growth.pages import LANGUAGE

ROLES = ("public", "guest", "member", *sorted(role.value for role in TOKEN_ROLES))
TOKEN_SECONDS = 300
WATCH_SECONDS = 0.05
IDLE_SECONDS = 0.03
CONTENT = re.compile("xl/worksheets/|xl/sharedStrings|word/document.xml")


@dataclass(frozen=True, slots=True)
class Cost:
    """What a request costs. ``calls`` are the portal's calls to the API, and ``size`` is the response in bytes.

    ``stall_ms`` is the longest time for which it kept the process from other requests, give or take ``WATCH_SECONDS``.
    """

    statements: int
    calls: int
    python_ms: float
    postgres_ms: float
    wall_ms: float
    stall_ms: float
    size: int

    @property
    def cpu_ms(self) -> float:
        return self.python_ms + self.postgres_ms

    @classmethod
    def least(cls, costs: Sequence[Cost]) -> Cost:
        """Return the least of each figure. Other load and expired caches only ever add to a figure."""
        return cls(*map(min, zip(*map(astuple, costs), strict=True)))

    @classmethod
    def median(cls, costs: Sequence[Cost]) -> Cost:
        return cls(*map(statistics.median_low, zip(*map(astuple, costs), strict=True)))


class Meter:
    """Measures requests to an installation that runs no timers or workers. Send one at a time.

    ``trace`` has the statements and API calls of the last request, with their milliseconds.
    """

    def __init__(self, installation: Installation, samples: Sequence[str], postmaster: int) -> None:
        self.installation, self.samples, self._postmaster = installation, samples, postmaster
        self._member = next(path for path in samples if path.startswith("/members/")).split("/")[2]
        self._counts = Counter[str]()
        self.trace: list[tuple[float, str]] = []
        for database in installation.databases.values():
            event.listen(database.engine.sync_engine, "before_cursor_execute", self._begin)
            event.listen(database.engine.sync_engine, "after_cursor_execute", self._end)
        installation.observers.append(self._count_call)

    async def open(self, address: str, role: str, accept: str = "") -> tuple[httpx.Response, Cost]:
        """GET ``address`` as ``role``, optionally in the media type ``accept``."""
        headers = self._headers(role, is_page=address.startswith(LANGUAGE))
        if accept:
            headers["Accept"] = accept

        http = self.installation.http
        response, cost = await self.measure(partial(http.get, address, headers=headers))
        http.cookies.clear()
        return response, replace(cost, size=_size_of(response.content))

    async def measure[T](
        self, send: Callable[[], Awaitable[T]], *, with_events: bool = False
    ) -> tuple[T, Cost]:
        """Return the result and the cost of ``send``, optionally until its events have been handled."""
        self._counts.clear()
        self.trace.clear()
        stalls = [0.0]
        watching = asyncio.create_task(_watch_stalls(stalls))
        await asyncio.sleep(0)

        postgres = _cpu_of_children(self._postmaster)
        python = time.process_time()
        wall = time.perf_counter()
        try:
            result = await send()
            wall = time.perf_counter() - wall
        finally:
            watching.cancel()
            await asyncio.wait([watching])
        if with_events:
            await self.wait_until_idle()
        python = time.process_time() - python
        postgres = max(0, _cpu_of_children(self._postmaster) - postgres)

        times = (round(seconds * 1000, 1) for seconds in (python, postgres, wall, max(stalls)))
        return result, Cost(self._counts["statements"], self._counts["calls"], *times, size=0)

    async def wait_until_idle(self) -> None:
        """Wait until the services have stopped running statements. Polling the databases would be measured too."""
        pools = [database.engine.pool for database in self.installation.databases.values()]
        seen = None
        # One connection of each pool listens for wake-ups.
        while seen != len(self.trace) or any(pool.checkedout() > 1 for pool in pools):
            seen = len(self.trace)
            await asyncio.sleep(IDLE_SECONDS)

    def _headers(self, role: str, *, is_page: bool) -> dict[str, str]:
        if role == "public":
            return {}
        member = self._member if role == "member" else None
        token = _token(role, member, time.time() // TOKEN_SECONDS)
        if not is_page:
            return auth_headers(token, member)
        return cookies_of(token, member)

    def _begin(self, connection: Any, *_: Any) -> None:
        self._counts["statements"] += 1
        connection.info["begun"] = time.perf_counter()

    def _end(self, connection: Any, _cursor: Any, statement: str, *_: Any) -> None:
        now = time.perf_counter()
        begun = connection.info.get("begun", now)  # it may have begun before this meter
        self.trace.append(((now - begun) * 1000, statement))

    def _count_call(self, scope: Scope) -> None:
        self._counts["calls"] += 1
        self.trace.append(
            (0, f"{scope['method']} {scope['path']}?{scope['query_string'].decode()}")
        )


def cookies_of(token: str, member: str | None) -> dict[str, str]:
    """Return the header of a signed-in visitor of the pages."""
    acting_for = f"; {ACTING_FOR_COOKIE}={member}" if member else ""
    return {"Cookie": f"{ACCESS_TOKEN_COOKIE}={token}{acting_for}"}


async def _watch_stalls(stalls: list[float]) -> None:
    """Append the seconds between the turns of this task, until it is cancelled.

    Another request would wait that long. Time in which the process had no core does not count.
    """
    while True:
        wall = time.perf_counter()
        cpu = time.process_time()
        try:
            await asyncio.sleep(WATCH_SECONDS)
        finally:
            stalls.append(min(time.perf_counter() - wall, time.process_time() - cpu))


def _size_of(content: bytes) -> int:
    """Return the size of a response. Of an Excel or Word file, only the content counts, uncompressed."""
    if not content.startswith(b"PK\x03\x04"):
        return len(content)
    with ZipFile(BytesIO(content)) as archive:
        parts = [one.file_size for one in archive.infolist() if CONTENT.match(one.filename)]
    return sum(parts) or len(content)


@cache
def _token(role: str, member: str | None, _period: float) -> str:
    """Return the same token for a few minutes, as a browser sends it."""
    if role in TOKEN_ROLES:
        return ISSUER.token(sub=account(Role(role)), roles=[Role(role)])
    return ISSUER.token(sub=f"dev:{member}" if member else GUEST)


async def postmaster_of(installation: Installation) -> int:
    """Return the id of PostgreSQL's main process."""
    async with installation.databases["membership"].read() as db:
        return int(_status(await db.value("SELECT pg_backend_pid()"))[1])


def _status(pid: int) -> list[str]:
    """Return the fields of ``/proc/<pid>/stat`` that follow the command's name."""
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()


def _cpu_of_children(pid: int) -> float:
    """Return the CPU seconds of a process's children, including those that have ended, such as parallel workers."""
    seconds = sum(map(int, _status(pid)[13:15])) / sysconf("SC_CLK_TCK")
    for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
        with suppress(OSError):
            seconds += int(Path(f"/proc/{child}/schedstat").read_bytes().split()[0]) / 1e9
    return seconds

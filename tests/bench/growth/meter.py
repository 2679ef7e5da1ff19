"""Opens a page as a role, and measures what the request costs."""

import re
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, fields
from functools import cache
from io import BytesIO
from os import sysconf
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import httpx
from sqlalchemy import event

from deploy.demo.caller import auth_headers
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.kernel.actor import TOKEN_ROLES, Role
from tests.bench.growth.installation import ISSUER, Installation, account
from tests.bench.growth.office import GUEST
from tests.bench.growth.pages import LANGUAGE

ROLES = ("public", "guest", "member", *sorted(role.value for role in TOKEN_ROLES))
TOKEN_SECONDS = 300
CONTENT = re.compile("xl/worksheets/|xl/sharedStrings|word/document.xml")


@dataclass(frozen=True, slots=True)
class Cost:
    """What a request costs. ``calls`` are the portal's calls to the API, and ``size`` is the response in bytes."""

    statements: int
    calls: int
    python_ms: float
    postgres_ms: float
    wall_ms: float
    size: int

    @property
    def cpu_ms(self) -> float:
        return self.python_ms + self.postgres_ms

    @classmethod
    def least(cls, costs: Sequence["Cost"]) -> "Cost":
        """Return the least of each figure. Other load and expired caches only ever add to a figure."""
        return cls(*(min(getattr(cost, one.name) for cost in costs) for one in fields(cls)))


class Meter:
    """Measures requests to an installation that runs nothing but its API and its pages. Send one at a time.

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
        installation.api.event_hooks["response"].append(self._count_call)

    async def open(self, address: str, role: str) -> tuple[httpx.Response, Cost]:
        """GET ``address`` as ``role``."""
        headers = self._headers(role, is_page=address.startswith(LANGUAGE))
        self._counts.clear()
        self.trace.clear()
        postgres = _cpu_of_children(self._postmaster)
        python, wall = time.process_time(), time.perf_counter()
        response = await self.installation.http.get(address, headers=headers)
        python, wall = time.process_time() - python, time.perf_counter() - wall
        postgres = max(0, _cpu_of_children(self._postmaster) - postgres)
        self.installation.http.cookies.clear()
        times = (round(seconds * 1000, 1) for seconds in (python, postgres, wall))
        counts = self._counts["statements"], self._counts["calls"]
        return response, Cost(*counts, *times, _size_of(response.content))

    def _headers(self, role: str, *, is_page: bool) -> dict[str, str]:
        if role == "public":
            return {}
        member = self._member if role == "member" else None
        token = _token(role, member, time.time() // TOKEN_SECONDS)
        if not is_page:
            return auth_headers(token, member)
        return {
            "Cookie": f"{ACCESS_TOKEN_COOKIE}={token}"
            + (f"; {ACTING_FOR_COOKIE}={member}" if member else "")
        }

    def _begin(self, connection: Any, *_: Any) -> None:
        self._counts["statements"] += 1
        connection.info["begun"] = time.perf_counter()

    def _end(self, connection: Any, _cursor: Any, statement: str, *_: Any) -> None:
        self.trace.append(((time.perf_counter() - connection.info["begun"]) * 1000, statement))

    async def _count_call(self, response: httpx.Response) -> None:
        self._counts["calls"] += 1
        length = response.headers.get("content-length", "?")
        self.trace.append((0, f"GET {response.url.raw_path.decode()} ({length} bytes)"))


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

"""How long other requests wait while a long list of members is imported. The whole suite runs in one process."""

import asyncio
import contextlib
import os
import sys
import tempfile
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from itertools import cycle
from pathlib import Path
from typing import Any

import httpx

from deploy.demo.caller import Caller, if_match
from deploy.demo.member_list import invented_member_list
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.bench.goal import Count, Figure, Measured, p99, size
from tests.bench.servers import Servers
from tests.support.eventually import eventually
from tests.support.ports import free_port

ROWS = size(5_000, 50)
KNOWN = size(200, 2)
"""The number of members that are updated in rotation, because each update makes a member's record longer."""
QUIET_SECONDS = size(5, 1)
PAUSE, POLL_INTERVAL = 0.2, 0.5
SignIn = Callable[[], Caller]
"""Returns a client with a new token. It is called for each request, because tokens expire after 15 minutes."""
CSV = {"Content-Type": "text/csv"}
LISTS = (
    "/v1/members?represented=false",
    "/v1/members?sort=name",
    "/v1/members?q=a",
    "/v1/members?sector=access_service&status=ceased",
)
"""Requests that scan the whole member register."""


async def measure(_servers: Servers, rows: int = ROWS) -> Measured:
    """Measure the latency of listing members and of updating a member before, during and after an import."""
    async with _suite() as registrar:
        await _run_import(registrar, invented_member_list(KNOWN, seed=1), [])
        quiet = await _waits_during(registrar, asyncio.sleep(QUIET_SECONDS))
        seen: list[int] = []
        begun = time.monotonic()
        busy = await _waits_during(
            registrar, _run_import(registrar, invented_member_list(rows), seen)
        )
        took = time.monotonic() - begun
        register = await registrar().get("/v1/register")
        after = await _waits_during(registrar, asyncio.sleep(QUIET_SECONDS))
        lists = [await _time_request(registrar, path) for path in LISTS]
    figures = [Figure(f"import of {rows} members", "s", [took])]
    figures += [Figure(f"GET {p}", "ms", [t]) for p, t in zip(LISTS, lists, strict=True)]
    for when, waits in (("before", quiet), ("during", busy), ("after", after)):
        for what, found in waits.items():
            figures.append(Figure(f"{what}, {when} the import, p99", "ms", [p99(found)]))
            figures.append(Figure(f"{what}, {when} the import, longest", "ms", [max(found)]))
    figures.append(Figure("different states of the progress", "", [len(set(seen))]))
    return Measured(
        counts=[Count("imported members", rows + KNOWN, register["members_count"])], figures=figures
    )


async def _waits_during(registrar: SignIn, act: Awaitable[object]) -> dict[str, list[float]]:
    """Return the latencies of reads and updates while ``act`` runs, in milliseconds."""
    members = cycle((await registrar().get(f"/v1/members?limit={KNOWN}"))["items"])

    async def read() -> float:
        return await _time_request(registrar, "/v1/members?limit=10")

    async def change() -> float:
        path = f"/v1/members/{next(members)['id']}"
        phone = f"010-{time.time_ns() % 10**8:08}"
        headers = if_match(await registrar().get(path))
        begun = time.monotonic()
        while (
            await registrar().request("PATCH", path, {"contact_phone": phone}, headers=headers)
        ).is_error:
            pass  # 503 after a lock timeout: retry
        return (time.monotonic() - begun) * 1000

    over = asyncio.Event()
    async with asyncio.TaskGroup() as polls:
        reads = polls.create_task(_repeated(read, PAUSE, over))
        changes = polls.create_task(_repeated(change, PAUSE, over))
        await act
        over.set()
    return {"read 10 members": reads.result(), "change a member": changes.result()}


async def _time_request(registrar: SignIn, path: str) -> float:
    begun = time.monotonic()
    await registrar().get(path)
    return (time.monotonic() - begun) * 1000


async def _repeated(
    request: Callable[[], Awaitable[float]], pause: float, over: asyncio.Event
) -> list[float]:
    waits = []
    while not over.is_set():
        waits.append(await request())
        await asyncio.sleep(pause)
    return waits


async def _run_import(registrar: SignIn, file: bytes, seen: list[int]) -> None:
    """Import a member list and poll until it finishes, appending each progress count to ``seen``."""
    job: dict[str, Any] = await registrar().post(
        "/v1/imports", content=file, headers=CSV, expect=202
    )
    while job["finished_at"] is None:
        await asyncio.sleep(POLL_INTERVAL)
        job = await registrar().get(f"/v1/imports/{job['id']}")
        seen.append(job["rows_checked"] + job.get("rows_written", 0))
    if job["status"] != "done":
        raise RuntimeError(f"the import is {job['status']}")


@asynccontextmanager
async def _suite() -> AsyncIterator[SignIn]:
    """Run ``gongyue up`` in a temporary folder until the block ends. Yield a factory of registrar clients."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
        port = free_port()
        process = await asyncio.create_subprocess_exec(
            *(sys.executable, "-m", "deploy.cli", "up", "--data", name, "--port", str(port)),
            env={**os.environ, "GONGYUE_REQUESTS_PER_MINUTE": "1000000"},  # noqa: TID251 - passed on
            stdout=asyncio.subprocess.DEVNULL,
            stderr=asyncio.subprocess.DEVNULL,
        )
        url = f"http://127.0.0.1:{port}"
        async with httpx.AsyncClient(base_url=url, timeout=300, trust_env=False) as http:
            try:
                await eventually(lambda: _is_ready(http))
                issuer = DevelopmentIssuer(
                    Path(name) / "keys" / "issuer.json",
                    issuer=OWN_ISSUER,
                    environment="development",
                )
                yield lambda: Caller(http, issuer.token(sub="dev:clerk", roles=[Role.REGISTRAR]))
            finally:
                with contextlib.suppress(ProcessLookupError):
                    process.terminate()
                await process.wait()


async def _is_ready(http: httpx.AsyncClient) -> bool:
    with contextlib.suppress(httpx.HTTPError):
        return (await http.get("/v1/register")).status_code == 200
    return False

"""Load test of ``gongyue serve``: the representatives of all members sign in by e-mail and read a circular.

They arrive at a constant rate from the moment the circular is issued, so its e-mails are being sent at the same time.
The benchmark then measures the CPU cost of public pages (uncached here) and the behavior under overload. There is no
proxy and no TLS.
"""

import asyncio
import os
import tempfile
import time
from collections.abc import Awaitable, Callable
from ipaddress import IPv4Address
from pathlib import Path
from statistics import median

import httpx

from tests.bench.goal import Count, Figure, Measured, size
from tests.bench.mail_server import SECONDS as MAIL_SECONDS
from tests.bench.servers import Servers
from tests.support import visitors
from tests.support.mailbox import mailbox
from tests.support.small_server import SmallServer, small_server
from tests.support.visitors import Browser, PageError, SignInCodes

MEMBERS, PER_SECOND = size(3_000, 5), 5
PUBLIC = {"home page": "/zh/", "list of members": "/zh/members"}
READS = size(200, 10)
CROWD_PER_SECOND, CROWD_SECONDS = size(300, 20), size(10, 1)
FIRST_ADDRESS = IPv4Address("198.18.0.1")


async def measure(_servers: Servers) -> Measured:
    """Measure latencies in seconds, rejected requests, and the CPU and memory use of the server process."""
    limits = httpx.Limits(max_connections=None, max_keepalive_connections=10)
    async with mailbox(MAIL_SECONDS) as mails, httpx.AsyncHTTPTransport(limits=limits) as wire:
        with (
            tempfile.TemporaryDirectory() as folder,
            small_server(Path(folder), mails.url, durable=True) as server,
        ):
            server.start()
            await server.wait_until_ready()
            async with server.client() as http:
                path = await visitors.begin_import(server, http, MEMBERS)
                await visitors.finish_import(server, http, path)
                await visitors.issue_circular(server, http, MEMBERS)
            figures, read = await _morning(server, wire, SignInCodes(mails))
            figures += [await _cost(server, wire, name) for name in PUBLIC]
            figures += await _overload(server, wire)
            failed = server.log.read_text().count("] unavailable ")
            figures.append(Figure("morning: calls of the API that timed out", "", [failed]))
            figures.append(Figure("morning: most memory of the process", "MB", [_memory(server)]))
    return Measured(
        counts=[Count("representatives who read the circular", MEMBERS, read)], figures=figures
    )


async def _morning(
    server: SmallServer, wire: httpx.AsyncBaseTransport, codes: SignInCodes
) -> tuple[list[Figure], int]:
    """Let every representative sign in and read the circular. Return the measurements and the number who succeeded.

    A rejected visitor retries after five seconds, which counts as waiting time.
    """
    waits: list[float] = []
    refusals: list[PageError] = []

    async def visit(number: int) -> None:
        begun = time.perf_counter()
        for _ in range(10):
            browser = Browser(server, wire, str(FIRST_ADDRESS + number))
            try:
                await visitors.read_circular(browser, codes, visitors.representative(number))
            except PageError as refusal:
                refusals.append(refusal)
                await asyncio.sleep(5)
            else:
                waits.append(time.perf_counter() - begun)
                return

    before = _cpu(server)
    await _arriving(visit, MEMBERS, PER_SECOND)
    what = f"morning: {MEMBERS:,} sign in and read, {PER_SECOND} a second"
    return [
        Figure(f"{what}: median wait for all five pages", "s", [median(waits)]),
        Figure(f"{what}: slowest", "s", [max(waits)]),
        Figure(f"{what}: refusals", "", [len(refusals)]),
        Figure(f"{what}: each, with its letters", "ms of CPU", [(_cpu(server) - before) / MEMBERS]),
    ], len(waits)


async def _cost(server: SmallServer, wire: httpx.AsyncBaseTransport, name: str) -> Figure:
    """Measure the server's CPU time for a public page, excluding PostgreSQL."""
    browser = Browser(server, wire, str(FIRST_ADDRESS))
    await browser.open(PUBLIC[name])
    before = _cpu(server)
    for _ in range(READS):
        await browser.open(PUBLIC[name])
    return Figure(f"morning: public {name}", "ms of CPU", [(_cpu(server) - before) / READS])


async def _overload(server: SmallServer, wire: httpx.AsyncBaseTransport) -> list[Figure]:
    waits: dict[bool, list[float]] = {True: [], False: []}

    async def visit(number: int) -> None:
        begun, is_answered = time.perf_counter(), True
        try:
            await Browser(server, wire, str(FIRST_ADDRESS + number)).open(PUBLIC["list of members"])
        except PageError:
            is_answered = False
        waits[is_answered].append(time.perf_counter() - begun)

    await _arriving(visit, CROWD_PER_SECOND * CROWD_SECONDS, CROWD_PER_SECOND)
    answered, refused = waits[True], waits[False]
    begun = time.perf_counter()
    await Browser(server, wire, str(FIRST_ADDRESS)).open(PUBLIC["list of members"])
    what = f"overload: {CROWD_PER_SECOND} lists a second for {CROWD_SECONDS} s"
    return [
        Figure(f"{what}: answered", "", [len(answered)]),
        Figure(f"{what}: slowest answer", "s", [max(answered)]),
        Figure(f"{what}: refused", "", [len(refused)]),
        Figure(f"{what}: median wait for a refusal", "s", refused or [0]),
        Figure(f"{what}: the next page afterwards", "s", [time.perf_counter() - begun]),
    ]


async def _arriving(visit: Callable[[int], Awaitable[None]], many: int, per_second: int) -> None:
    """Start the visits at a constant rate, without waiting for earlier ones to finish."""
    begun, visits = time.perf_counter(), []
    for number in range(many):
        await asyncio.sleep(begun + number / per_second - time.perf_counter())
        visits.append(asyncio.ensure_future(visit(number)))
    await asyncio.gather(*visits)


def _cpu(server: SmallServer) -> float:
    """The milliseconds of CPU time that the process has used."""
    user, system = _read_proc_file(server, "stat").rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) * 1000 / os.sysconf("SC_CLK_TCK")


def _memory(server: SmallServer) -> float:
    return int(_read_proc_file(server, "status").partition("VmHWM:")[2].split()[0]) / 1024


def _read_proc_file(server: SmallServer, name: str) -> str:
    assert server.process
    return Path(f"/proc/{server.process.pid}/{name}").read_text()

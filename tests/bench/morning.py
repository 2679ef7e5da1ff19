"""Load test of ``gongyue serve``: the representatives of all members sign in by e-mail and read a circular.

They arrive at a constant rate from the moment the circular is issued, so its e-mails are being sent at the same time.
The benchmark then measures the CPU cost of public pages, and a crowd that opens one of them while a representative
keeps working. There is no proxy and no TLS.
"""

import asyncio
import os
import tempfile
import time
from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import replace
from http import HTTPStatus
from ipaddress import IPv4Address
from pathlib import Path
from statistics import median

import httpx

from tests.bench.goal import Count, Figure, Measured, Ratio, size
from tests.bench.mail_server import SECONDS as MAIL_SECONDS
from tests.bench.servers import Servers
from tests.support import visitors
from tests.support.mailbox import mailbox
from tests.support.small_server import SmallServer, small_server
from tests.support.visitors import Browser, PageError, SignInCodes

MEMBERS, PER_SECOND = size(3_000, 5), 5
PUBLIC = {"home page": "/zh/", "list of members": "/zh/members"}
READS = size(500, 10)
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
            codes = SignInCodes(mails)
            morning = await _morning(server, wire, codes)
            figures = list(morning.figures)
            for name in PUBLIC:
                figures += await _costs(server, wire, name)
            figures += await _overload(server, wire, codes)
            failed = server.log.read_text().count("] unavailable ")
            figures.append(Figure("morning: calls of the API that timed out", "", [failed]))
            figures.append(Figure("morning: most memory of the process", "MB", [_memory(server)]))
    return replace(morning, figures=figures)


async def _morning(
    server: SmallServer, wire: httpx.AsyncBaseTransport, codes: SignInCodes
) -> Measured:
    """Let every representative sign in and read the circular.

    A rejected visitor starts again after five seconds, which counts as waiting time, and gives up after ten attempts.
    That is a missed target if the server was overloaded, and an error otherwise.
    """
    waits: list[float] = []
    refusals: Counter[int] = Counter()
    gave_up: list[list[int]] = []

    async def visit(number: int) -> None:
        begun, statuses = time.perf_counter(), []
        for _ in range(10):
            browser = Browser(server, wire, str(FIRST_ADDRESS + number))
            try:
                await visitors.read_circular(browser, codes, visitors.representative(number))
            except PageError as refusal:
                statuses.append(refusal.args[0])
                await asyncio.sleep(5)
            else:
                waits.append(time.perf_counter() - begun)
                break
        else:
            gave_up.append(statuses)
        refusals.update(statuses)

    before = _cpu(server)
    await _arriving(visit, MEMBERS, PER_SECOND)
    what = f"morning: {MEMBERS:,} sign in and read, {PER_SECOND} a second"
    served = Ratio(
        what=what, unit="served", ours=[len(waits)], peer="all", peers=[MEMBERS], at_least=1
    )
    failed = sum(HTTPStatus.SERVICE_UNAVAILABLE not in statuses for statuses in gave_up)
    figures = [
        Figure(f"{what}: median wait for all five pages", "s", [median(waits)]),
        Figure(f"{what}: slowest", "s", [max(waits)]),
        Figure(f"{what}: refusals", "", [refusals.total()]),
        *(Figure(f"{what}: with status {status}", "", [n]) for status, n in refusals.items()),
        Figure(f"{what}: each, with its letters", "ms of CPU", [(_cpu(server) - before) / MEMBERS]),
    ]
    counts = [
        Count("representatives served, or rejected by an overload", MEMBERS, MEMBERS - failed)
    ]
    return Measured([served], counts, figures)


async def _costs(server: SmallServer, wire: httpx.AsyncBaseTransport, name: str) -> list[Figure]:
    """Measure the server's CPU time for a public page, excluding PostgreSQL. A query string avoids the cache."""
    browser, figures = Browser(server, wire, str(FIRST_ADDRESS)), []
    await browser.open(PUBLIC[name])
    for what, query in (("not cached", "?visit={}"), ("requested repeatedly", "")):
        before = _cpu(server)
        for number in range(READS):
            await browser.open(PUBLIC[name] + query.format(number))
        cost = (_cpu(server) - before) / READS
        figures.append(Figure(f"morning: public {name}, {what}", "ms of CPU", [cost]))
    return figures


async def _overload(
    server: SmallServer, wire: httpx.AsyncBaseTransport, codes: SignInCodes
) -> list[Figure]:
    """Let a crowd open the list of members, while a representative who is signed in opens the inbox."""

    async def visit(browser: Browser, page: str, waits: dict[bool, list[float]]) -> None:
        begun, is_answered = time.perf_counter(), True
        try:
            await browser.open(page)
        except PageError:
            is_answered = False
        waits[is_answered].append(time.perf_counter() - begun)

    def join_crowd(number: int) -> Awaitable[None]:
        browser = Browser(server, wire, str(FIRST_ADDRESS + 1 + number))
        return visit(browser, PUBLIC["list of members"], crowd)

    crowd: dict[bool, list[float]] = {True: [], False: []}
    own: dict[bool, list[float]] = {True: [], False: []}
    signed_in = Browser(server, wire, str(FIRST_ADDRESS))
    await visitors.read_circular(signed_in, codes, visitors.representative(0))
    await asyncio.gather(
        _arriving(join_crowd, CROWD_PER_SECOND * CROWD_SECONDS, CROWD_PER_SECOND),
        _arriving(lambda _: visit(signed_in, "/zh/inbox", own), 2 * CROWD_SECONDS, 2),
    )
    what = f"overload: {CROWD_PER_SECOND} lists a second for {CROWD_SECONDS} s"
    return [
        figure
        for who, waits in (("the crowd", crowd), ("signed in", own))
        for figure in (
            Figure(f"{what}: {who}, answered", "", [len(waits[True])]),
            Figure(f"{what}: {who}, refused", "", [len(waits[False])]),
            Figure(f"{what}: {who}, slowest answer", "s", [max(waits[True], default=0)]),
        )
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

"""Load test of ``gongyue serve``: representatives sign in by e-mail and read a circular.

Every other one follows the link in its e-mail, and the others go through the home page and the inbox. They arrive at a
constant rate while the circular's e-mails are being sent. The benchmark then measures the CPU cost of each path and of
public pages, and a crowd that opens one of them while a representative keeps working. There is no proxy and no TLS.
"""

import asyncio
import re
import tempfile
import time
from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import replace
from functools import partial
from http import HTTPStatus
from ipaddress import IPv4Address
from itertools import count
from pathlib import Path

import httpx
import psutil

from shared.db.wakeups import Topic
from tests.bench.goal import Count, Figure, Measured, Ratio, interleaved, size
from tests.bench.mail_server import SECONDS as MAIL_SECONDS
from tests.bench.servers import Servers
from tests.support.deployment import visitors
from tests.support.deployment.small_server import PUBLIC_URL, SmallServer, small_server
from tests.support.deployment.visitors import Browser, PageError, SignInCodes
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.postgres import raw_connection

MEMBERS, VISITORS, PER_SECOND = size(3_000, 8), size(600, 4), 5
PATHS = ("from the e-mail's link", "from the home page")
VISITS_PER_ROUND = size(20, 1)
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
            codes = SignInCodes(mails)
            link = await eventually(lambda: _send_emails(server, mails), within=120)
            visits = Visits(server, wire, codes, link)
            morning = await _morning(visits)
            await eventually(lambda: _stop_emails(server, mails), within=120)
            figures = [*morning.figures, *await _cost_of_visits(server, visits)]
            for name in PUBLIC:
                figures += await _costs(server, wire, name)
            figures += await _overload(server, wire, codes)
            failed = server.log.read_text().count("] unavailable ")
            figures.append(Figure("morning: calls of the API that timed out", "", [failed]))
            figures.append(Figure("morning: most memory of the process", "MB", [_memory(server)]))
    return replace(morning, figures=figures)


class Visits:
    """Sends one representative after another to the circular. ``refusals`` counts the responses with status 503."""

    def __init__(
        self, server: SmallServer, wire: httpx.AsyncBaseTransport, codes: SignInCodes, link: str
    ) -> None:
        self._browser, self._codes, self._link = partial(Browser, server, wire), codes, link
        self._numbers = count(1)
        self.refusals = 0

    async def visit(self, path: str) -> None:
        """Raise ``PageError`` if the visitor gives up after ten reloads."""
        number = next(self._numbers)
        browser = self._browser(str(FIRST_ADDRESS + number), reloads=10)
        who = (browser, self._codes, visitors.representative(number))
        try:
            if path == PATHS[0]:
                page = await visitors.follow_link(*who, self._link)
            else:
                page = await visitors.read_circular(*who)
        finally:
            self.refusals += browser.refusals
        assert visitors.TITLE in page


async def _send_emails(server: SmallServer, mails: Mailbox) -> str:
    """Start the circular's e-mails, which wait for office hours, and return their link once one has arrived.

    The import's invitations are dropped, because they would have gone out long before.
    """
    await asyncio.sleep(1)
    async with raw_connection(server.settings["NOTIFICATIONS_DATABASE_URL"]) as database:
        if await database.fetchval("SELECT count(notice_id) FROM letters") < MEMBERS:
            return ""
        await database.execute(
            "UPDATE letters SET due_at = NULL WHERE notice_id IS NULL;"
            " UPDATE letters SET due_at = now() WHERE due_at > now() AND attempts = 0;"
            " UPDATE webhook_deliveries SET next_attempt_at = now() WHERE status = 'pending';"
            " UPDATE webhook_queues SET due_at = now() WHERE running = '{}' AND due_at > now()"
        )
        for topic in (Topic.DELIVERIES, Topic.TIMERS):
            await database.execute("SELECT pg_notify($1, '')", topic.value)
    for email in mails.received:
        if visitors.TITLE in str(email["Subject"]):
            return re.findall(rf"{PUBLIC_URL}\S+", email.get_body("plain").get_content())[0]
    return ""


async def _stop_emails(server: SmallServer, mails: Mailbox) -> bool:
    """Hold back the remaining e-mails, so that they do not count as the cost of a visit. True once none arrives."""
    before = len(mails.received)
    async with raw_connection(server.settings["NOTIFICATIONS_DATABASE_URL"]) as database:
        await database.execute(
            "UPDATE letters SET due_at = NULL;"
            " UPDATE webhook_deliveries SET next_attempt_at = now() + interval '1 hour' WHERE status = 'pending'"
        )
    await asyncio.sleep(3)
    return len(mails.received) == before


async def _morning(visits: Visits) -> Measured:
    """Let the visitors arrive. One who gives up lowers the ratio if the server was overloaded, and else is an error."""
    waits: dict[str, list[float]] = {path: [] for path in PATHS}
    gave_up: Counter[int] = Counter()

    async def visit(number: int) -> None:
        begun, path = time.perf_counter(), PATHS[number % len(PATHS)]
        try:
            await visits.visit(path)
        except PageError as refusal:
            gave_up[refusal.args[0]] += 1
        else:
            waits[path].append(time.perf_counter() - begun)

    await _arriving(visit, VISITORS, PER_SECOND)
    what = f"morning: {VISITORS:,} of {MEMBERS:,} sign in and read, {PER_SECOND} a second"
    served = VISITORS - gave_up.total()
    figures = [Figure(f"{what}: reloads after a 503", "", [visits.refusals])]
    for path, taken in waits.items():
        figures.append(Figure(f"{what}: {path}, median wait", "s", taken))
        figures.append(Figure(f"{what}: {path}, slowest", "s", [max(taken)]))
    ended = served + gave_up[HTTPStatus.SERVICE_UNAVAILABLE]
    return Measured(
        [Ratio(what=what, unit="served", ours=[served], peer="all", peers=[VISITORS], at_least=1)],
        [Count("representatives served, or rejected by an overload", VISITORS, ended)],
        figures,
    )


async def _cost_of_visits(server: SmallServer, visits: Visits) -> list[Figure]:
    """Measure the server's CPU time for each path, with its sign-in e-mail and without PostgreSQL."""

    async def cost(path: str) -> float:
        before = _cpu(server)
        for _ in range(VISITS_PER_ROUND):
            await visits.visit(path)
        return (_cpu(server) - before) / VISITS_PER_ROUND

    costs = await interleaved(*(partial(cost, path) for path in PATHS))
    return [
        Figure(f"morning: a visit {path}", "ms of CPU", one)
        for path, one in zip(PATHS, costs, strict=True)
    ]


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
    return 1000 * sum(psutil.Process(server.process.pid).cpu_times()[:2])


def _memory(server: SmallServer) -> float:
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) / 1024

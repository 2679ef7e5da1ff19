"""The part of ``large_bodies`` that sends the largest forms to the pages and to sign-in, through a real web server."""

import socket
import time
from collections.abc import AsyncIterator, Iterable, Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from urllib.parse import urlencode

import httpx

from deploy.sign_in_provider import create_sign_in
from deploy.trial.suite import serving_app
from deploy.whole.host import ServiceDispatcher
from deploy.whole.transport import InProcessClient
from services.notifications.settings import NotificationsSettings
from services.portal.app import portal_routes
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.views.circulars.reply_form import MAX_ROWS
from services.portal.web.form_data import MAX_URLENCODED_BYTES, PAGE_FORM, SIGN_IN_FORM
from services.portal.web.site import Site
from services.signin.by_mail import SignInByMail
from services.signin.protocol import PREFIX
from shared.garbage_collection import freeze_gc
from shared.http.server.framing import MAX_DRAIN_BYTES
from tests.bench.goal import Count, Figure, Measured, size
from tests.bench.mail_server import mail_server
from tests.bench.servers import Servers
from tests.bench.stalls import StallMeter
from tests.support.cases import stages
from tests.support.checks import large_inputs
from tests.support.pages.portal_client import page_of, text_of
from tests.support.requests.world import Who, World, populated_world
from tests.support.suite import SUITE, issuer

FIELDS = size(PAGE_FORM.fields, 10_001)
BODY_BYTES = size(MAX_DRAIN_BYTES, 2_000_000)
QUESTIONS = size(PAGE_FORM.fields // MAX_ROWS - 1, 3)
CHUNK_BYTES = 64 * 1024
URLENCODED = "application/x-www-form-urlencoded"
FORGED_COOKIE = f"{ACCESS_TOKEN_COOKIE}=anything"


@dataclass(frozen=True)
class Body:
    content: bytes
    media_type: str

    async def chunks(self) -> AsyncIterator[bytes]:
        for start in range(0, len(self.content), CHUNK_BYTES):
            yield self.content[start : start + CHUNK_BYTES]


def multipart(fields: Iterable[tuple[str, str]]) -> Body:
    parts = "".join(
        f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
        for name, value in fields
    )
    return Body(f"{parts}--b--\r\n".encode(), "multipart/form-data; boundary=b")


def rows(field: str, count: int = FIELDS, value: str = "") -> list[tuple[str, str]]:
    return [(f"{field}-{number}-facts", value) for number in range(count)]


class FormMeter(StallMeter):
    """Submits forms, and measures each."""

    def __init__(self, http: httpx.AsyncClient) -> None:
        super().__init__()
        self.http = http

    async def submit(
        self, what: str, path: str, body: Body, *, status: int, cookie: str = "", says: str = ""
    ) -> None:
        """Measure one form, whose response must have this ``status`` and contain the text ``says``."""
        headers = {"Content-Type": body.media_type, "Cookie": cookie}
        async with self.measuring(self.http, what):
            response = await self.http.post(path, content=body.chunks(), headers=headers)

        if response.status_code != status or says not in response.text:
            self.unexpected.append(f"{what}: {response.status_code} {text_of(response)[:200]}")


async def measure(servers: Servers) -> Measured:
    """Compare refused and anonymous forms with the limits, and report the cost of the largest valid reply slip."""
    async with populated_world(servers.postgres) as world, _serving_pages(world) as http:
        # The first requests build the routes and compile the layout.
        await http.get("/en/no-such-page")
        await http.get("/en/oversight")
        freeze_gc()

        meter = FormMeter(http)
        reply_path = await _issue_reply_slip(world)
        await _too_many_rows(meter, world, reply_path)
        await _anonymous_forms(meter)
        await _sign_in(meter)
        ratios = meter.highest()

        figures = await _largest_reply(meter, world, reply_path)

    counts = [Count(f"unexpected responses to {what}", 0, 1) for what in meter.unexpected]
    return Measured(ratios, counts, figures)


@asynccontextmanager
async def _serving_pages(world: World) -> AsyncIterator[httpx.AsyncClient]:
    async with AsyncExitStack() as stack:
        listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        http = httpx.AsyncClient(base_url=url, timeout=600, trust_env=False)
        api = await stack.enter_async_context(InProcessClient(world.host, url))

        suite = SUITE.model_copy(update={"public_url": url, "officers": "li@a.example secretary"})
        smtp_url = await stack.enter_async_context(mail_server())
        mail = NotificationsSettings(smtp_url=smtp_url, mail_from="office@a.example")
        provider = SignInByMail(issuer, suite, mail, api)
        site = Site(api, url, suite.organ_zone, create_sign_in(suite, http, api, is_own=True))
        host = ServiceDispatcher(
            list(world.apps.values()), [*provider.routes(), *portal_routes(site)]
        )

        async def without_lifespan(scope, receive, send):
            if scope["type"] == "http":  # the world has already started the services
                await host(scope, receive, send)

        await stack.enter_async_context(serving_app(without_lifespan, listener))
        yield await stack.enter_async_context(http)


def _cookie_of(world: World, who: Who) -> str:
    return f"{ACCESS_TOKEN_COOKIE}={world.bearer(who)}; {ACTING_FOR_COOKIE}={world.own}"


async def _issue_reply_slip(world: World) -> str:
    audience = {"kind": "members", "members": [world.own]}
    await world.circular("issue", audience=audience, reply_slip=large_inputs.reply_slip(QUESTIONS))
    inbox = await world.as_(Who.FULL).get("/v1/inbox?unacknowledged=true")
    return f"{page_of(inbox['items'][0])}/reply"


async def _too_many_rows(meter: FormMeter, world: World, reply_path: str) -> None:
    dispute = page_of(await stages.a_dispute(world))
    served_case = page_of(await stages.served_by_officer(world))
    decided_case = page_of(await stages.decided_case(world))

    for path, field, who in (
        ("/reports/new", "allegations", Who.STRANGER),
        ("/violation-cases/new", "allegations", Who.CASE_OFFICER),
        (f"{served_case}/findings", "findings", Who.CASE_OFFICER),
        (f"{decided_case}/publication", "redactions", Who.CASE_OFFICER),
        (f"{dispute}/offer", "commitments", Who.FULL),
        ("/circulars/new", "questions", Who.SECRETARY),
        ("/circulars/new", "repeated", Who.SECRETARY),
        (reply_path, "rows", Who.FULL),
        (f"/members/{world.own}/extras", "others", Who.REGISTRAR),
        ("/founding/new", "units", Who.SECRETARY),
        ("/rulebook/sectors", "sectors", Who.SECRETARY),
        ("/proposal-drafts/new", "changes", Who.SECRETARY),
        ("/proposal-drafts/new", "rule_changes", Who.SECRETARY),
    ):
        await meter.submit(
            f"too many {field} in a form of {path.split('/')[1]}",
            f"/en{path}",
            multipart(rows(field)),
            cookie=_cookie_of(world, who),
            status=422,
            says="can have at most",
        )


def _readable_bodies() -> Iterator[tuple[str, Body]]:
    yield "8,000 rows", Body(urlencode(rows("allegations", 8_000)).encode(), URLENCODED)
    yield "broken escapes", Body(b"a=".ljust(MAX_URLENCODED_BYTES, b"%"), URLENCODED)
    yield "the most fields", multipart(rows("allegations", value="a\nb"))
    # Quotation marks grow fivefold in HTML, and one emoji makes Python store four bytes for each character.
    yield "the longest text", multipart([("text", "😀" + '"' * (PAGE_FORM.characters - 10))])


def _unreadable_bodies() -> Iterator[tuple[str, Body]]:
    yield "too many fields", multipart(rows("allegations", PAGE_FORM.fields + 1))
    yield "too long a text", multipart([("text", "a" * (BODY_BYTES - 100))])
    yield "too many escapes", Body(b"text=" + b"%22" * (BODY_BYTES // 4), URLENCODED)


async def _anonymous_forms(meter: FormMeter) -> None:
    for what, body in _readable_bodies():
        await meter.submit(
            f"the page with the unsent text, {what}",
            "/en/reports/new",
            body,
            cookie=FORGED_COOKIE,
            status=401,
            says="Send again",
        )
        status = 413 if what == "the longest text" else 422
        await meter.submit(f"a plain form, {what}", "/en/oversight", body, status=status)

    for what, body in _unreadable_bodies():
        await meter.submit(f"a plain form, {what}", "/en/oversight", body, status=400)


async def _sign_in(meter: FormMeter) -> None:
    path = (await meter.http.get("/sign-in")).headers["location"]
    await meter.http.get(path)

    address = "ﷺ" * (SIGN_IN_FORM.characters - 10)  # normalizing makes it 18 times as long
    await meter.submit(
        "sign-in, the longest address", path, multipart([("address", address)]), status=422
    )

    for what, body in _unreadable_bodies():
        await meter.submit(f"sign-in, {what}", path, body, status=422)
        await meter.submit(f"a request for a token, {what}", f"{PREFIX}/token", body, status=422)


async def _largest_reply(meter: FormMeter, world: World, path: str) -> list[Figure]:
    what = f"a valid reply slip with {MAX_ROWS} rows of {QUESTIONS} answers"
    body = multipart(
        (f"rows-{row}-q{question}", "是")
        for row in range(MAX_ROWS)
        for question in range(QUESTIONS)
    )

    started = time.process_time()
    await meter.submit(what, f"/en{path}", body, cookie=_cookie_of(world, Who.FULL), status=303)
    return [
        Figure(f"CPU time: {what}", "s", [time.process_time() - started]),
        Figure(f"wait of /livez: {what}", "s", [meter.waits[what]]),
        Figure(f"growth of memory: {what}", "MB", [meter.growths[what]]),
    ]

"""Links and redirects use the public URL, although requests behind the gateway carry an internal host name."""

import re
from collections.abc import AsyncIterator, Mapping, Sequence
from dataclasses import replace
from html import unescape
from urllib.parse import urlsplit

import httpx
import pytest
import pytest_asyncio
from pydantic import SecretStr
from starlette.types import ASGIApp, Receive, Scope, Send

from deploy.gateway.hub import create_hub
from services.notifications.settings import NotificationsSettings
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.signin.by_mail import create_provider
from shared.http.app_state import service_state
from shared.settings import OWN_ISSUER
from tests.support.gateway import running_gateway
from tests.support.pages.html_form import HtmlForm
from tests.support.requests.world import Who, World
from tests.support.sockets import listening
from tests.support.suite import SUITE

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

PUBLIC = SUITE.public_url
LINKS = re.compile(rf"""(?:href|src|action)="([^"#]+)|({re.escape(PUBLIC)}/[^\s"'<>(),]*)""")
ID = re.compile(r"[a-z]{3}_[0-9a-f]{32}")
DOCUMENTS = (
    "/asyncapi.json",
    "/openapi/notifications.json",
    "/v1/feed.atom",
    "/issuer/.well-known/openid-configuration",
)
SKIPPED_PATHS = {"/metrics", "/readyz", "/v1/log/1", "/issuer"}
"""Paths that the crawler skips. The first two are for operators, and the others are only URL prefixes."""

EXAMPLE_RECEIVER_URL = "http://127.0.0.1:3000/"
"""The URL of the sample webhook receiver in the examples of ``/docs/webhooks``."""

SLASHES = ("/zh", "/zh/members/", "/en/convention/?since=1", "/docs/")


def route_by_path(containers: Mapping[str, ASGIApp], hub: ASGIApp | None = None) -> ASGIApp:
    """Return an ASGI app that routes each request to a container by its first path segment."""

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        found = containers.get(scope["path"].split("/")[1], hub)
        assert found is not None
        await found(scope, receive, send)

    return app


@pytest_asyncio.fixture(loop_scope="session", scope="module")
async def deployment(
    world: World, tmp_path_factory: pytest.TempPathFactory
) -> AsyncIterator[httpx.AsyncClient]:
    """An HTTP client for the gateway in front of the services, the hub and the issuer."""
    officers = {"officers": "li@association.example secretary", "issuer": OWN_ISSUER}
    suite = SUITE.model_copy(update=officers)
    services = [replace(service_state(app).service, suite=suite) for app in world.apps.values()]
    mail = NotificationsSettings(smtp_url=SecretStr("smtp://127.0.0.1:1"), mail_from="a@b.example")
    key = tmp_path_factory.mktemp("issuer") / "key.json"
    issuer = create_provider(key, suite, mail, httpx.ASGITransport(world.host))
    containers = {"issuer": issuer, "v1": world.host, "operations": world.host}
    hub = create_hub(services, httpx.ASGITransport(route_by_path(containers)))

    async with (
        hub.router.lifespan_context(hub),
        listening(route_by_path(containers, hub)) as server,
        running_gateway(server.port) as port,
        httpx.AsyncClient(base_url=f"http://127.0.0.1:{port}", timeout=60) as http,
    ):
        yield http


class Crawler:
    """A crawler that follows links and redirects, and visits each path pattern once.

    ``seen`` holds the visited paths, with ids replaced by ``*``. ``errors`` lists broken links and responses that
    reveal an internal server's address.
    """

    def __init__(self, http: httpx.AsyncClient, cookies: str, token: str | None) -> None:
        self._http = http
        self._headers = {"Cookie": cookies}
        if token:  # spreadsheet links point to the API, which does not accept cookies
            self._headers["Authorization"] = f"Bearer {token}"
        self.seen = {*SKIPPED_PATHS}
        self.errors: list[str] = []
        self._found_on: dict[str, str] = {}

    async def follow(self, paths: Sequence[str]) -> None:
        """Fetch ``paths`` and, recursively, all pages that they link to."""
        waiting = list(paths)
        while waiting:
            path = waiting.pop()
            kind = ID.sub("*", path.partition("?")[0])
            if kind not in self.seen:
                self.seen.add(kind)
                links = self.read(path, await self._http.get(path, headers=self._headers))
                self._found_on |= dict.fromkeys(links, path)
                waiting += links

    def read(self, path: str, answer: httpx.Response) -> list[str]:
        """Record any error in a response and return its internal links.

        Query strings are removed from the links in the body, because their variations are endless.
        """
        text = f"{answer.headers} {answer.text}".replace(EXAMPLE_RECEIVER_URL, "")
        if answer.status_code == 404 or answer.is_server_error or "127.0.0.1:" in text:
            self.errors.append(f"{path}, on {self._found_on.get(path)}: {answer.status_code}")
        if "location" in answer.headers:
            return self._own([answer.headers["location"]])
        if answer.headers.get("content-type", "").startswith("application/akn+xml"):
            return []  # its references are identifiers, not links
        found = (unescape(one or other) for one, other in LINKS.findall(answer.text))
        return self._own([re.split('[?"]', url)[0] for url in found])

    def _own(self, urls: Sequence[str]) -> list[str]:
        paths = [url.removeprefix(PUBLIC) for url in urls]
        return [path for path in paths if path.startswith("/") and not urlsplit(path).netloc]


@pytest.mark.parametrize(
    "who",
    [Who.FULL, *(pytest.param(who, marks=pytest.mark.soak) for who in (Who.PUBLIC, Who.REGISTRAR))],
)
async def test_all_links_work_and_use_the_public_url(
    world: World, deployment: httpx.AsyncClient, who: Who
) -> None:
    cookies = f"{ACCESS_TOKEN_COOKIE}={world.bearer(who) or ''}; {ACTING_FOR_COOKIE}={world.own}"
    reader = Crawler(deployment, cookies, world.bearer(who))
    await reader.follow(["/", "/docs", "/sign-in", *DOCUMENTS, *SLASHES])
    assert reader.seen.issuperset({"/zh/members/*", "/en/convention", "/issuer/authorize"})
    if who is Who.FULL:
        form = HtmlForm(await deployment.get("/zh/agenda/calendar", headers={"Cookie": cookies}))
        page = await deployment.post(**form.request({}), headers={"Cookie": cookies})
        await reader.follow(reader.read("the new calendar", page))
        assert any(re.fullmatch(r"/zh/calendar/[\w-]+\.ics", path) for path in reader.seen)
    assert not reader.errors, "\n".join(reader.errors)

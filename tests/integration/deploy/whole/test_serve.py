"""``gongyue serve`` as a real process in production mode. The tests act as its reverse proxy."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager

import httpx
import pytest
import pytest_asyncio

from deploy.whole.admission import SIGN_IN_RATE_LIMIT
from deploy.whole.slots import MAX_CONCURRENT_REQUESTS, MAX_WAITING_CLIENTS
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from services.signin.codes import MAX_EMAILS_PER_NETWORK
from tests.support.deployment import visitors
from tests.support.deployment.small_server import OFFICER, PUBLIC_URL, SmallServer, small_server
from tests.support.deployment.visitors import Browser, SignInCodes
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.postgres import raw_connection

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

FORM = f"/issuer/authorize?redirect_uri={PUBLIC_URL}/signed-in&code_challenge=x&code_challenge_method=S256"
MEMBERS = 30


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def mails() -> AsyncIterator[Mailbox]:
    async with mailbox() as box:
        yield box


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def server(
    mails: Mailbox, tmp_path_factory: pytest.TempPathFactory
) -> AsyncIterator[SmallServer]:
    """A server that is started before PostgreSQL, with a leftover broker URL in its settings."""
    with small_server(tmp_path_factory.mktemp("serve"), mails.url) as server:
        server.postgres.kill()
        server.start(GONGYUE_BROKER_URL="amqp://user:secret@127.0.0.1:1/")

        async def waits() -> bool:
            return "waiting_for_postgresql" in server.log.read_text()

        await eventually(waits, within=180)
        server.postgres.start()
        await server.wait_until_ready()
        yield server


async def test_check_passes_and_the_unused_broker_is_logged(
    server: SmallServer,
) -> None:
    checked = await asyncio.to_thread(server.run, "check", "--gateway", server.url)
    assert checked.returncode == 0, checked.stdout + checked.stderr
    assert f"issuer: has 1 keys at {server.url}" in checked.stdout
    assert "broker_not_used" in server.log.read_text()


async def test_serve_does_not_start_outside_production(server: SmallServer) -> None:
    ended = await asyncio.to_thread(server.run, "serve", GONGYUE_ENVIRONMENT="development")
    assert ended.returncode == 1
    assert ended.stderr.startswith("gongyue does not start: set GONGYUE_ENVIRONMENT=production")


async def test_production_has_no_test_clock_or_demo_login_and_requires_2fa(
    server: SmallServer, mails: Mailbox
) -> None:
    async with server.client() as http, httpx.AsyncHTTPTransport() as wire:
        await visitors.officer(server, http).post("/v1/test-clock", {"days": 1}, expect=404)
        browser = Browser(server, wire, "198.18.0.1")
        assert 'name="address"' in await browser.open("/sign-in?login_hint=secretary")
        await browser.open("", address=OFFICER)
        page = await browser.open(
            "", address=OFFICER, code=await SignInCodes(mails).wait_for(OFFICER)
        )
        assert 'name="number"' in page


@pytest.mark.deploy
async def test_circular_is_delivered_despite_server_and_postgresql_crashes(
    server: SmallServer, mails: Mailbox
) -> None:
    async with server.client() as http, httpx.AsyncHTTPTransport() as wire:
        async with raw_connection(server.postgres.url("notifications")) as held, held.transaction():
            # So that events are in flight at the kill.
            await held.execute("LOCK TABLE incoming_events")
            path = await visitors.begin_import(server, http, MEMBERS)
            await visitors.finish_import(server, http, path)
            server.kill()
        server.start()
        await server.wait_until_ready()

        await visitors.issue_circular(server, http, MEMBERS)
        async with raw_connection(server.postgres.url()) as administrator:
            await administrator.execute("CHECKPOINT")  # this test server does not sync to disk
        server.postgres.kill()
        assert (await http.get("/readyz")).status_code == 503
        server.postgres.start()
        await server.wait_until_ready()

        browser = Browser(server, wire, "2001:db8::1")
        page = await visitors.read_circular(browser, SignInCodes(mails), visitors.representative(7))
        assert "请阅知。" in page


async def uncached(
    http: httpx.AsyncClient, path: str, headers: dict[str, str] | None = None
) -> int:
    """Send five requests at once, and count the responses that are not from the cache."""
    sent = await asyncio.gather(*(http.get(path, headers=headers) for _ in range(5)))
    return sum("age" not in response.raise_for_status().headers for response in sent)


async def test_public_responses_are_cached_only_for_anonymous_visitors(server: SmallServer) -> None:
    token = server.signer.token(sub="qian@unit.example")
    cookie = {"Cookie": f"{ACCESS_TOKEN_COOKIE}={token}"}
    bearer = {"Authorization": f"Bearer {token}"}

    async with server.client("198.18.0.7") as http:
        for path in ("/zh/", "/en/members", "/v1/register", "/pages/shell.css"):
            assert await uncached(http, path) < 5
            assert await uncached(http, path, cookie) == await uncached(http, path, bearer) == 5


async def test_the_oversight_page_and_the_readiness_probe_are_never_cached(
    server: SmallServer,
) -> None:
    async with server.client("198.18.0.7") as http:
        assert await uncached(http, "/zh/oversight") == await uncached(http, "/readyz") == 5


async def test_metrics_are_served_only_to_localhost(server: SmallServer) -> None:
    async with server.client() as own, server.client("198.18.0.2") as visitor:
        assert (await own.get("/metrics")).status_code == 200
        for path in ("/metrics", "/metrics%0A", "/%6Detrics"):
            assert (await visitor.get(path)).status_code == 404
        posing = await visitor.get("/metrics", headers={"X-Forwarded-For": "127.0.0.1"})
        assert posing.status_code == 404


async def test_spoofed_ip_headers_do_not_bypass_the_sign_in_code_limit(server: SmallServer) -> None:
    form = {"address": "zhao@unit.example"}
    async with server.client() as http:
        statuses = []
        for number in range(MAX_EMAILS_PER_NETWORK + 1):
            headers = {
                "X-Real-IP": f"198.18.1.{number}",
                "X-Forwarded-For": f"198.18.2.{number}, 2001:db8:0:1::{number + 1}",
            }
            statuses.append((await http.post(FORM, data=form, headers=headers)).status_code)
        assert statuses == [200] * MAX_EMAILS_PER_NETWORK + [429]
        other = await http.post(FORM, data=form, headers={"X-Forwarded-For": "2001:db8:0:2::1"})
        assert other.status_code == 200


async def test_sign_in_flood_rate_limits_only_its_sender(server: SmallServer) -> None:
    async with server.client("198.18.0.3") as flood, server.client("198.18.0.4") as other:
        sent = 0
        while (answer := await flood.post("/issuer/authorize")).status_code == 400:
            sent += 1
            assert sent < 10 * SIGN_IN_RATE_LIMIT[0]
        assert sent >= SIGN_IN_RATE_LIMIT[0]
        assert (answer.json()["status"], answer.headers["retry-after"]) == (429, "1")
        assert (await other.post("/issuer/authorize")).status_code == 400


async def test_unfinished_request_bodies_do_not_block_other_visitors(server: SmallServer) -> None:
    async with AsyncExitStack() as stack:
        for number in range(2 * MAX_WAITING_CLIENTS):
            _, slow = await asyncio.open_connection("127.0.0.1", server.port)
            stack.callback(slow.close)
            slow.write(
                f"POST /zh/oversight HTTP/1.1\r\nHost: x\r\nX-Forwarded-For: 198.18.3.{number}\r\n"
                "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 100\r\n\r\na=".encode()
            )
        async with server.client("198.18.0.5") as visitor:
            assert (await visitor.get("/zh/members")).status_code == 200


@asynccontextmanager
async def overloaded(server: SmallServer, http: httpx.AsyncClient) -> AsyncIterator[httpx.Response]:
    """Fill all slots and the queue with requests that wait for a locked table. Yield the first refusal."""
    token = {"Authorization": f"Bearer {server.signer.token(sub='qian@unit.example')}"}

    async def visit(number: int) -> httpx.Response:
        headers = {"X-Forwarded-For": f"198.18.4.{number}", "Accept": "text/html"}
        return await http.get("/v1/inbox", headers=headers | token)

    async with raw_connection(server.postgres.url("notifications")) as held, held.transaction():
        await held.execute("LOCK TABLE roster_mandates")
        crowd = [
            asyncio.ensure_future(visit(n))
            for n in range(MAX_WAITING_CLIENTS + 3 * MAX_CONCURRENT_REQUESTS)
        ]
        for next_answer in asyncio.as_completed(crowd):
            if "The site is busy" in (refused := await next_answer).text:
                break
        yield refused
    await asyncio.gather(*crowd)


async def test_overloaded_server_stays_alive_shows_an_error_page_and_recovers(
    server: SmallServer,
) -> None:
    async with server.client() as http:
        async with overloaded(server, http) as refused:
            alive = await http.get("/livez", headers={"X-Forwarded-For": "198.18.0.6"})
        page = await http.get("/zh/members", headers={"X-Forwarded-For": "198.18.0.6"})

    assert alive.status_code == 200
    assert (refused.status_code, refused.headers["retry-after"]) == (503, "5")
    assert "当前访问人数过多" in refused.text
    assert page.status_code == 200

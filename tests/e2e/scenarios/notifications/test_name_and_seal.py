"""The association's name and emblem on pages, notices and certificates, and in the sign-in e-mail."""

import asyncio
import re
from collections.abc import AsyncIterator
from pathlib import Path

import httpx
import pytest
import pytest_asyncio
from starlette.applications import Starlette

from services.portal import association as kept
from services.portal.app import portal_routes
from services.portal.web.site import Site
from services.signin.by_mail import create_provider
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.notifications.mailbox import mailbox
from tests.support.pages.portal_client import PortalClient, main_of, page_of
from tests.support.postgres import ZONE
from tests.support.requests.association import png_image
from tests.support.requests.world import a_circular
from tests.support.scenario import association
from tests.support.sign_in.provider_settings import LI, PROVIDER_SUITE, URL, mail_settings

pytestmark = pytest.mark.asyncio(loop_scope="module")

SEAL = re.compile(r'<img[^>]* src="(/v1/association/seals/\w+)"')


class Secretary(PortalClient):
    def __init__(self, suite: Suite) -> None:
        super().__init__(suite, "secretary", Role.SECRETARY)

    async def upload_logo(self, image: bytes) -> httpx.Response:
        return await self.submit("/association/seal", {"file": ("logo.png", image)})

    async def set_name_and_seal(self, zh: str, en: str, shade: int) -> None:
        await self.complete("/association/change", {"name_zh": zh, "name_en": en})
        await self.follow(await self.upload_logo(png_image(shade)))


class RecordingTransport(httpx.AsyncHTTPTransport):
    """Transport that forwards requests to the suite and records their paths in ``asked``.

    While ``hangs`` is true, requests for ``/v1/association`` never return.
    """

    def __init__(self, suite: Suite) -> None:
        super().__init__()
        self._url = suite.http.base_url
        self.asked: list[str] = []
        self.hangs = False

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        self.asked.append(request.url.path)
        if self.hangs and request.url.path == "/v1/association":
            await asyncio.Event().wait()
        request.url = self._url.copy_with(raw_path=request.url.raw_path)
        return await super().handle_async_request(request)


@pytest_asyncio.fixture(loop_scope="module")
async def network(suite: Suite) -> AsyncIterator[RecordingTransport]:
    async with RecordingTransport(suite) as network:
        yield network


def client_for(app: Starlette) -> httpx.AsyncClient:
    return httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=URL)


def new_portal_client(network: RecordingTransport) -> httpx.AsyncClient:
    """Return a client for a new portal instance, whose cache is empty."""
    api = httpx.AsyncClient(transport=network, base_url=URL)
    return client_for(Starlette(routes=portal_routes(Site(api, URL, ZONE))))


async def test_name_and_office_details_appear_on_pages_immediately(suite: Suite) -> None:
    await suite.http.get("/en/members")
    office = {"office_address": "示例路1号", "telephone": "123", "icp_number": "京ICP备1号"}
    names = {"name_zh": "云川协会", "name_en": "A & <B>"}
    saved = await Secretary(suite).submit("/association/change", names | office)
    for language, name in (("zh", "云川协会"), ("en", "A &amp; &lt;B&gt;")):
        head, _, rest = (await suite.http.get(f"/{language}/members")).text.partition("</header>")
        assert f" · {name}</title>" in head
        assert name in head.partition("<header")[2]
        foot = rest.partition("<footer")[2]
        assert all(text in foot for text in office.values())
        assert re.search('href="https://beian.miit.gov.cn/"[^>]*>京ICP备1号<', foot)
    shown = main_of(await Secretary(suite).follow(saved))
    assert all(words in shown for words in ("示例路1号", "Upload a logo"))


async def test_clearing_an_optional_field_removes_it(suite: Suite) -> None:
    secretary = Secretary(suite)
    await secretary.complete("/association/change", {"name_zh": "云川协会", "telephone": "123"})
    await secretary.complete("/association/change", {"telephone": ""})
    saved = await secretary.api.get("/v1/association")
    assert (saved["name_zh"], saved["telephone"]) == ("云川协会", None)


async def test_a_seal_can_be_cached_and_removed(suite: Suite) -> None:
    secretary = Secretary(suite)
    await secretary.upload_logo(png_image(1))
    (address,) = SEAL.findall((await suite.http.get("/en/members")).text)
    file = await suite.http.get(address)
    assert (file.content, file.headers["content-type"]) == (png_image(1), "image/png")
    assert "immutable" in file.headers["cache-control"]
    await secretary.submit("/association/seal/removal")
    assert not SEAL.search((await suite.http.get("/en/members")).text)


async def test_bad_input_gets_a_clear_message_and_changes_nothing(suite: Suite) -> None:
    secretary = Secretary(suite)
    await secretary.set_name_and_seal("云川协会", "Yunchuan", 2)
    before = await secretary.api.get("/v1/association")
    for file, text in (
        (b"<svg/>", "not a complete PNG"),
        (png_image().ljust(3_000_000), "500 kB. Resize"),
    ):
        page = await secretary.upload_logo(file)
        assert (page.status_code, text in page.text) == (422, True)
    page = await secretary.submit(
        "/association/change", {"name_zh": "两\r\n行", "telephone": "456"}
    )
    assert (page.status_code, 'value="456"' in page.text) == (422, True)
    assert await secretary.api.get("/v1/association") == before


async def test_concurrent_name_and_seal_updates_are_both_saved(suite: Suite) -> None:
    api = Secretary(suite).api
    for number in range(5):
        named, sealed = await asyncio.gather(
            api.put("/v1/association", {"name_zh": f"第{number}协会"}),
            api.request("PUT", "/v1/association/seal", content=png_image(10 + number), expect=200),
        )
        expected = {**named, "seal_url": sealed.json()["seal_url"]}
        assert await api.get("/v1/association") == expected


async def test_issued_notices_and_certificates_retain_original_name_and_seal(suite: Suite) -> None:
    secretary = Secretary(suite)
    async with association(suite, 1) as scenario:
        (unit,) = scenario.units
        member = PortalClient.of_unit(suite, unit)
        await secretary.set_name_and_seal("旧协会", "Former Association", 3)
        draft = await secretary.api.post("/v1/circulars", a_circular(), 201)
        await secretary.api.act(draft, "issue")
        (notice,) = await scenario.inbox(0, "notifications.circular")
        certificate = await member.api.post(f"/v1/members/{unit}/certificates", expect=201)

        await secretary.set_name_and_seal("新协会", "Present Association", 4)

        for path in (f"/inbox/{notice['id']}", page_of(certificate)):
            issued = await member.html(path)
            assert "Former Association" in issued
            assert "Present" not in issued
        logos = SEAL.findall(await member.html(page_of(certificate)))
        assert await member.download(*logos) == png_image(3)


async def test_a_draft_shows_the_current_name(suite: Suite) -> None:
    secretary = Secretary(suite)
    await secretary.set_name_and_seal("旧协会", "Former Association", 8)
    draft = await secretary.api.post("/v1/circulars", a_circular(), 201)

    await secretary.set_name_and_seal("新协会", "Present Association", 9)

    assert "Present Association" in await secretary.html(page_of(draft))


async def test_association_is_fetched_once_and_never_for_the_oversight_page(
    suite: Suite, network: RecordingTransport
) -> None:
    await Secretary(suite).set_name_and_seal("云川协会", "Yunchuan", 5)
    assert SEAL.search((await suite.http.get("/en/members")).text)
    complaints = (await suite.http.get("/en/oversight")).text
    assert ("Yunchuan" in complaints, "/v1/association" in complaints) == (True, False)
    async with new_portal_client(network) as visitor:
        await visitor.get("/en/oversight")
        assert network.asked == []
        for _ in range(3):
            assert "Yunchuan" in (await visitor.get("/en/members")).text
    assert network.asked.count("/v1/association") == 1


async def test_pages_use_the_cached_name_while_notifications_hangs(
    suite: Suite, network: RecordingTransport, monkeypatch: pytest.MonkeyPatch
) -> None:
    await Secretary(suite).set_name_and_seal("云川协会", "Yunchuan", 6)
    monkeypatch.setattr(kept, "CACHE_SECONDS", 0)
    async with new_portal_client(network) as visitor:
        await visitor.get("/en/members")
        network.hangs = True
        for _ in range(2):
            page = await visitor.get("/en/members")
            assert (page.status_code, "Yunchuan" in page.text) == (200, True)
    assert network.asked.count("/v1/association") == 2, "only one page has waited"


async def test_sign_in_page_and_email_show_the_associations_name(
    suite: Suite, network: RecordingTransport, tmp_path: Path
) -> None:
    await Secretary(suite).set_name_and_seal("云川协会", "Yunchuan", 7)
    form = f"/issuer/authorize?redirect_uri={URL}/signed-in&code_challenge=x&code_challenge_method=S256"

    async with mailbox() as mails:
        provider = create_provider(
            tmp_path / "key.json", PROVIDER_SUITE, mail_settings(mails.url), network
        )
        async with client_for(provider) as visitor:
            page = await visitor.post(form, data={"address": LI})

    assert "云川协会</title>" in page.text
    assert SEAL.search(page.text)
    (email,) = mails.to(LI)
    assert email["From"] == "云川协会 <office@association.cn>"
    assert email.get_body("plain").get_content().splitlines()[-2:] == ["云川协会", "Yunchuan"]

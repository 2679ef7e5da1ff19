"""All members can sign in within minutes of a ballot opening, even after third parties exhausted the e-mail rate
limit.
"""

import asyncio
import json
from collections.abc import AsyncIterator
from itertools import count
from pathlib import Path

import httpx
import pytest
import pytest_asyncio
from pydantic import SecretStr

from deploy.demo.member_list import invented_member_list
from services.notifications.settings import NotificationsSettings
from services.signin import codes
from services.signin.by_mail import create_provider
from services.signin.codes import CODE_LIFETIME_SECONDS, MAX_EMAILS_TOTAL
from tests.support.eventually import eventually
from tests.support.gateway import running_gateway
from tests.support.membership.office import MembershipOffice
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.sockets import listening
from tests.support.suite import SUITE, issuer

pytestmark = pytest.mark.slow

SECRETARY = "secretary@association.example"
FORM = (
    f"/issuer/authorize?redirect_uri={SUITE.public_url}/signed-in"
    "&code_challenge=x&code_challenge_method=S256"
)
AT_ONCE = 50


class Network(httpx.AsyncBaseTransport):
    """Transport from the sign-in provider to the API. Requests block until ``open`` is set; the next ``faults``
    requests fail.
    """

    def __init__(self, office: MembershipOffice) -> None:
        self._api = httpx.ASGITransport(office.app.app)
        self.open = asyncio.Event()
        self.open.set()
        self.faults = 0
        self.answered = 0

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        # These requests are the same for all addresses.
        if request.url.path in ("/v1/association", "/v1/mailbox", "/v1/mailbox/reports"):
            return httpx.Response(404)
        await self.open.wait()
        if self.faults:
            self.faults -= 1
            raise httpx.ConnectError("no gateway")
        answer = await self._api.handle_async_request(request)
        self.answered += 1
        return answer


class SignInSite:
    """Test driver for the sign-in page behind a load balancer. ``now`` is the fake clock for sign-in codes."""

    def __init__(self, network: Network, mails: Mailbox) -> None:
        self.network = network
        self.mails = mails
        self.now = 1_000.0
        self.url = ""
        self.wire = httpx.AsyncHTTPTransport()
        self._visitors = count(1)
        self._read = 0
        self._codes: dict[str, str] = {}

    def browser(self) -> httpx.AsyncClient:
        """Return a new HTTP client with its own IP address in ``X-Forwarded-For``."""
        high, low = divmod(next(self._visitors), 250)
        passed = {"X-Forwarded-For": f"198.18.{high}.{low}, 100.64.3.7"}
        return httpx.AsyncClient(
            transport=self.wire, base_url=self.url, headers=passed, trust_env=False, timeout=60
        )

    async def code_for(self, address: str) -> str:
        """Wait for an e-mail to ``address`` and return its sign-in code."""

        async def arrived() -> str:
            for email in self.mails.received[self._read :]:
                self._codes[str(email["To"])] = str(email["Subject"])[:9]
            self._read = len(self.mails.received)
            return self._codes.pop(address, "")

        return await eventually(arrived)

    async def sign_in(self, address: str) -> None:
        """Sign in with a new browser and assert that it succeeds."""
        browser = self.browser()
        page = await browser.post(FORM, data={"address": address})
        assert (page.status_code, 'name="code"' in page.text) == (200, True)
        self.now += 0.1
        done = await browser.post(FORM, data={"code": await self.code_for(address)})
        assert "/signed-in?code=" in done.headers.get("location", ""), done.text

    async def flood(self) -> None:
        """Request codes for unknown addresses until the rate limit is reached."""
        for first in range(0, MAX_EMAILS_TOTAL, AT_ONCE):
            browser = self.browser()
            await asyncio.gather(
                *(
                    browser.post(FORM, data={"address": f"{number}@other.example"})
                    for number in range(first, first + AT_ONCE)
                )
            )


def behind_a_load_balancer(configuration: str) -> str:
    """Make the gateway configuration trust ``X-Forwarded-For`` from localhost."""
    return configuration.replace("set_real_ip_from 10.0.0.0/8;", "set_real_ip_from 127.0.0.0/8;")


@pytest_asyncio.fixture(loop_scope="session")
async def sign_in_site(office: MembershipOffice, tmp_path: Path) -> AsyncIterator[SignInSite]:
    key = tmp_path / "issuer.json"
    key.write_text(json.dumps(issuer._jwk))
    async with mailbox() as mails:
        morning = SignInSite(Network(office), mails)
        provider = create_provider(
            key,
            SUITE.model_copy(update={"officers": f"{SECRETARY} secretary"}),
            NotificationsSettings(
                smtp_url=SecretStr(mails.url), mail_from="office@association.example"
            ),
            morning.network,
            lambda: morning.now,
        )
        async with (
            listening(provider) as server,
            running_gateway(server.port, change=behind_a_load_balancer) as port,
            morning.wire,
        ):
            morning.url = f"http://127.0.0.1:{port}"
            yield morning


async def members(office: MembershipOffice, many: int) -> list[str]:
    """Import ``many`` new members and return their contact e-mail addresses."""
    job = await office.import_file(invented_member_list(many))
    assert job["status"] == "done"
    return [f"liaison{number:04}@unit{number:04}.example" for number in range(1, many + 1)]


@pytest.mark.timeout(1_800)
@pytest.mark.parametrize("many", [50, pytest.param(3_000, marks=pytest.mark.soak)])
async def test_all_members_can_sign_in_after_third_parties_exhaust_the_rate_limit(
    office: MembershipOffice, sign_in_site: SignInSite, many: int
) -> None:
    addresses = await members(office, many)
    await sign_in_site.flood()
    assert len(sign_in_site.mails.received) == MAX_EMAILS_TOTAL
    for first in range(0, many, AT_ONCE):
        await asyncio.gather(*map(sign_in_site.sign_in, addresses[first : first + AT_ONCE]))
    await sign_in_site.sign_in(SECRETARY)
    assert sign_in_site.now < 1_000 + CODE_LIFETIME_SECONDS


async def assert_only_the_known_addresses_get_a_code(sign_in_site: SignInSite, member: str) -> None:
    assert await sign_in_site.code_for(member)
    assert await sign_in_site.code_for(SECRETARY)

    async def is_decided() -> bool:
        return sign_in_site.network.answered == 2  # officers need no API lookup

    await eventually(is_decided)
    assert sorted(str(email["To"]) for email in sign_in_site.mails.received) == sorted(
        ["1@other.example", member, SECRETARY]
    )


async def test_sign_in_page_is_the_same_for_all_addresses_although_only_known_ones_get_a_code(
    office: MembershipOffice, sign_in_site: SignInSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A third party has used up the e-mail rate limit. The page must not reveal which address is a member's."""
    monkeypatch.setattr(codes, "MAX_EMAILS_TOTAL", 1)
    (member,) = await members(office, 1)
    await sign_in_site.browser().post(FORM, data={"address": "1@other.example"})

    sign_in_site.network.open.clear()  # so the pages cannot depend on the API's response
    asked = (member, "liaison0002@unit0001.example", SECRETARY)
    english = f"{FORM}&ui_locales=en"
    pages = [await sign_in_site.browser().post(english, data={"address": who}) for who in asked]

    texts = {page.text.replace(who, "") for page, who in zip(pages, asked, strict=True)}
    assert len(texts) == 1
    assert "If the association knows" in texts.pop()
    assert {page.status_code for page in pages} == {200}
    assert len({tuple(page.headers) for page in pages}) == 1

    sign_in_site.network.open.set()
    await assert_only_the_known_addresses_get_a_code(sign_in_site, member)


async def test_third_party_cannot_lock_the_secretary_out_of_a_new_browser(
    sign_in_site: SignInSite,
) -> None:
    attacker = sign_in_site.browser()
    asked = [await attacker.post(FORM, data={"address": SECRETARY}) for _ in range(20)]
    assert asked[-1].status_code == 429
    await sign_in_site.code_for(SECRETARY)
    await sign_in_site.sign_in(SECRETARY)


async def test_members_get_sign_in_codes_despite_a_brief_api_outage(
    office: MembershipOffice, sign_in_site: SignInSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(codes, "MAX_EMAILS_TOTAL", 1)
    (member,) = await members(office, 1)
    await sign_in_site.browser().post(FORM, data={"address": "1@other.example"})
    sign_in_site.network.faults = 1
    await sign_in_site.sign_in(member)

"""Sign-in by e-mail in a deployment: the provider is a container of its own, which the hub reaches through the
gateway.
"""

from pathlib import Path

import httpx
import jwt
import pytest
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Host, Mount, Route

from deploy.gateway.hub import create_hub
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from services.notifications.settings import NotificationsSettings
from services.portal.sign_in.cookies import ACCESS_TOKEN_COOKIE, SESSION_COOKIE
from services.signin.by_mail import create_provider
from services.signin.codes import MAX_EMAILS_PER_NETWORK
from shared.http.tokens.verifier import TokenVerifier
from shared.kernel.actor import Actor, Role, Subject
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.sign_in.provider_settings import LI, NO_API, PROVIDER_SUITE, URL, mail_settings


async def no_mandates(_: Request) -> Response:
    return JSONResponse({"items": []})


def gateway_transport(provider: Starlette) -> httpx.ASGITransport:
    """Return a transport that simulates the gateway. The hub can reach the gateway only by its internal host name."""
    api = Starlette(routes=[*provider.routes, Route("/v1/mandates", no_mandates)])
    inside = Starlette(routes=[Host("gateway", api)])
    hub = create_hub(
        [membership(MembershipSettings(), PROVIDER_SUITE)], httpx.ASGITransport(inside)
    )
    return httpx.ASGITransport(Starlette(routes=[*provider.routes, Mount("/", hub)]))


async def sign_in_with_the_emailed_code(
    visitor: httpx.AsyncClient, form: httpx.URL, mails: Mailbox
) -> str:
    """Return the access token."""
    assert "@" not in str((await visitor.post(form, data={"address": LI})).url), (
        "no address in URLs"
    )
    (email,) = mails.to(LI)
    # Gmail requires a Message-ID.
    assert email["Message-ID"].endswith("@gongyue.association.cn>")

    code = str(email["Subject"])[:9]
    page = await visitor.post(form, data={"code": code})
    assert page.url.path == "/livez", "back on the page that was requested"
    return visitor.cookies[ACCESS_TOKEN_COOKIE]


async def assert_a_third_party_cannot_lock_the_officer_out(
    gateway: httpx.ASGITransport, officer: httpx.AsyncClient, form: httpx.URL
) -> None:
    """The officer's browser can still request a code after a third party has reached the rate limit."""
    async with httpx.AsyncClient(transport=gateway, base_url=URL) as third_party:
        times = range(MAX_EMAILS_PER_NETWORK + 1)
        asked = [(await third_party.post(form, data={"address": LI})) for _ in times]
    assert [answer.status_code for answer in asked] == [200] * MAX_EMAILS_PER_NETWORK + [429]

    again = await officer.post(form, data={"address": LI})
    assert again.status_code == 200


async def assert_services_accept_the_token_as_the_secretarys(
    gateway: httpx.ASGITransport, token: str
) -> None:
    verifier = TokenVerifier(
        issuer=PROVIDER_SUITE.trusted_issuer,
        jwks_url=f"{URL}/issuer/jwks.json",
        audience=PROVIDER_SUITE.audience,
        longest_seconds=PROVIDER_SUITE.token_seconds,
        roles_claim=PROVIDER_SUITE.roles_claim,
        transport=gateway,
    )
    officer = Actor(Subject(PROVIDER_SUITE.issuer, LI), frozenset({Role.SECRETARY}))
    assert await verifier.verify(token) == officer


async def open_the_sign_in_form(visitor: httpx.AsyncClient) -> httpx.URL:
    form = (await visitor.get("/sign-in?to=/livez")).url
    assert form.path == "/issuer/authorize"
    return form


async def test_an_officer_signs_in_behind_the_gateway_and_cannot_be_locked_out(
    tmp_path: Path,
) -> None:
    async with mailbox() as mails:
        settings = mail_settings(mails.url)
        provider = create_provider(tmp_path / "key.json", PROVIDER_SUITE, settings, NO_API)
        gateway = gateway_transport(provider)
        async with httpx.AsyncClient(transport=gateway, base_url=URL, follow_redirects=True) as li:
            form = await open_the_sign_in_form(li)

            token = await sign_in_with_the_emailed_code(li, form, mails)

            await assert_services_accept_the_token_as_the_secretarys(gateway, token)
            await assert_a_third_party_cannot_lock_the_officer_out(gateway, li, form)


async def test_officer_listed_twice_gets_the_roles_of_both_entries(tmp_path: Path) -> None:
    officers = f"{LI} secretary, wang@association.cn registrar, {LI.upper()} registrar"
    suite = PROVIDER_SUITE.model_copy(update={"officers": officers})
    async with mailbox() as mails:
        gateway = gateway_transport(
            create_provider(tmp_path / "key.json", suite, mail_settings(mails.url), NO_API)
        )
        async with httpx.AsyncClient(transport=gateway, base_url=URL, follow_redirects=True) as li:
            form = (await li.get("/sign-in?to=/livez")).url
            await li.post(form, data={"address": LI})
            await li.post(form, data={"code": str(mails.to(LI)[0]["Subject"])[:9]})
            claims = jwt.decode(
                li.cookies[ACCESS_TOKEN_COOKIE], options={"verify_signature": False}
            )
    assert sorted(claims["roles"]) == ["registrar", "secretary"]


async def test_provider_does_not_start_without_a_mail_server(tmp_path: Path) -> None:
    with pytest.raises(SystemExit, match="NOTIFICATIONS_SMTP_URL"):
        create_provider(tmp_path / "key.json", PROVIDER_SUITE, NotificationsSettings())


async def test_sign_in_page_reports_a_mail_server_outage(tmp_path: Path) -> None:
    provider = create_provider(
        tmp_path / "key.json", PROVIDER_SUITE, mail_settings("smtp://127.0.0.1:1"), NO_API
    )
    query = f"redirect_uri={URL}/signed-in&code_challenge=x&code_challenge_method=S256"
    async with httpx.AsyncClient(transport=httpx.ASGITransport(provider), base_url=URL) as visitor:
        page = await visitor.post(f"/issuer/authorize?{query}", data={"address": LI})
        assert (page.status_code, "邮件未能发出" in page.text) == (503, True)
        stranger = await visitor.get(f"/issuer/authorize?{query.replace('association', 'other')}")
        assert stranger.status_code == 400


async def test_a_scanner_that_sends_head_gets_the_headers_of_the_sign_in_page(
    tmp_path: Path,
) -> None:
    provider = create_provider(
        tmp_path / "key.json", PROVIDER_SUITE, mail_settings("smtp://127.0.0.1:1"), NO_API
    )
    form = f"/issuer/authorize?redirect_uri={URL}/signed-in&code_challenge=x&code_challenge_method=S256"
    async with httpx.AsyncClient(transport=httpx.ASGITransport(provider), base_url=URL) as scanner:
        head, page = await scanner.head(form), await scanner.get(form)
    assert (head.status_code, head.headers) == (200, page.headers)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("to", "browser", "language"),
    [
        pytest.param("/en/inbox", "zh-CN", "en", id="English page in a Chinese browser"),
        pytest.param("/zh/", "en", "zh", id="Chinese page in an English browser"),
        pytest.param("/", "en", "en", id="the browser decides if the page has no language"),
        pytest.param("/", "fr", "zh", id="Chinese for any other language"),
    ],
)
async def test_sign_in_page_has_the_language_of_the_portal_or_else_of_the_browser(
    tmp_path: Path, to: str, browser: str, language: str
) -> None:
    """The links to Help show the page's language, also after an error."""
    provider = create_provider(
        tmp_path / "key.json", PROVIDER_SUITE, mail_settings("smtp://127.0.0.1:1"), NO_API
    )

    async with httpx.AsyncClient(
        transport=gateway_transport(provider),
        base_url=URL,
        follow_redirects=True,
        headers={"Accept-Language": browser},
    ) as visitor:
        page = await visitor.get("/sign-in", params={"to": to})
        assert f'href="/{language}/help"' in page.text

        refused = await visitor.post(page.url, data={"address": "no address"})
        assert f'href="/{language}/help/trouble"' in refused.text


async def test_signing_out_while_the_provider_is_down_removes_its_session_from_the_browser() -> (
    None
):
    gateway = gateway_transport(Starlette())
    async with httpx.AsyncClient(transport=gateway, base_url=URL) as browser:
        browser.cookies.set(SESSION_COOKIE, "session", httpx.URL(URL).host, "/issuer")

        await browser.get("/sign-out")

    assert SESSION_COOKIE not in browser.cookies

"""E-mail sign-in for front ends on other origins: allowed redirect URIs, token refresh and sign-out."""

from urllib.parse import urlencode

import httpx
import pytest
from structlog.testing import capture_logs

from deploy.issuer import DevelopmentIssuer
from services.portal.sign_in.cookies import ACCESS_TOKEN_COOKIE, SESSION_COOKIE
from services.signin.sessions import MAX_REFRESH_TOKENS, SESSION_SECONDS, Sessions
from services.signin.signer import Signer
from shared.http.tokens.verifier import BadToken
from tests.support.sign_in.cross_origin import INVALID_GRANT, ZHAO, CrossOriginVisit, visit
from tests.support.sign_in.oauth_client import (
    PORTAL,
    authorization_url,
    claims_in,
    code_exchange_form,
)
from tests.support.sign_in.provider_settings import LI, PROVIDER_SUITE, URL
from tests.support.sign_in.second_factor import totp_from_page

__all__ = ["visit"]


pytestmark = pytest.mark.slow


async def test_redirect_uri_must_match_an_allowed_page_exactly(visit: CrossOriginVisit) -> None:
    await visit.sign_in()

    for page in (
        PORTAL,
        f"{PORTAL}/signed-in/",
        f"{PORTAL}/signed-in?to=x",
        f"{PORTAL}:8443/signed-in",
        f"{PORTAL}.other.example/signed-in",
        "http://portal.example/signed-in",
        "*/signed-in",
    ):
        refused = await visit.browser.get(authorization_url(redirect_uri=page))
        assert refused.status_code == 400
        assert "GONGYUE_ALLOWED_ORIGINS" in refused.text


async def test_plain_code_challenge_is_refused(visit: CrossOriginVisit) -> None:
    await visit.sign_in()

    refused = await visit.browser.get(authorization_url(code_challenge_method="plain"))

    assert refused.status_code == 400


async def test_empty_code_challenge_is_refused(visit: CrossOriginVisit) -> None:
    await visit.sign_in()

    refused = await visit.browser.get(authorization_url(code_challenge=""))

    assert refused.status_code == 400


async def test_plain_http_origins_are_allowed_only_on_localhost(visit: CrossOriginVisit) -> None:
    statuses = {
        "http://portal.example": 400,
        "http://localhost.example": 400,
        "http://localhost:5173": 200,
        "http://127.0.0.1:5173": 200,
        "http://[::1]": 200,
    }
    visit.start(sign_in_origins=" ".join(statuses), public_url="https://gongyue.example")
    for origin, status in statuses.items():
        asked = await visit.browser.get(authorization_url(redirect_uri=f"{origin}/signed-in"))
        assert asked.status_code == status, origin


@pytest.mark.parametrize(
    ("setting", "status", "warnings"),
    [
        ("", 400, []),
        ("none", 400, []),
        ("https://other.example", 400, []),
        (f"{PORTAL}:443", 200, []),
        ("portal.example", 400, ["origin_never_matches"]),
    ],
)
async def test_an_allowed_origin_signs_in_only_if_it_is_a_sign_in_origin(
    visit: CrossOriginVisit, setting: str, status: int, warnings: list[str]
) -> None:
    with capture_logs() as lines:
        visit.start(sign_in_origins=setting)
    assert [line["event"] for line in lines] == warnings
    assert all("GONGYUE_SIGN_IN_ORIGINS" in str(line) for line in lines)
    assert (await visit.browser.get(authorization_url())).status_code == status


async def test_authorization_code_is_single_use_and_bound_to_verifier_and_redirect_uri(
    visit: CrossOriginVisit,
) -> None:
    form = code_exchange_form(await visit.type_code(ZHAO))
    assert claims_in((await visit.tokens(form))["access_token"])["sub"] == ZHAO
    assert await visit.tokens(form) == INVALID_GRANT
    for wrong in ({"code_verifier": "b" * 43}, {"redirect_uri": f"{URL}/signed-in"}):
        form = code_exchange_form(await visit.browser.get(authorization_url()))
        assert await visit.tokens(form | wrong) == INVALID_GRANT


async def test_expired_authorization_code_is_refused(
    visit: CrossOriginVisit, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.signin.protocol.CODE_SECONDS", 0)
    form = code_exchange_form(await visit.type_code(ZHAO))

    assert await visit.tokens(form) == INVALID_GRANT


async def test_token_types_are_not_interchangeable(visit: CrossOriginVisit) -> None:
    back = await visit.type_code(ZHAO, client_id=PROVIDER_SUITE.audience)
    tokens = await visit.tokens(code_exchange_form(back))
    api = DevelopmentIssuer(visit.key_file, issuer=PROVIDER_SUITE.issuer, environment="").verifier()
    assert await api.verify(tokens["access_token"])
    with pytest.raises(BadToken):
        await api.verify(tokens["id_token"])
    session = visit.browser.cookies[SESSION_COOKIE]
    for other in (tokens["id_token"], tokens["access_token"], session, "", "令牌.."):
        assert await visit.renew({"refresh_token": other}) == INVALID_GRANT
    as_system = {"grant_type": "client_credentials", "client_id": ZHAO, "client_secret": session}
    assert await visit.tokens(as_system) == {"error": "invalid_client"}


async def test_reusing_a_refresh_token_signs_out_only_its_browser_window(
    visit: CrossOriginVisit,
) -> None:
    first, other_window = await visit.sign_in(), await visit.open_window()
    second = await visit.renew(first)
    assert second["access_token"] != first["access_token"]
    assert await visit.renew(first) == INVALID_GRANT
    assert await visit.renew(second) == INVALID_GRANT
    assert "access_token" in await visit.renew(other_window)


async def test_session_evicts_the_least_recently_used_refresh_token(
    visit: CrossOriginVisit,
) -> None:
    used, idle = await visit.sign_in(), await visit.open_window()
    for _ in range(MAX_REFRESH_TOKENS - 1):
        used = await visit.renew(used)
        await visit.open_window()
    assert await visit.renew(idle) == INVALID_GRANT
    assert "access_token" in await visit.renew(used)


async def test_signing_out_ends_the_session_for_all_pages_of_this_browser(
    visit: CrossOriginVisit,
) -> None:
    tokens = await visit.sign_in()
    unused_code = code_exchange_form(await visit.browser.get(authorization_url()))
    unused_code_of_own_pages = code_exchange_form(
        await visit.browser.get(authorization_url(redirect_uri=f"{URL}/signed-in"))
    )
    visit.browser.cookies.set(ACCESS_TOKEN_COOKIE, "of the own pages", httpx.URL(URL).host)

    await visit.browser.get("/issuer/sign-out")

    assert not {SESSION_COOKIE, ACCESS_TOKEN_COOKIE} & visit.browser.cookies.keys()
    assert await visit.renew(tokens) == await visit.tokens(unused_code) == INVALID_GRANT
    assert await visit.tokens(unused_code_of_own_pages) == INVALID_GRANT


async def test_a_copied_session_cookie_is_useless_after_signing_out(
    visit: CrossOriginVisit,
) -> None:
    await visit.sign_in()
    copy = visit.browser.cookies[SESSION_COOKIE]

    await visit.browser.get("/issuer/sign-out")

    again = await visit.page.get(
        authorization_url(prompt="none"), headers={"Cookie": f"{SESSION_COOKIE}={copy}"}
    )
    assert again.headers["location"] == f"{PORTAL}/signed-in?error=login_required"


async def test_signing_out_does_not_affect_another_browser(visit: CrossOriginVisit) -> None:
    at_home = await visit.sign_in()
    visit.browser.cookies.clear()
    await visit.sign_in()

    await visit.browser.get("/issuer/sign-out")

    assert "access_token" in await visit.renew(at_home)


async def test_signing_out_returns_only_to_an_allowed_page(visit: CrossOriginVisit) -> None:
    own = f"{URL}/signed-in"
    for page, expected in (
        (PORTAL, PORTAL),
        (f"{PORTAL}/", f"{PORTAL}/"),
        (f"{PORTAL}/signed-in", f"{PORTAL}/signed-in"),
        (f"{PORTAL}/go?to=other", own),
        (f"{PORTAL}.other.example", own),
        ("*", own),
    ):
        asked = urlencode({"post_logout_redirect_uri": page, "state": "s"})
        left = await visit.browser.get(f"/issuer/sign-out?{asked}")
        assert left.headers["location"] == f"{expected}?state=s"


async def test_signing_in_as_another_user_revokes_the_previous_refresh_tokens(
    visit: CrossOriginVisit,
) -> None:
    first = await visit.sign_in()
    assert claims_in((await visit.sign_in(LI))["access_token"])["roles"] == ["secretary"]
    assert await visit.renew(first) == INVALID_GRANT


async def test_no_token_outlasts_the_session(visit: CrossOriginVisit) -> None:
    signer = Signer(visit.key_file, issuer=PROVIDER_SUITE.issuer)
    session = signer.sign_proof(ZHAO, 600)
    visit.browser.cookies.set(SESSION_COOKIE, session)
    renewed = await visit.renew(await visit.open_window())
    for token in ("access_token", "id_token"):
        assert claims_in(renewed[token])["exp"] == claims_in(session)["exp"]
    assert renewed["expires_in"] <= 600
    visit.browser.cookies.set(SESSION_COOKIE, signer.sign_proof(ZHAO, 60))
    assert await visit.open_window() == INVALID_GRANT


def test_long_lived_credentials_are_not_added_to_the_session_revocation_list() -> None:
    signer = Signer(None, issuer=PROVIDER_SUITE.issuer)
    sessions, credential = Sessions(signer), signer.sign_proof("system-a", 2 * SESSION_SECONDS)
    sessions.revoke(credential)
    assert sessions.name_in(credential) == "system-a"


async def test_second_browser_window_does_not_change_auth_time(visit: CrossOriginVisit) -> None:
    """Client libraries reject a refreshed ID token whose ``auth_time`` has changed."""
    signer = Signer(visit.key_file, issuer=PROVIDER_SUITE.issuer)
    session = signer.sign_proof(ZHAO, SESSION_SECONDS - 300)
    visit.browser.cookies.set(SESSION_COOKIE, session)
    first, second = await visit.open_window(), await visit.open_window()
    given = first, second, await visit.renew(first), await visit.renew(second)
    began = claims_in(session)["exp"] - SESSION_SECONDS
    assert {claims_in(tokens["id_token"])["auth_time"] for tokens in given} == {began}


async def test_restart_invalidates_refresh_tokens_but_allows_silent_sign_in(
    visit: CrossOriginVisit,
) -> None:
    tokens = await visit.sign_in()
    visit.start()
    assert await visit.renew(tokens) == INVALID_GRANT
    assert "access_token" in await visit.open_window()


@pytest.mark.parametrize("anew", [{"prompt": "login"}, {"max_age": "0"}])
async def test_client_can_force_an_officer_to_reauthenticate(
    visit: CrossOriginVisit, anew: dict[str, str]
) -> None:
    visit.start(second_factor=True)
    phone = totp_from_page(await visit.type_code(LI, **anew))
    passed = await visit.browser.post(authorization_url(**anew), data={"number": phone.now()})
    back = await visit.browser.get(f"/issuer/authorize{passed.headers['location']}")
    assert claims_in((await visit.tokens(code_exchange_form(back)))["access_token"])["roles"] == [
        "secretary"
    ]
    assert 'name="address"' in (await visit.browser.get(authorization_url(**anew))).text
    assert (await visit.browser.get(authorization_url(max_age="3600"))).is_redirect

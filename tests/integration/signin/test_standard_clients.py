"""Compatibility with standard OpenID Connect libraries: RS256, custom redirect URIs, UserInfo and standard errors."""

import asyncio
import json
import shutil
from pathlib import Path

import httpx
import jwt
import pytest
from structlog.testing import capture_logs

from services.signin.by_mail import create_provider
from services.signin.signer import Signer
from shared.serve import server
from tests.architecture.source_code import ROOT
from tests.support.eventually import eventually
from tests.support.node import FOLDER, node_with
from tests.support.notifications.mailbox import mailbox
from tests.support.ports import free_port
from tests.support.sign_in.cross_origin import INVALID_GRANT, ZHAO, CrossOriginVisit, visit
from tests.support.sign_in.oauth_client import PORTAL, authorization_url, code_exchange_form
from tests.support.sign_in.provider_settings import NO_API, PROVIDER_SUITE, mail_settings

pytestmark = pytest.mark.slow

__all__ = ["visit"]

APPLICATION = "https://app.example"
CALLBACK = f"{APPLICATION}/api/auth/callback/gongyue"


async def algorithm_of(visit: CrossOriginVisit, tokens: dict, client: str) -> str:
    """Verify the ID token against the published keys and return its signing algorithm."""
    keys = jwt.PyJWKSet.from_dict((await visit.page.get("/issuer/jwks.json")).json())
    key = keys[jwt.get_unverified_header(tokens["id_token"])["kid"]]
    assert jwt.decode(tokens["id_token"], key, [key.algorithm_name], audience=client)["sub"] == ZHAO
    return key.algorithm_name


async def sign_in_with_rs256(visit: CrossOriginVisit) -> dict:
    return await visit.tokens(
        code_exchange_form(await visit.type_code(ZHAO, client_id="pages-rs256"))
    )


async def test_only_the_id_tokens_of_the_rs256_client_use_rs256(visit: CrossOriginVisit) -> None:
    tokens = await sign_in_with_rs256(visit)

    assert await algorithm_of(visit, await visit.renew(tokens), "pages-rs256") == "RS256"
    assert jwt.get_unverified_header(tokens["access_token"])["alg"] == "EdDSA"
    assert await algorithm_of(visit, await visit.open_window(), "pages") == "EdDSA"


async def test_rsa_key_survives_a_restart_in_a_private_file_of_its_own(
    visit: CrossOriginVisit,
) -> None:
    before = visit.key_file.read_bytes()
    tokens = await sign_in_with_rs256(visit)

    visit.start()

    assert await algorithm_of(visit, tokens, "pages-rs256") == "RS256", "after a restart"
    assert visit.key_file.read_bytes() == before
    assert visit.key_file.with_name("issuer-rsa.json").stat().st_mode & 0o077 == 0


async def test_published_keys_have_no_private_parts(visit: CrossOriginVisit) -> None:
    await sign_in_with_rs256(visit)

    keys = (await visit.page.get("/issuer/jwks.json")).json()["keys"]

    assert [key.keys() & {"d", "p", "q"} for key in keys] == [set(), set()]


async def test_corrupt_rsa_key_is_logged_and_does_not_block_sign_in(
    visit: CrossOriginVisit,
) -> None:
    visit.key_file.with_name("issuer-rsa.json").write_text("{")
    with capture_logs() as lines:
        assert await algorithm_of(visit, await visit.sign_in(), "pages") == "EdDSA"
    assert "rsa_key_not_usable" in [line["event"] for line in lines]


async def test_listed_redirect_uris_match_exactly(visit: CrossOriginVisit) -> None:
    ignored = ("http://app.example/back", "https://*.example/back", f"{APPLICATION}/#back", "/back")
    listed = " ".join((f"{CALLBACK},{CALLBACK}?tenant=1", *ignored))
    with capture_logs() as lines:
        visit.start(sign_in_origins="none", sign_in_redirect_uris=listed)
    assert [line["event"] for line in lines] == ["redirect_uri_ignored"] * len(ignored)
    back = await visit.type_code(ZHAO, redirect_uri=f"{CALLBACK}?tenant=1")
    assert httpx.URL(back.headers["location"]).params.keys() == {"tenant", "code"}
    for other in (*ignored, f"{CALLBACK}/", f"{CALLBACK}?tenant=2", f"{APPLICATION}/signed-in"):
        assert (
            await visit.browser.get(authorization_url(redirect_uri=other))
        ).status_code == 400, other


@pytest.mark.parametrize("client", ["pages", "pages-rs256"])
async def test_silent_sign_in_is_only_for_the_user_in_the_hint(
    visit: CrossOriginVisit, client: str
) -> None:
    async def error_for(hint: str) -> str | None:
        back = await visit.browser.get(authorization_url(prompt="none", id_token_hint=hint))
        return httpx.URL(back.headers["location"]).params.get("error")

    tokens = await visit.tokens(code_exchange_form(await visit.type_code(ZHAO, client_id=client)))
    claims = jwt.decode(tokens["id_token"], options={"verify_signature": False})
    signer = Signer(visit.key_file, issuer="")

    assert await error_for(tokens["id_token"]) is None
    assert await error_for(signer.id_token(**claims | {"exp": 1})) is None, "it may have expired"

    of_colleague = signer.id_token(**claims | {"sub": "qian@unit.example"})
    with_other_key = Signer(None, issuer="").id_token(**claims)
    for hint in (of_colleague, with_other_key, tokens["access_token"], "令牌"):
        assert await error_for(hint) == "login_required"


async def test_interactive_sign_in_is_open_to_another_user_than_the_one_in_the_hint(
    visit: CrossOriginVisit,
) -> None:
    hint = (await visit.sign_in())["id_token"]

    back = await visit.type_code("qian@unit.example", prompt="login", id_token_hint=hint)

    assert httpx.URL(back.headers["location"]).params.keys() == {"code"}


async def test_userinfo_takes_only_access_tokens(visit: CrossOriginVisit) -> None:
    tokens = await visit.sign_in()

    async def answer(method: str, kind: str) -> httpx.Response:
        headers = {"Authorization": f"Bearer {tokens[kind]}"}
        return await visit.page.request(method, "/issuer/userinfo", headers=headers)

    for method in ("GET", "POST"):
        assert (await answer(method, "access_token")).json() == {"sub": ZHAO}
    for kind in ("id_token", "refresh_token"):
        refused = await answer("GET", kind)
        assert refused.status_code == 401
        assert "invalid_token" in refused.headers["www-authenticate"]
    allowed = (await visit.page.options("/issuer/userinfo")).headers
    assert allowed["access-control-allow-headers"] == "Authorization"


async def test_sign_out_works_with_a_cross_site_post(visit: CrossOriginVisit) -> None:
    tokens = await visit.sign_in()
    form = {"post_logout_redirect_uri": PORTAL, "state": "7", "id_token_hint": tokens["id_token"]}
    without_cookie = await visit.page.post("/issuer/sign-out", data=form)
    back = await visit.browser.get(without_cookie.headers["location"])
    assert back.headers["location"] == f"{PORTAL}?state=7"
    assert await visit.renew(tokens) == INVALID_GRANT


async def test_token_endpoint_returns_the_scope_and_rejects_unknown_grant_types(
    visit: CrossOriginVisit,
) -> None:
    form = code_exchange_form(await visit.type_code(ZHAO, scope="openid profile email"))
    assert await visit.tokens({"grant_type": "password"}) == {"error": "unsupported_grant_type"}
    assert await visit.tokens(form | {"grant_type": ""}) == {"error": "unsupported_grant_type"}
    assert (await visit.tokens(form))["scope"] == "openid"


async def test_an_application_signs_in_with_authjs(tmp_path: Path) -> None:
    node, port = await asyncio.to_thread(node_with, "@auth/core@0.41.3"), free_port()
    script = shutil.copy(ROOT / "tests/e2e/frontend/authjs.mjs", FOLDER)
    url = f"http://127.0.0.1:{port}"
    suite = PROVIDER_SUITE.model_copy(update={"public_url": url, "sign_in_redirect_uris": CALLBACK})
    async with mailbox() as mails, httpx.AsyncClient(trust_env=False) as browser:
        issuer = server(
            create_provider(tmp_path / "key.json", suite, mail_settings(mails.url), NO_API),
            port=port,
        )
        serving = asyncio.create_task(issuer.serve())
        await eventually(lambda: asyncio.sleep(0, issuer.started))
        application = await asyncio.create_subprocess_exec(
            node,
            script,
            f"{url}/issuer",
            APPLICATION,
            stdin=asyncio.subprocess.PIPE,
            stdout=asyncio.subprocess.PIPE,
        )

        try:
            form = (await application.stdout.readline()).decode().strip()
            await browser.post(form, data={"address": ZHAO})
            back = await browser.post(form, data={"code": str(mails.to(ZHAO)[0]["Subject"])[:9]})
            session, _ = await application.communicate(back.headers["location"].encode())
        finally:
            if application.returncode is None:
                application.kill()
                await application.wait()
            issuer.should_exit = True
            await serving

    assert json.loads(session)["user"]["name"] == ZHAO

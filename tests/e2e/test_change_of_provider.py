"""Switching from e-mail sign-in to an external identity provider preserves users' mandates."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import httpx
import pytest
from pydantic import SecretStr
from starlette.applications import Starlette

from deploy.demo.caller import Caller
from deploy.issuer import DevelopmentIssuer
from deploy.trial.suite import SERVICES, prepare, serving
from deploy.whole.host import ServiceDispatcher
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from services.portal.app import portal_routes
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, SignIn
from services.portal.web.site import Site
from shared.kernel.actor import Role
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from shared.service.background import ServicePart
from shared.settings import OWN_ISSUER, SuiteSettings
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.pages.browser import chromium
from tests.support.ports import free_port
from tests.support.postgres import TestPostgres
from tests.support.requests.world import application_fields
from tests.support.sign_in.external_issuer import oidc_provider, signed_in_at
from tests.support.sockets import listening

LI = "li.min@unit.example"
LI_AT_THE_PROVIDER = LI.upper()  # E-mail addresses are compared case-insensitively.


async def sign_in_by_email(url: str, mails: Mailbox) -> str:
    """Sign in as ``LI`` with the e-mailed code and return the access token."""
    async with httpx.AsyncClient(base_url=url, follow_redirects=True, trust_env=False) as visitor:
        form = (await visitor.get("/sign-in?to=/livez")).url
        await visitor.post(form, data={"address": LI})
        code = mails.latest_code(LI)
        await visitor.post(form, data={"code": code})
        return visitor.cookies[ACCESS_TOKEN_COOKIE]


async def admit_member(http: httpx.AsyncClient, issuer: DevelopmentIssuer, token: str) -> None:
    """Admit a new member whose legal representative is the holder of ``token``."""
    person = Caller(http, token)
    registrar = Caller(http, issuer.token(sub="registrar", roles=[Role.REGISTRAR]))
    body = {"identifier": "91110108QTY458N227", **application_fields(LI)}
    made = await person.post("/v1/applications", body, expect=201)
    path = f"/v1/applications/{made['id']}"
    await registrar.post(f"{path}/approval", headers={"If-Match": "*"})
    await person.post(f"{path}/instrument")


@asynccontextmanager
async def running_with_provider(postgres: TestPostgres, provider: str) -> AsyncIterator[str]:
    """Run membership and the portal with sign-in at ``provider``, and yield the portal's URL."""
    pages = Starlette()
    suite = SuiteSettings(
        issuer=provider,
        jwks_url=f"{provider}/jwks",
        former_issuer=OWN_ISSUER,
        subject_claim="email",
    )
    url = SecretStr(postgres.server.url("membership", "membership"))
    app = create_app(
        membership(MembershipSettings(database_url=url), suite),
        MemoryBus(),
        parts={ServicePart.API},
    )
    async with (
        app.router.lifespan_context(app),
        listening(ServiceDispatcher([app], [])) as api,
        listening(pages) as own,
        httpx.AsyncClient(base_url=f"http://127.0.0.1:{api.port}", trust_env=False) as http,
    ):
        own_url = f"http://127.0.0.1:{own.port}"
        sign_in = SignIn(
            http,
            http,
            provider=provider,
            client_id="page",
            audience="gongyue",
            url=own_url,
            roles_claim="roles",
            parameters="resource=urn:gongyue",
        )
        site = Site(http, own_url, suite.organ_zone, sign_in)
        pages.router.routes.extend(portal_routes(site))
        yield own_url


@pytest.mark.deploy
async def test_people_keep_their_mandates_when_a_provider_replaces_sign_in_by_mail(
    postgres: TestPostgres, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with mailbox() as mails:
        monkeypatch.setenv("GONGYUE_OFFICERS", "wang@association.example registrar")
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
        suite = await asyncio.to_thread(prepare, postgres.server, port=0, keys=tmp_path / "keys")
        async with serving(suite), suite.client() as http:
            token = await sign_in_by_email(suite.url, mails)
            await admit_member(http, suite.issuer, token)
            (mandate,) = (await Caller(http, token).get("/v1/mandates"))["items"]
    monkeypatch.delenv("GONGYUE_OFFICERS")

    provider = f"http://127.0.0.1:{free_port()}"
    async with running_with_provider(postgres, provider) as url, chromium() as browser:
        port = int(provider.rpartition(":")[2])
        key_file = tmp_path / "keys" / "issuer.json"
        async with oidc_provider(port, f"{url}/signed-in", key_file):
            tab = await signed_in_at(browser, f"{url}/sign-in?to=/en/mandates", LI_AT_THE_PROVIDER)
            await tab.get_by_text("Current choice").wait_for(timeout=20_000)
            assert mandate["member_id"] in await tab.content()

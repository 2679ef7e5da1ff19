"""Production without the supervising authority's key rejects oversight reports, which could never be decrypted
(Art. 24).
"""

from collections.abc import AsyncIterator
from contextlib import aclosing, asynccontextmanager
from dataclasses import dataclass

import httpx
import pytest
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from pydantic import SecretStr

from deploy.gateway.hub import create_hub
from deploy.oversight import encrypt_answer, public_key_hex
from deploy.whole.assembly import SingleProcessSuite
from services.cases.encryption import new_code
from services.cases.service import cases
from services.cases.settings import CasesSettings
from services.signin.signer import Signer
from shared.http.app_state import service_state
from shared.kernel.actor import Role
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.cases.sealed_reports import REPORT_TEXT, authority_of, sealed_by_client
from tests.support.pages.portal_client import main_of
from tests.support.requests.oversight import PATH
from tests.support.suite import SUITE, RunningApp, running, status_and_code

URL = "https://gongyue.association.cn"


def in_production(authority_key: str = "", database_url: str = "") -> Service:
    settings = CasesSettings(authority_key=authority_key, receipt_key=SecretStr("5f" * 32))
    return cases(
        settings.model_copy(update={"database_url": SecretStr(database_url)}),
        SUITE.model_copy(update={"environment": "production", "public_url": URL}),
    )


@dataclass
class Restarted:
    """The restarted API and pages. ``calls`` lists the API paths that the pages have requested."""

    api: RunningApp
    pages: httpx.AsyncClient
    calls: list[str]


@asynccontextmanager
async def restarted(app: RunningApp, authority_key: str = "") -> AsyncIterator[Restarted]:
    """Run in production mode on the database of ``app``. As in its container, the hub's settings omit the
    environment.
    """
    url = service_state(app.app).service.settings.database_url.get_secret_value()
    service, calls = in_production(authority_key, url), list[str]()
    async with running(service, MemoryBus(), parts={ServicePart.API}) as api:

        async def gateway(request: httpx.Request) -> httpx.Response:
            calls.append(request.url.path)
            return await httpx.ASGITransport(api.app).handle_async_request(request)

        of_hub = cases(
            CasesSettings(authority_key=authority_key), SUITE.model_copy(update={"public_url": URL})
        )
        hub = httpx.ASGITransport(create_hub([of_hub], httpx.MockTransport(gateway)))
        async with httpx.AsyncClient(transport=hub, base_url=URL) as pages:
            yield Restarted(api, pages, calls)


@pytest.mark.slow
async def test_reports_and_requests_for_the_encryption_key_are_rejected(
    app: RunningApp, authority_key: X25519PrivateKey
) -> None:
    async with restarted(app) as without:
        http = without.api.http
        for refused in (
            await http.get(f"{PATH}/key"),
            await http.post(PATH, json={"text": REPORT_TEXT}),
            await http.post(PATH, json=sealed_by_client(public_key_hex(authority_key), new_code())),
        ):
            assert status_and_code(refused) == (409, "no_authority_key")
    assert (await authority_of(app).get(PATH))["items"] == []


@pytest.mark.slow
async def test_page_shows_a_hint_instead_of_the_form_without_calling_the_api(
    app: RunningApp,
) -> None:
    async with restarted(app) as without:
        for address, payload in (
            ("/en/oversight", "write to the supervising authority directly"),
            ("/zh/oversight", "请直接向主管部门反映"),
        ):
            page = main_of(await without.pages.get(address, follow_redirects=True))
            assert (payload in page, "<form" in page) == (True, False)
        assert without.calls == []
        opened_before = {"text": REPORT_TEXT}
        refused = await without.pages.post("/en/oversight", data=opened_before)
        assert (refused.status_code, REPORT_TEXT in refused.text) == (409, True)


@pytest.mark.slow
async def test_single_process_mode_also_shows_a_hint_instead_of_the_form() -> None:
    signer = Signer(None, issuer=SUITE.issuer, audience=SUITE.audience)
    service = in_production("", "postgresql+asyncpg://127.0.0.1/never_opened")
    async with aclosing(SingleProcessSuite([service], signer)) as whole:
        whole.build_app()
        page = main_of(await whole.api.get("/en/oversight"))
    assert ("authority directly" in page, "<form" in page) == (True, False)


@pytest.mark.slow
async def test_a_reporter_reads_the_answer_after_the_key_is_removed(
    app: RunningApp, authority_key: X25519PrivateKey
) -> None:
    code = (await app.public.post(PATH, {"text": REPORT_TEXT}, expect=201))["code"]
    async with restarted(app) as without:
        authority = without.api.as_("inspector", Role.AUTHORITY)
        (report,) = (await authority.get(PATH))["items"]
        for text, key in (("已受理。", authority_key), ("伪造。", X25519PrivateKey.generate())):
            answer = {"sealed": encrypt_answer(text, report, key)}
            await authority.request("POST", f"{PATH}/{report['id']}/answer", answer, expect=204)
        page = await without.pages.post("/en/oversight/follow-up", data={"code": code})
    assert "已受理。" in page.text
    assert ("伪造。" in page.text, "cannot be opened here" in page.text) == (False, True)


@pytest.mark.slow
async def test_form_is_shown_once_the_key_is_set(
    app: RunningApp, authority_key: X25519PrivateKey
) -> None:
    async with restarted(app, public_key_hex(authority_key)) as later:
        assert "<form" in main_of(await later.pages.get("/en/oversight"))
        await later.api.public.post(PATH, {"text": REPORT_TEXT}, expect=201)


@pytest.mark.parametrize(("key", "named"), [("", [True]), ("5f" * 32, [])])
async def test_check_reports_a_missing_key_without_failing(key: str, named: list[bool]) -> None:
    found = [await check() for check in in_production(key).checks.values()]
    assert ["CASES_AUTHORITY_KEY" in line for line in found] == named

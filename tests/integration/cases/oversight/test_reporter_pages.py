"""Filing an oversight report and reading its answer using only the pages (Art. 24)."""

import re

import httpx
import pytest
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from starlette.applications import Starlette

from deploy.oversight import encrypt_answer
from services.portal.app import Portal
from shared.kernel.actor import Role
from tests.support.openapi_checks import document_of
from tests.support.oversight_requests import PATH
from tests.support.postgres import ZONE
from tests.support.suite import RunningApp

pytestmark = pytest.mark.slow


async def test_a_reporter_reads_the_answers_of_the_authority(
    app: RunningApp, authority_key: X25519PrivateKey
) -> None:
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app.app), base_url="http://x"
    ) as api:
        pages = Starlette(
            routes=Portal(api, lambda: [document_of(app.app)], ZONE, "http://x").routes()
        )
        async with httpx.AsyncClient(
            transport=httpx.ASGITransport(pages), base_url="http://x"
        ) as browser:
            form = {"act": "POST oversight-reports", "text": "办案人员收受礼品。"}
            (code,) = re.findall(
                "<code>(.*?)</code>", (await browser.post("/en/oversight", data=form)).text
            )
            form = {"act": "POST oversight-reports/follow-up", "code": code}
            assert "has no answer yet" in (await browser.post("/en/oversight", data=form)).text

            authority = app.as_("authority", Role.AUTHORITY)
            (report,) = (await authority.get(PATH))["items"]
            sealed = {"sealed": encrypt_answer("已受理<b>。", report, authority_key)}
            await authority.request("POST", f"{PATH}/{report['id']}/answer", sealed, expect=204)
            page = await browser.post("/zh/oversight", data=form)
    assert "已受理&lt;b&gt;。" in page.text
    assert page.headers["cache-control"] == "no-store"

"""Outside oversight: complaints to the supervising authority, and the public log."""

import httpx
import pytest

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_app import not_found, portal_browser
from tests.support.pages.portal_client import text_of

MEMBER_ID = f"mem_{'a' * 32}"
FILED = {
    "code": "A" * 28,
    "receipt": {"hour": "2027-01-01T08:00:00Z", "sha256": "0" * 64, "signature": "AAAA"},
}


@pytest.mark.parametrize(
    ("path", "fields", "body"),
    [
        ("/en/oversight", {"text": "办案人员收受礼品。"}, FILED),
        ("/en/oversight/follow-up", {"code": FILED["code"]}, {"items": []}),
    ],
)
async def test_a_signed_in_complainant_causes_one_request_and_it_is_anonymous(path, fields, body):
    """Otherwise the association's logs would show who complained."""
    sent: list[httpx.Request] = []

    def api(request: httpx.Request) -> httpx.Response:
        sent.append(request)
        return httpx.Response(200, json=body)

    async with portal_browser(
        api, {ACCESS_TOKEN_COOKIE: "a.b.c", ACTING_FOR_COOKIE: MEMBER_ID}
    ) as browser:
        page = await browser.post(**HtmlForm(await browser.get(path)).request(fields))
    assert page.status_code == 200
    (request,) = sent
    assert not {"authorization", "cookie"} & set(request.headers)
    assert MEMBER_ID not in f"{request.headers} {request.content!r}"


@pytest.mark.parametrize(
    ("api", "says_none"), [(not_found, True), (lambda _request: httpx.Response(503), False)]
)
async def test_the_log_page_tells_a_missing_log_from_an_outage(api, says_none):
    async with portal_browser(api) as browser:
        page = (await browser.get("/en/log")).raise_for_status()
    assert ("The association keeps no public log" in text_of(page)) == says_none


async def test_a_complaint_with_an_empty_file_is_not_filed_without_it():
    async with portal_browser(not_found) as browser:
        form = HtmlForm(await browser.get("/en/oversight"))
        page = await browser.post(
            **form.request({"text": "未回避。", "attachments": ("a.jpg", b"")})
        )
    assert "a.jpg is empty" in text_of(page)
    assert "It is filed only once" in text_of(page)

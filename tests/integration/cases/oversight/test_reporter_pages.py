"""Complaining to the authority and reading its reply using only the pages (Art. 24)."""

import re
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Any

import httpx
import pytest
import pytest_asyncio
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from starlette.applications import Starlette

from deploy.oversight import decrypt_report, encrypt_answer
from services.portal.app import portal_routes
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE, SignIn
from services.portal.views.oversight.oversight import MAX_FILES, MAX_FILES_KILOBYTES
from services.portal.web.site import Site
from shared.http.strict import PROSE_LENGTH
from shared.kernel.actor import Role
from tests.support.pages.html_form import Fields, HtmlForm
from tests.support.pages.portal_client import main_of, text_of
from tests.support.postgres import ZONE
from tests.support.requests.oversight import PATH
from tests.support.suite import RunningApp, token

pytestmark = pytest.mark.slow

URL, TEXT = "http://portal.test", "办案人员收受礼品。"


@dataclass
class Browser:
    """``calls`` holds the requests that the pages have sent to the API."""

    http: httpx.AsyncClient
    calls: list[httpx.Request]

    async def send(self, page: httpx.Response, fields: Fields) -> httpx.Response:
        return await self.http.post(**HtmlForm(page).request(fields))

    async def submit(self, address: str, fields: Fields) -> httpx.Response:
        return await self.send(await self.http.get(address), fields)


@pytest_asyncio.fixture(loop_scope="session")
async def browser(app: RunningApp) -> AsyncIterator[Browser]:
    calls: list[httpx.Request] = []

    async def record(request: httpx.Request) -> None:
        calls.append(request)

    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app.app), base_url=URL, event_hooks={"request": [record]}
    ) as api:
        sign_in = SignIn(
            api, api, provider="", client_id="x", audience="x", url=URL, roles_claim="roles"
        )
        site = Site(api, URL, ZONE, sign_in)
        pages = httpx.ASGITransport(Starlette(routes=portal_routes(site)))
        async with httpx.AsyncClient(transport=pages, base_url=URL) as http:
            yield Browser(http, calls)


def code_on(page: httpx.Response) -> str:
    (code,) = re.findall(r"<code>((?:\w{4} ){6}\w{4})</code>", page.text)
    return str(code)


async def reply_to_the_only_complaint(app: RunningApp, key: X25519PrivateKey, text: str) -> Any:
    """Reply as the authority, and return the report."""
    authority = app.as_("authority", Role.AUTHORITY)
    (report,) = (await authority.get(PATH))["items"]
    sealed = {"sealed": encrypt_answer(text, report, key)}
    await authority.request("POST", f"{PATH}/{report['id']}/answer", sealed, expect=204)
    return report


async def test_a_complainant_gets_a_code_on_a_page_that_is_not_cached(browser: Browser) -> None:
    sent = await browser.submit("/en/oversight", {"text": TEXT})

    assert "Your complaint has been sent" in text_of(sent)
    assert "This code opens the authority’s reply" in text_of(sent)
    assert sent.headers["cache-control"] == "no-store"


async def test_the_code_opens_the_reply_as_plain_text_on_a_page_that_is_not_cached(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey
) -> None:
    sent = await browser.submit("/en/oversight", {"text": TEXT})
    code = {"code": code_on(sent).lower()}
    assert "no reply yet" in text_of(await browser.submit("/en/oversight/follow-up", code))

    await reply_to_the_only_complaint(app, authority_key, "已受理<b>。")

    page = await browser.submit("/zh/oversight/follow-up", code)
    assert "已受理&lt;b&gt;。" in page.text
    assert page.headers["cache-control"] == "no-store"


async def test_an_addition_to_a_complaint_keeps_its_code_and_thread(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey
) -> None:
    authority = app.as_("authority", Role.AUTHORITY)
    code = code_on(await browser.submit("/en/oversight", {"text": TEXT}))
    report = await reply_to_the_only_complaint(app, authority_key, "已受理。")
    page = await browser.submit("/zh/oversight/follow-up", {"code": code.lower()})

    form = await browser.send(page, {"press": "continue"})
    assert (form.status_code, HtmlForm(form).invalid) == (200, set())
    confirmation = text_of(await browser.send(form, {"text": "另有一事。"}))

    assert "原查询码" in confirmation  # "the original code"
    assert [one["thread"] for one in (await authority.get(PATH))["items"]] == [report["thread"]] * 2


async def test_the_form_has_one_required_text_and_a_file_chooser(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey
) -> None:
    page = await browser.http.get("/en/oversight")
    assert 'type="file"' in main_of(page)
    assert HtmlForm(await browser.send(page, {})).invalid == {"text"}
    await browser.send(
        page, {"text": TEXT, "attachments": ("收据.txt", b"100"), "member": "甲公司"}
    )
    (report,) = (await app.as_("authority", Role.AUTHORITY).get(PATH))["items"]
    assert decrypt_report(report, authority_key) == (f"甲公司: {TEXT}", [("收据.txt", b"100")])


async def test_the_announced_size_fits_and_more_is_refused_without_losing_the_text(
    browser: Browser,
) -> None:
    largest = ("scan.pdf", bytes(MAX_FILES_KILOBYTES * 1024))
    sent = await browser.submit(
        "/en/oversight", {"text": "长" * PROSE_LENGTH, "attachments": largest}
    )
    assert code_on(sent)
    for files in ([largest, ("more.txt", b"1")], [("one.txt", b"1")] * (MAX_FILES + 1)):
        refused = await browser.submit("/en/oversight", {"text": TEXT, "attachments": files})
        form = HtmlForm(refused)
        assert (refused.status_code, form.invalid) == (422, {"attachments"})
        assert form.values["text"] == [TEXT]


@pytest.mark.parametrize("code", ["A" * 28, "A" * 27])
async def test_a_wrong_code_is_marked(browser: Browser, code: str) -> None:
    for address, fields in (("/en/oversight", {"text": TEXT}), ("/en/oversight/follow-up", {})):
        refused = await browser.submit(address, {"code": code, **fields})
        assert HtmlForm(refused).invalid == {"code"}
        assert "No complaint has this code" in text_of(refused)


async def test_the_identity_of_a_signed_in_complainant_never_reaches_the_api(
    browser: Browser,
) -> None:
    member = f"mem_{'1' * 32}"
    browser.http.cookies.update(
        {ACCESS_TOKEN_COOKIE: token("a representative"), ACTING_FOR_COOKIE: member}
    )

    page = await browser.http.get("/en/oversight")
    await browser.http.get("/en/oversight/follow-up")

    assert browser.calls == []
    assert member not in main_of(page)

    code = code_on(await browser.send(page, {"text": TEXT}))
    await browser.submit("/en/oversight/follow-up", {"code": code})

    assert [call.url.path for call in browser.calls] == [PATH, f"{PATH}/follow-up"]
    for call in browser.calls:
        assert {"authorization", "cookie", "gongyue-member"}.isdisjoint(call.headers)


async def complain_and_sign_in_as_authority(app: RunningApp, browser: Browser) -> tuple[str, Any]:
    """Return the complainant's code and the report."""
    code = code_on(await browser.submit("/en/oversight", {"text": TEXT}))
    (report,) = (await app.as_("authority", Role.AUTHORITY).get(PATH))["items"]
    browser.http.cookies.update({ACCESS_TOKEN_COOKIE: token("authority", Role.AUTHORITY)})
    return code, report


async def test_the_list_of_unanswered_complaints_links_to_the_reply_form_and_its_export(
    app: RunningApp, browser: Browser
) -> None:
    _, report = await complain_and_sign_in_as_authority(app, browser)
    address, unanswered = f"/en/oversight-reports/{report['id']}/answer", "?answered=false"

    listed = await browser.http.get(f"/en/oversight-reports{unanswered}")

    assert address in listed.text
    assert f"/files/oversight-reports{unanswered}" in listed.text


async def test_the_reply_form_rejects_an_unencrypted_text(
    app: RunningApp, browser: Browser
) -> None:
    _, report = await complain_and_sign_in_as_authority(app, browser)
    address = f"/en/oversight-reports/{report['id']}/answer"

    refused = await browser.submit(address, {"sealed": "已受理。"})

    assert "not an encrypted reply" in text_of(refused)


async def test_the_reply_form_rejects_a_reply_without_its_id(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey
) -> None:
    _, report = await complain_and_sign_in_as_authority(app, browser)
    address = f"/en/oversight-reports/{report['id']}/answer"
    sealed = encrypt_answer("已受理。", report, authority_key)

    refused = await browser.submit(address, {"sealed": sealed})

    assert "download that page again" in text_of(refused)


async def test_an_encrypted_reply_pasted_with_a_line_break_reaches_the_complainant(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey
) -> None:
    code, report = await complain_and_sign_in_as_authority(app, browser)
    address = f"/en/oversight-reports/{report['id']}/answer"
    sealed = encrypt_answer("已受理。", report, authority_key)

    sent = await browser.submit(address, {"sealed": f"{report['id']} {sealed[:76]}\n{sealed[76:]}"})

    assert sent.status_code == 303
    assert "已受理。" in text_of(await browser.submit("/en/oversight/follow-up", {"code": code}))


async def test_an_answered_complaint_keeps_its_link_for_a_second_reply(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey
) -> None:
    _, report = await complain_and_sign_in_as_authority(app, browser)
    address = f"/en/oversight-reports/{report['id']}/answer"
    sealed = encrypt_answer("已受理。", report, authority_key)

    sent = await browser.submit(address, {"sealed": f"{report['id']} {sealed}"})

    assert sent.status_code == 303
    assert address in (await browser.http.get("/en/oversight-reports")).text


@pytest.mark.parametrize("pasted", ["%s %s", '{"report_id": "%s", "sealed": "%s"}'])
async def test_a_reply_from_either_tool_is_accepted_only_under_its_own_complaint(
    app: RunningApp, browser: Browser, authority_key: X25519PrivateKey, pasted: str
) -> None:
    code, report = await complain_and_sign_in_as_authority(app, browser)
    other = (await app.public.post(PATH, {"text": TEXT}, expect=201))["receipt"]["sha256"][:32]
    reply = {"sealed": pasted % (report["id"], encrypt_answer("已受理。", report, authority_key))}

    refused = await browser.submit(f"/en/oversight-reports/ovs_{other}/answer", reply)
    assert "written for another complaint" in text_of(refused)

    await browser.submit(f"/en/oversight-reports/{report['id']}/answer", reply)
    assert "已受理。" in text_of(await browser.submit("/en/oversight/follow-up", {"code": code}))


async def test_the_list_labels_an_addition_like_its_complaint(
    app: RunningApp, browser: Browser
) -> None:
    code, report = await complain_and_sign_in_as_authority(app, browser)
    await app.public.post(PATH, {"text": "补充：时间是4月2日", "code": code}, expect=201)
    await app.public.post(PATH, {"text": TEXT}, expect=201)

    listed = text_of(await browser.http.get("/en/oversight-reports"))

    assert listed.count(f"Thread {report['thread'][:8].upper()}") == 2

"""A certificate's printed form and its public page, without a public log and while services fail."""

import httpx
import pytest
from lxml import html

from services.portal.views.members.qr_code import qr_code
from tests.support.pages.portal_app import URL, portal_browser
from tests.support.pages.portal_client import text_of

CRT, CLR = f"crt_{'0' * 26}c7b8ae", f"clr_{'0' * 26}c7b8ae"
HOLDER = {
    "identifier": "91110000600037341L",
    "legal_name_zh": "北京<i>示例</i>有限公司",
    "legal_name_en": "Example Ltd.",
}
ISSUED = {**HOLDER, "member_id": "mem_1", "url": "", "original": "{}"}
CLEARANCE = {**ISSUED, "id": CLR, "issued_at": "2020-03-09T17:00:00Z"}
CERTIFICATE = {
    **CLEARANCE,
    "id": CRT,
    "member_since": "2014-08-21",
    "as_of": "2020-03-10",
    "register_version": 17,
    "signed_text": None,
}
MEMBER = {
    **HOLDER,
    "id": "mem_1",
    "status": "member",
    "allowed_actions": [],
    "sectors": [],
    "member_since": "2014-08-21",
    **dict.fromkeys(("group", "ceased_on", "contact", "details", "extras")),
}
DIFFERS = "The register now shows"


def history(opened_on="2014-08-21", ended_on=None):
    periods = [{"opened_on": opened_on, "ended_on": ended_on}]
    return {"members/mem_1/history": {"names": [], "periods": periods, "took_over": None}}


def convention(title, is_summary=False):
    return {"is_summary": is_summary, "titles": {"zh": title}}


API = {
    f"certificates/{CRT}": CERTIFICATE,
    f"members/mem_1/certificates/{CRT}": CERTIFICATE,
    f"clearance-certificates/{CLR}": CLEARANCE,
    "members/mem_1": MEMBER,
    **history(),
    "association": {"name_zh": "云川协会"},
    "convention": convention("新公约"),
    "convention?on=2020-03-10": convention("云川自律公约"),
}


async def open_page(path, changes=None):
    """Open a page. ``changes`` replaces responses of the API, and None stands for 404."""
    responses = API | (changes or {})

    def api(request):
        path = request.url.path.removeprefix("/v1/")
        found = responses.get(f"{path}?{request.url.query.decode()}", responses.get(path))
        if isinstance(found, httpx.Response):
            return found
        return httpx.Response(200 if found else 404, json=found or {"code": "not_found"})

    async with portal_browser(api) as browser:
        return await browser.get(path)


@pytest.mark.parametrize("log", [None, httpx.Response(503)])
async def test_a_certificate_is_complete_without_the_public_log(log):
    page = await open_page(f"/zh/members/mem_1/certificates/{CRT}", {"log": log})
    text, address = text_of(page), f"{URL}/zh/verify/{CRT}"
    assert "云川协会 编号：20200310-C7B8AE 成员资格证明 兹证明北京<i>示例</i>有限公司" in text
    assert "于2014年8月21日加入《云川自律公约》，截至2020年3月10日" in text
    assert "特此证明。 云川协会 2020年3月10日" in text
    assert address in text
    assert qr_code(address) in page.text
    assert not html.fromstring(page.text).xpath("//main//*[contains(@class, 'banner')]")


@pytest.mark.parametrize(
    ("in_force", "named"),
    [(None, "《新公约》"), (convention("自律公约（摘要）", is_summary=True), "《自律公约》")],
)
async def test_the_convention_is_named_before_its_text_is_in_force(in_force, named):
    page = await open_page(f"/zh/verify/{CRT}", {"convention?on=2020-03-10": in_force})
    assert named in text_of(page)


async def test_the_public_page_shows_the_certificate_and_is_neither_stored_nor_indexed():
    page = await open_page(f"/en/verify/{CRT.upper()}")
    for shown in ("云川协会", *HOLDER.values(), "a member as of 10 March 2020", "20200310-C7B8AE"):
        assert shown in text_of(page)
    assert 'href="/en/members/mem_1"' in page.text
    assert (page.headers["cache-control"], page.headers["x-robots-tag"]) == ("no-store", "noindex")


@pytest.mark.parametrize("id", [CRT, "20200310-C7B8AE", "C7B8AE"])
async def test_an_unknown_id_or_the_number_finds_no_certificate(id):
    unknown = httpx.Response(404, json={"code": "certificate_unknown"})
    page = await open_page(f"/en/verify/{id}", {f"certificates/{CRT}": unknown})
    assert page.status_code == 404
    assert "No such certificate" in text_of(page)


@pytest.mark.parametrize("failure", [httpx.Response(502), httpx.Response(429), None])
async def test_a_failure_is_not_reported_as_a_missing_certificate(failure):
    page = await open_page(f"/en/verify/{CRT}", {f"certificates/{CRT}": failure})
    assert page.status_code == 503
    assert "This says nothing about the certificate" in text_of(page)


async def test_a_clearance_is_verified_while_the_other_services_are_down():
    down = {path: httpx.Response(503) for path in API if CLR not in path}
    text = text_of(await open_page(f"/en/verify/{CLR}", down))
    assert "The association issued this certificate" in text
    assert "this organization violated the convention" in text


@pytest.mark.parametrize(
    ("id", "changes", "warns"),
    [
        (CRT, {}, False),
        (CRT, history(ended_on="2020-03-10"), False),
        (CRT, history(ended_on="2020-03-01"), True),
        (CRT, history(opened_on="2015-01-01"), True),
        (CRT, {f"certificates/{CRT}": {**CERTIFICATE, "ended_on": "2020-03-11"}}, True),
        (CRT, {"members/mem_1": {**MEMBER, "legal_name_zh": "新名公司"}}, True),
        (CLR, {"members/mem_1": {**MEMBER, "identifier": "another"}}, True),
        (CLR, {f"clearance-certificates/{CLR}": {**CLEARANCE, "identifier": None}}, False),
        (CLR, history(ended_on="2020-03-01"), False),
    ],
)
async def test_the_public_page_warns_if_the_register_contradicts_it(id, changes, warns):
    page = await open_page(f"/en/verify/{id}", changes)
    assert page.status_code == 200
    assert (DIFFERS in text_of(page)) == warns

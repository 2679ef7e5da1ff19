"""While a service is down, a member can still withdraw, and its record is marked as incomplete."""

from collections.abc import AsyncIterator

import httpx
import pytest
from lxml import html

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from tests.support.pages.portal_app import portal_browser

MEMBERSHIP_SERVICE = {
    "/v1/members/mem_1": {
        "id": "mem_1",
        "status": "member",
        "allowed_actions": ["withdrawal"],
        "identifier": "91110000600037341L",
        "legal_name_zh": "北京示例有限公司",
        "legal_name_en": "Example Ltd.",
        "sectors": [],
        "member_since": "2020-01-01",
        **dict.fromkeys(("group", "ceased_on", "contact", "details", "extras")),
    },
    "/v1/members/mem_1/history": {"names": [], "periods": [], "took_over": None},
    "/v1/register": {"as_of": "2027-01-01", "members_count": 1},
}


def only_the_register(request: httpx.Request) -> httpx.Response:
    found = MEMBERSHIP_SERVICE.get(request.url.path)
    return httpx.Response(200, json=found) if found else httpx.Response(503)


@pytest.fixture
async def member() -> AsyncIterator[httpx.AsyncClient]:
    async with portal_browser(
        only_the_register, {ACCESS_TOKEN_COOKIE: "token", ACTING_FOR_COOKIE: "mem_1"}
    ) as browser:
        yield browser


async def test_the_withdrawal_form_opens_and_says_what_is_missing(member: httpx.AsyncClient):
    page = await member.get("/en/members/mem_1/withdrawal")
    assert page.status_code == 200
    assert page.text.count("Could not be loaded") == 6
    assert "Confirm the withdrawal" in page.text


async def test_the_record_warns_of_the_outage_and_not_of_permissions(member: httpx.AsyncClient):
    page = html.fromstring((await member.get("/en/members/mem_1/record")).text)

    warnings = page.xpath("//main//div[contains(@class, 'banner')]/text()")
    assert "Could not be loaded: disputes, complaints, violation cases" in "".join(warnings)
    assert "permissions" not in page.xpath("//main")[0].text_content()
    assert not page.xpath("//main//section[header and count(*) = 1]")


async def test_an_incomplete_record_cannot_be_downloaded(member: httpx.AsyncClient):
    assert (await member.get("/en/members/mem_1/record.xlsx")).status_code == 503

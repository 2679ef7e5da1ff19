"""An unavailable service keeps no member from leaving, and no record looks complete without it."""

from collections.abc import AsyncIterator

import httpx
import pytest
from lxml import html
from starlette.applications import Starlette

from services.portal.app import portal_routes
from services.portal.sign_in import MEMBER, TOKEN, SignIn
from services.portal.web.site import Site
from tests.support.postgres import ZONE

URL = "http://portal.test"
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
    transport = httpx.MockTransport(only_the_register)
    async with httpx.AsyncClient(transport=transport, base_url="http://api.test") as api:
        sign_in = SignIn(
            api, api, provider=URL, client_id="portal", audience="api", url=URL, roles_claim="roles"
        )
        app = Starlette(routes=portal_routes(Site(api, URL, ZONE, sign_in)))
        async with httpx.AsyncClient(
            transport=httpx.ASGITransport(app),
            base_url=URL,
            cookies={TOKEN: "token", MEMBER: "mem_1"},
        ) as browser:
            yield browser


async def test_the_withdrawal_form_opens_and_says_what_is_missing(member: httpx.AsyncClient):
    page = await member.get("/en/members/mem_1/withdrawal")
    assert page.status_code == 200
    assert page.text.count("There may be more") == 6
    assert "Confirm the withdrawal" in page.text


async def test_the_record_marks_each_table_that_could_not_be_loaded(member: httpx.AsyncClient):
    page = html.fromstring((await member.get("/en/members/mem_1/record")).text)
    incomplete = page.xpath("//main//div[@id][contains(., 'There may be more')]/@id")
    assert incomplete == ["open", "votes", "results", "circulars", "certificates", "acts"]


async def test_an_incomplete_record_cannot_be_downloaded(member: httpx.AsyncClient):
    assert (await member.get("/en/members/mem_1/record.xlsx")).status_code == 503

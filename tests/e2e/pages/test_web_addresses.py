"""A circular's web address on a member's phone."""

import pytest
from playwright.async_api import Browser

from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import page_of
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario

pytestmark = pytest.mark.asyncio(loop_scope="module")

PHONE_WIDTH = 390
ADDRESS = f"https://files.example/s/{'1AbCdEf' * 12}?pwd=ab12"


async def test_a_long_address_is_a_link_and_does_not_stretch_the_line_before_it(
    browser: Browser, suite: Suite, office: Scenario
) -> None:
    secretary = office.with_role(Role.SECRETARY)
    body = (
        f"会议的全部资料见{ADDRESS}。请于会前下载。\n不是链接https://bank.example@other.example/a"
    )
    content = a_circular(body={"zh": body})
    circular = await secretary.post("/v1/circulars", content, 201)
    await secretary.act(circular, "issue")
    site = str(suite.http.base_url).rstrip("/")
    token = suite.issuer.token(sub=f"dev:{office.units[0]}")

    async with await browser.new_context(viewport={"width": PHONE_WIDTH, "height": 844}) as phone:
        await phone.add_cookies([{"name": ACCESS_TOKEN_COOKIE, "value": token, "url": site}])
        tab = await phone.new_page()
        await tab.goto(f"{site}/zh{page_of(circular)}")
        link = tab.get_by_role("link", name=ADDRESS, exact=True)
        target = await link.get_attribute("href")
        plain = tab.get_by_text("不是链接")
        alignment = await plain.evaluate("paragraph => getComputedStyle(paragraph).textAlign")
        offset = await link.evaluate("link => link.offsetTop - link.parentElement.offsetTop")
        page_width = await tab.evaluate("document.documentElement.scrollWidth")

    assert target == ADDRESS
    assert offset < 16, "the link starts on the first line of its paragraph"
    assert alignment == "start"
    assert page_width == PHONE_WIDTH

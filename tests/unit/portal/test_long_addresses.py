"""An address that is too long to pass on to the API gets a page that says so."""

import pytest

from tests.support.pages.portal_app import not_found, portal_browser


@pytest.mark.parametrize("address", ["/en/members?q=", "/files/members.csv?q=", "/en/members/"])
async def test_a_long_address_is_refused(address: str) -> None:
    async with portal_browser(not_found) as browser:
        page = await browser.get(address + "," * 22_000, headers={"Accept-Language": "en"})

    assert page.status_code == 414
    assert "The address is too long" in page.text


async def test_an_address_within_the_limit_reaches_the_api() -> None:
    async with portal_browser(not_found) as browser:
        page = await browser.get("/files/members.csv?q=" + "," * 16_000)

    assert page.status_code == 404

"""A right code signs the visitor in, after each mishap that a slow person or a phone can cause."""

from urllib.parse import urlsplit

import httpx
import pytest
import pytest_asyncio
from playwright.async_api import expect

from services.portal.sign_in import attempts
from services.signin import codes
from tests.support.pages.guests import guest_of_new_installation
from tests.support.sign_in.authenticator import AuthenticatorApp

pytestmark = pytest.mark.asyncio(loop_scope="module")

WANTED = "/en/my-data"
OFFICER = "secretary@unit.example"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def site(postgres):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("GONGYUE_SECOND_FACTOR", "true")
        async with guest_of_new_installation(postgres, patch) as guest:
            yield guest


@pytest_asyncio.fixture(loop_scope="module")
async def tab(site, browser):
    async with await browser.new_context(locale="en") as context:
        yield await context.new_page()


async def open_sign_in(site, tab, to=WANTED):
    await tab.goto(f"{site.url}/sign-in?to={to}")


async def send(tab, name, text):
    await tab.locator(f"[name={name}]").first.fill(text)
    async with tab.expect_navigation():
        await tab.keyboard.press("Enter")


async def sign_in(site, tab, address):
    await send(tab, "address", address)
    await send(tab, "code", site.mails.latest_code(address))


async def assert_signed_in_at(tab, path):
    await expect(tab.locator("a[href^='/sign-out']").first).to_be_attached()
    assert urlsplit(tab.url).path == path


async def test_after_a_first_code_has_expired(site, tab, monkeypatch):
    await open_sign_in(site, tab)
    with monkeypatch.context() as patch:
        patch.setattr(codes, "CODE_LIFETIME_SECONDS", 0)
        await sign_in(site, tab, "slow@unit.example")
    await expect(tab.get_by_role("alert")).to_contain_text("expired")

    await sign_in(site, tab, "slow@unit.example")

    await assert_signed_in_at(tab, WANTED)


async def test_after_the_setup_of_an_authenticator_app_has_outlasted_the_attempt(
    site, tab, monkeypatch
):
    with monkeypatch.context() as patch:
        patch.setattr(attempts, "ATTEMPT_SECONDS", 0)
        await open_sign_in(site, tab)
    await sign_in(site, tab, OFFICER)
    app = AuthenticatorApp(await tab.inner_text("main code"))

    await send(tab, "number", await app.next_code())

    await assert_signed_in_at(tab, WANTED)


async def test_in_two_tabs_that_both_wait_for_the_code(site, tab):
    second = await tab.context.new_page()
    for window, to in ((tab, WANTED), (second, "/en/mandates")):
        await open_sign_in(site, window, to)
        await send(window, "address", "tabs@unit.example")

    for window in (tab, second):
        await send(window, "code", site.mails.latest_code("tabs@unit.example"))

    await assert_signed_in_at(tab, WANTED)
    await assert_signed_in_at(second, "/en/mandates")


async def test_a_tab_for_another_address_does_not_take_over_the_session(site, tab):
    second = await tab.context.new_page()
    for window in (tab, second):
        await open_sign_in(site, window)
    await send(second, "address", "second@unit.example")
    await sign_in(site, tab, "first@unit.example")

    await send(second, "code", "00000000")

    await expect(second.get_by_role("alert")).to_be_visible()


async def test_a_mistyped_code_stays_in_its_field(site, tab):
    await open_sign_in(site, tab)
    await send(tab, "address", "typo@unit.example")

    await send(tab, "code", "1234567")

    await expect(tab.locator("[name=code]")).to_have_value("1234567")
    await expect(tab.locator("main")).to_contain_text("typo@unit.example")


async def test_from_a_bookmark_or_in_another_browser(site, tab):
    await open_sign_in(site, tab)
    await tab.context.clear_cookies()
    await tab.goto(tab.url)

    await sign_in(site, tab, "bookmark@unit.example")

    await assert_signed_in_at(tab, WANTED)


async def test_for_a_workbook(site, tab):
    await open_sign_in(site, tab, "/en/my-data.xlsx")
    await sign_in(site, tab, "file@unit.example")

    async with tab.expect_download() as download:
        await tab.get_by_role("link", name="Download the file").click()

    assert (await download.value).suggested_filename.endswith(".xlsx")


async def test_a_browser_that_refuses_cookies_is_told_so(site):
    async with httpx.AsyncClient(follow_redirects=True, trust_env=False) as browser:
        form = (await browser.get(f"{site.url}/sign-in?to={WANTED}")).url
        await browser.post(form, data={"address": "strict@unit.example"})
        browser.cookies.clear()

        code = site.mails.latest_code("strict@unit.example")
        page = await browser.post(form, data={"address": "strict@unit.example", "code": code})

    assert "Signing in needs cookies" in page.text

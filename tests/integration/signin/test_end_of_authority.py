"""What is left of a sign-in after closing the browser, signing out, a dismissal or a reset of 2FA."""

import re
import time

import httpx
import pytest

from services.signin.authenticators import authenticator_files
from services.signin.codes import MAX_EMAILS_PER_NETWORK
from tests.support.sign_in.oauth_client import code_exchange_form
from tests.support.sign_in.office import (
    COUNSEL,
    REPRESENTATIVE,
    WANG,
    Office,
    is_signed_in,
    office,
    officer,
)
from tests.support.sign_in.provider_settings import LI
from tests.support.sign_in.second_factor import (
    SignInBrowser,
    enroll_officer,
    shows_secret,
    totp_from_page,
)

__all__ = ["office"]


async def use_up_codes(browser: SignInBrowser, address: str = LI) -> None:
    for _ in range(MAX_EMAILS_PER_NETWORK):
        await browser.send("POST", address=address)


@pytest.mark.parametrize("has_2fa", [True, False])
@pytest.mark.parametrize("address", [LI, COUNSEL])
async def test_an_officers_session_ends_with_the_browser(
    office: Office, address: str, has_2fa: bool
) -> None:
    office.start(second_factor=has_2fa)
    browser = await office.signed_in(address)

    browser.restart()

    assert not await is_signed_in(browser)


async def test_a_representatives_session_outlasts_the_browser(office: Office) -> None:
    browser = await office.signed_in(REPRESENTATIVE)

    browser.restart()

    assert await is_signed_in(browser)


async def test_a_session_ends_with_the_browser_once_it_has_given_an_officers_token(
    office: Office,
) -> None:
    office.start(second_factor=False)
    browser = await office.signed_in(REPRESENTATIVE)
    office.officers[REPRESENTATIVE] = officer(REPRESENTATIVE, roles=["mediator"])
    await browser.send("GET")

    browser.restart()

    assert not await is_signed_in(browser)


async def test_an_unfinished_setup_of_2fa_ends_with_the_browser(office: Office) -> None:
    browser = office.browser()
    phone = totp_from_page(await browser.type_code())

    browser.restart()

    assert await browser.roles(await browser.type_number(phone.now())) is None


async def test_a_browser_stays_known_after_signing_out_and_closing_it(office: Office) -> None:
    browser = await office.signed_in(LI)
    await browser.send("GET", "/issuer/sign-out")
    browser.restart()

    await use_up_codes(office.browser())

    assert (await office.browser().send("POST", address=LI)).status_code == 429
    assert (await browser.send("POST", address=LI)).status_code == 200


@pytest.mark.slow
async def test_a_browser_is_known_only_for_the_person_who_signed_in(office: Office) -> None:
    browser = await office.signed_in(REPRESENTATIVE)

    await use_up_codes(office.browser())

    assert (await browser.send("POST", address=LI)).status_code == 429


@pytest.mark.slow
async def test_a_browser_is_not_known_for_ever(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.signin.known_browsers.KNOWN_BROWSER_SECONDS", 0)
    browser = await office.signed_in(LI)

    await use_up_codes(office.browser())

    assert (await browser.send("POST", address=LI)).status_code == 429


@pytest.mark.slow
async def test_the_next_user_of_a_known_browser_cannot_guess_without_end(office: Office) -> None:
    browser = await office.signed_in(REPRESENTATIVE)

    await use_up_codes(browser, REPRESENTATIVE)

    assert (await browser.send("POST", address=REPRESENTATIVE)).status_code == 429


async def test_the_next_user_of_a_known_browser_cannot_lock_the_owner_out_of_another(
    office: Office,
) -> None:
    shared = await office.signed_in(REPRESENTATIVE)
    own = await office.signed_in(REPRESENTATIVE)

    await use_up_codes(shared, REPRESENTATIVE)

    assert (await own.send("POST", address=REPRESENTATIVE)).status_code == 200


async def test_a_restart_does_not_revive_a_session_that_was_ended(office: Office) -> None:
    browser = await office.signed_in(LI)
    copy = office.browser()
    copy.cookies = httpx.Cookies(browser.cookies)
    await browser.send("GET", "/issuer/sign-out")

    office.start()

    assert not await is_signed_in(copy)


async def test_a_reset_of_2fa_voids_an_authorization_code(office: Office) -> None:
    browser = await office.signed_in(LI)
    form = code_exchange_form(await browser.send("GET"))

    office.reset_2fa()

    tokens = await browser.send("POST", "/issuer/token", **form)
    assert tokens.json() == {"error": "invalid_grant"}


async def test_a_reset_of_2fa_ends_a_sign_in_that_waits_for_the_old_app(office: Office) -> None:
    await office.signed_in(LI)
    waiting = office.browser()
    await waiting.type_code()

    office.reset_2fa()

    assert not shows_secret(await waiting.type_number("000000"))


async def test_the_old_address_cannot_set_up_the_app_of_an_officer_who_has_a_new_one(
    office: Office,
) -> None:
    waiting = office.browser()
    phone = totp_from_page(await waiting.type_code(WANG))

    office.officers[WANG] |= {"account": "new@association.example"}
    await waiting.type_number(phone.now())

    assert authenticator_files(office.key_file.parent) == {}


@pytest.mark.parametrize("has_left", [False, True])
async def test_a_reset_code_works_only_while_its_giver_is_in_office(
    office: Office, has_left: bool
) -> None:
    await enroll_officer(office)
    giver = office.browser()
    phone = totp_from_page(await giver.type_code(WANG))
    await giver.type_number(phone.now())
    next_code = phone.at(time.time() + 30)
    page = await giver.send("POST", "/issuer/en/codes", number=next_code, colleague=LI)
    (reset_code,) = re.findall(r"\d{4} \d{4} \d{4}", page.text)

    if has_left:
        office.officers[WANG] |= {"roles": [], "status": "left", "departures": 1}

    browser = office.browser()
    await browser.type_code()
    assert shows_secret(await browser.type_number(reset_code)) != has_left

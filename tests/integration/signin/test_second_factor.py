"""Two-factor sign-in for officers over HTTP: an e-mailed code, then a TOTP code."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
from structlog.testing import capture_logs
from typer.testing import CliRunner, Result

from deploy.cli import app
from services.signin.codes import MAX_EMAILS_PER_NETWORK
from services.signin.second_factor import MAX_TOTP_TRIES
from services.signin.signer import Signer
from tests.support.notifications.mailbox import mailbox
from tests.support.sign_in.provider_settings import LI, PROVIDER_SUITE
from tests.support.sign_in.second_factor import (
    SIGN_IN,
    SignInBrowser,
    TwoFactorProvider,
    enroll_officer,
    shows_secret,
    totp_from_page,
)

pytestmark = pytest.mark.slow

WRONG = "12345"


@pytest.fixture
async def office(tmp_path: Path) -> AsyncIterator[TwoFactorProvider]:
    async with mailbox() as mails:
        yield TwoFactorProvider(tmp_path / "issuer.json", mails)


async def test_a_wrong_code_during_enrollment_shows_the_same_secret_again(
    office: TwoFactorProvider,
) -> None:
    browser = office.browser()
    page = await browser.type_code()

    wrong = await browser.type_number(WRONG)

    assert (wrong.status_code, totp_from_page(wrong).secret) == (422, totp_from_page(page).secret)


async def test_the_secret_of_an_unfinished_enrollment_is_useless_after_another_enrollment(
    office: TwoFactorProvider,
) -> None:
    first = office.browser()
    page = await first.type_code()

    _, phone, now = await enroll_officer(office)

    assert totp_from_page(page).secret != phone.secret
    late = await first.type_number(totp_from_page(page).at(now))
    assert (late.status_code, shows_secret(late)) == (422, False)


async def test_an_officers_session_survives_a_restart(office: TwoFactorProvider) -> None:
    browser, _, _ = await enroll_officer(office)

    office.start()

    assert await browser.roles(await browser.send("GET")) == ["secretary"]


async def test_an_enrolled_officer_signs_in_with_an_unused_totp_code_even_after_a_restart(
    office: TwoFactorProvider,
) -> None:
    _, phone, now = await enroll_officer(office)
    office.start()
    another = office.browser()

    assert not shows_secret(await another.type_code())

    used = await another.type_number(phone.at(now))
    assert (used.status_code, shows_secret(used)) == (422, False)
    assert await another.roles(await another.type_number(phone.at(now + 30))) == ["secretary"]


def reset_authenticator(office: TwoFactorProvider, *arguments: str) -> Result:
    return CliRunner().invoke(app, ["new-phone", "--key-file", str(office.key_file), *arguments])


async def test_authenticator_reset_is_refused_for_a_name_without_an_authenticator(
    office: TwoFactorProvider,
) -> None:
    await enroll_officer(office)

    for name in ("wang@association.cn", "../issuer.json"):
        refused = reset_authenticator(office, name)
        assert (refused.exit_code, f"Officers who have one: {LI}" in refused.output) == (1, True)

    assert office.key_file.exists(), "a name is not used as a path"


async def test_authenticator_reset_ends_the_session_and_issues_a_new_secret(
    office: TwoFactorProvider,
) -> None:
    browser, phone, now = await enroll_officer(office)

    done = reset_authenticator(office, "--", LI.upper())
    assert done.exit_code == 0, done.output

    assert (await browser.send("GET")).status_code == 200, "the page that asks for an address"
    page = await browser.type_code()
    assert totp_from_page(page).secret != phone.secret
    assert (await browser.type_number(phone.at(now))).status_code == 422
    assert await browser.roles(await browser.type_number(totp_from_page(page).now())) == [
        "secretary"
    ]


async def test_an_officers_browser_stays_exempt_from_the_email_limit_after_an_authenticator_reset(
    office: TwoFactorProvider,
) -> None:
    browser, _, _ = await enroll_officer(office)
    reset_authenticator(office, LI)
    for _ in range(MAX_EMAILS_PER_NETWORK):
        await office.browser().send("POST", address=LI)

    unknown = await office.browser().send("POST", address=LI)
    known = await browser.send("POST", address=LI)

    assert (unknown.status_code, known.status_code) == (429, 200)


def replace_issuer_key(office: TwoFactorProvider) -> None:
    office.key_file.unlink()
    office.start()


async def test_new_issuer_key_invalidates_a_systems_client_secret(
    office: TwoFactorProvider,
) -> None:
    browser, _, _ = await enroll_officer(office)
    secret = Signer(office.key_file, issuer=PROVIDER_SUITE.issuer).sign_proof("system-1", 3600)
    token = {"grant_type": "client_credentials"}
    pair = {"client_id": "system-1", "client_secret": secret}

    replace_issuer_key(office)

    assert (await browser.send("POST", "/issuer/token", **token, **pair)).status_code == 401


async def test_new_issuer_key_ends_an_officers_session_and_requires_a_new_totp_secret(
    office: TwoFactorProvider,
) -> None:
    browser, phone, now = await enroll_officer(office)

    replace_issuer_key(office)

    assert 'name="address"' in (await browser.send("GET")).text, "the session is over"
    page = await browser.type_code()
    assert totp_from_page(page).secret != phone.secret
    assert (await browser.type_number(phone.at(now + 30))).status_code == 422
    assert await browser.roles(await browser.type_number(totp_from_page(page).now())) == [
        "secretary"
    ]


async def test_officer_is_not_signed_in_without_the_totp_code(office: TwoFactorProvider) -> None:
    await enroll_officer(office)
    browser = office.browser()

    await browser.type_code()

    silent = await browser.send("GET", f"{SIGN_IN}&prompt=none")
    assert "login_required" in silent.headers["location"]
    systems = await browser.send("GET", "/issuer/en/systems/mem_1")
    assert systems.headers["location"].startswith("/sign-in")
    assert 'name="address"' in (await browser.send("GET")).text
    assert 'name="number"' in (await browser.send("POST", code="0")).text, (
        "submitting the form for the e-mailed code again leads back to the TOTP form"
    )


async def test_a_totp_code_works_only_in_the_browser_that_entered_the_emailed_code(
    office: TwoFactorProvider,
) -> None:
    _, phone, now = await enroll_officer(office)
    browser, other = office.browser(), office.browser()
    await browser.type_code()
    number = phone.at(now + 30)

    assert "验证码已失效" in (await other.type_number(number)).text


async def assert_removing_the_officer_ends_a_pending_attempt(
    office: TwoFactorProvider, browser: SignInBrowser, number: str
) -> None:
    await browser.type_code()

    office.start(officers="wang@association.cn secretary")  # Li is no longer an officer

    assert "验证码已失效" in (await browser.type_number(number)).text


async def assert_a_former_officer_signs_in_without_2fa_or_roles(browser: SignInBrowser) -> None:
    assert await browser.roles(await browser.type_code()) == []


async def assert_a_reappointed_officer_must_sign_in_again(
    office: TwoFactorProvider, browser: SignInBrowser
) -> None:
    office.start()  # Li is an officer again

    assert (await browser.send("GET")).status_code == 200, "the sign-in form, not a redirect"


async def test_2fa_is_required_exactly_while_the_user_is_an_officer(
    office: TwoFactorProvider,
) -> None:
    _, phone, now = await enroll_officer(office)
    browser, valid_totp_code = office.browser(), phone.at(now + 30)

    await assert_removing_the_officer_ends_a_pending_attempt(office, browser, valid_totp_code)
    await assert_a_former_officer_signs_in_without_2fa_or_roles(browser)
    await assert_a_reappointed_officer_must_sign_in_again(office, browser)


async def assert_the_fifth_wrong_code_ends_the_attempt(browser: SignInBrowser) -> None:
    await browser.type_code()
    answers = [await browser.type_number(WRONG) for _ in range(MAX_TOTP_TRIES)]
    assert ["验证码已失效" in answer.text for answer in answers] == [False] * 4 + [True]


async def assert_even_a_valid_code_is_refused_until_tomorrow(
    browser: SignInBrowser, number: str
) -> None:
    await browser.type_code()
    refused = await browser.type_number(number)
    assert refused.status_code == 429
    assert "请明天再试" in refused.text


async def test_repeated_wrong_totp_codes_are_rate_limited_and_logged(
    office: TwoFactorProvider,
) -> None:
    _, phone, now = await enroll_officer(office)
    browser = office.browser()

    with capture_logs() as lines:
        await assert_the_fifth_wrong_code_ends_the_attempt(browser)
        await assert_the_fifth_wrong_code_ends_the_attempt(browser)
        await assert_even_a_valid_code_is_refused_until_tomorrow(browser, phone.at(now + 30))

    logged = [
        line["address"] for line in lines if line["event"] == "sign_in_number_wrong_too_often"
    ]
    assert logged == [LI] * 3, "the two attempts that ended, and the blocked one"

"""Two-factor sign-in for officers over HTTP: an e-mailed code, then a TOTP code."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
from structlog.testing import capture_logs
from typer.testing import CliRunner

from deploy.cli import app
from services.signin.second_factor import MAX_TOTP_TRIES
from services.signin.signer import Signer
from tests.support.notifications.mailbox import mailbox
from tests.support.sign_in.provider_settings import LI, PROVIDER_SUITE
from tests.support.sign_in.second_factor import (
    SIGN_IN,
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


async def test_officer_enrolls_an_authenticator_once_and_then_signs_in_with_totp(
    office: TwoFactorProvider,
) -> None:
    first = office.browser()
    page = await first.type_code()
    wrong = await first.type_number(WRONG)
    assert (wrong.status_code, totp_from_page(wrong).secret) == (422, totp_from_page(page).secret)
    browser, phone, now = await enroll_officer(office)
    assert totp_from_page(page).secret != phone.secret, "who saw an earlier page knows nothing"
    late = await first.type_number(totp_from_page(page).at(now))
    assert (late.status_code, shows_secret(late)) == (422, False)

    office.start()
    assert await browser.roles(await browser.send("GET")) == ["secretary"], "the session is valid"
    another = office.browser()
    assert not shows_secret(await another.type_code())
    used = await another.type_number(phone.at(now))
    assert (used.status_code, shows_secret(used)) == (422, False)
    assert await another.roles(await another.type_number(phone.at(now + 30))) == ["secretary"]


async def test_authenticator_reset_ends_the_session_and_issues_a_new_secret(
    office: TwoFactorProvider,
) -> None:
    browser, phone, now = await enroll_officer(office)
    command = ["new-phone", "--key-file", str(office.key_file)]
    for stranger in ("wang@association.cn", "../issuer.json"):
        refused = CliRunner().invoke(app, [*command, stranger])
        assert (refused.exit_code, f"Officers who have one: {LI}" in refused.output) == (1, True)
    assert office.key_file.exists()
    done = CliRunner().invoke(app, [*command, "--", LI.upper()])
    assert done.exit_code == 0, done.output

    assert (await browser.send("GET")).status_code == 200, "the page that asks for an address"
    page = await browser.type_code()
    assert totp_from_page(page).secret != phone.secret
    assert (await browser.type_number(phone.at(now))).status_code == 422
    assert await browser.roles(await browser.type_number(totp_from_page(page).now())) == [
        "secretary"
    ]


async def test_new_issuer_key_invalidates_all_credentials_but_allows_reenrollment(
    office: TwoFactorProvider,
) -> None:
    browser, phone, now = await enroll_officer(office)
    system = "system-1"
    credential = (
        system,
        Signer(office.key_file, issuer=PROVIDER_SUITE.issuer).sign_proof(system, 3600),
    )
    office.key_file.unlink()
    office.start()
    assert 'name="address"' in (await browser.send("GET")).text, "the session is over"
    token = {"grant_type": "client_credentials"}
    pair = dict(zip(("client_id", "client_secret"), credential, strict=True))
    assert (await browser.send("POST", "/issuer/token", **token, **pair)).status_code == 401

    page = await browser.type_code()
    assert totp_from_page(page).secret != phone.secret
    assert (await browser.type_number(phone.at(now + 30))).status_code == 422
    assert await browser.roles(await browser.type_number(totp_from_page(page).now())) == [
        "secretary"
    ]


async def test_officer_is_not_signed_in_without_the_totp_code(office: TwoFactorProvider) -> None:
    _, phone, now = await enroll_officer(office)
    browser, other = office.browser(), office.browser()
    await browser.type_code()
    number = phone.at(now + 30)
    silent = await browser.send("GET", f"{SIGN_IN}&prompt=none")
    assert "login_required" in silent.headers["location"]
    systems = await browser.send("GET", "/issuer/en/systems/mem_1")
    assert systems.headers["location"].startswith("/sign-in")
    assert 'name="address"' in (await browser.send("GET")).text
    assert 'name="number"' in (await browser.send("POST", code="0")).text, (
        "the form of the code again"
    )
    assert "验证码已失效" in (await other.type_number(number)).text

    office.start(officers="wang@association.cn secretary")
    assert "验证码已失效" in (await browser.type_number(number)).text
    assert await browser.roles(await browser.type_code()) == [], "a member's representative"
    office.start()
    assert (await browser.send("GET")).status_code == 200, "an officer needs more than this session"


async def test_repeated_wrong_totp_codes_are_rate_limited_and_logged(
    office: TwoFactorProvider,
) -> None:
    _, phone, now = await enroll_officer(office)
    browser = office.browser()

    with capture_logs() as lines:
        for _ in range(2):
            await browser.type_code()
            answers = [await browser.type_number(WRONG) for _ in range(MAX_TOTP_TRIES)]
            assert ["验证码已失效" in answer.text for answer in answers] == [False] * 4 + [True]
        await browser.type_code()
        refused = await browser.type_number(phone.at(now + 30))

    assert refused.status_code == 429
    assert "请明天再试" in refused.text
    logged = [
        line["address"] for line in lines if line["event"] == "sign_in_number_wrong_too_often"
    ]
    assert logged == [LI] * 3

"""Two-factor sign-in for officers over HTTP: an e-mailed code, then a TOTP code."""

import re
import time
from collections.abc import AsyncIterator
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import httpx
import jwt
import pytest
from pyotp import TOTP
from structlog.testing import capture_logs
from typer.testing import CliRunner

from deploy.cli import app
from services.signin.by_mail import create_provider
from services.signin.second_factor import MAX_TOTP_TRIES
from services.signin.signer import Signer
from tests.integration.signin.test_sign_in_by_mail import LI, NO_API, SUITE, URL, mail
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.sign_in.oauth_client import CHALLENGE, VERIFIER

pytestmark = pytest.mark.slow

SIGN_IN = f"/issuer/authorize?redirect_uri={URL}/signed-in&code_challenge={CHALLENGE}&code_challenge_method=S256"
SETTINGS_WITH_2FA = SUITE.model_copy(update={"second_factor": True})
WRONG = "12345"


class Installation:
    """An identity provider with a mail server. ``start`` restarts it, optionally with changed settings."""

    def __init__(self, key_file: Path, mails: Mailbox) -> None:
        self.key_file = key_file
        self.mails = mails
        self.start()

    def start(self, **changes: object) -> None:
        suite = SETTINGS_WITH_2FA.model_copy(update=changes)
        self.app = create_provider(self.key_file, suite, mail(self.mails.url), NO_API)

    def browser(self) -> "Browser":
        return Browser(self)


class Browser:
    """A browser with its own cookies."""

    def __init__(self, installation: Installation) -> None:
        self._at = installation
        self._cookies = httpx.Cookies()

    async def send(self, method: str, url: str = SIGN_IN, **form: str) -> httpx.Response:
        transport = httpx.ASGITransport(self._at.app)
        async with httpx.AsyncClient(
            transport=transport, base_url=URL, cookies=self._cookies
        ) as http:
            answer = await http.request(method, url, data=form or None)
            if answer.headers.get("location", "").startswith("?"):
                answer = await http.get(httpx.URL(URL + SIGN_IN).join(answer.headers["location"]))
            self._cookies = http.cookies
        return answer

    async def type_code(self, address: str = LI) -> httpx.Response:
        """Request a sign-in code by e-mail and submit it."""
        await self.send("POST", address=address)
        return await self.send("POST", code=str(self._at.mails.to(address)[-1]["Subject"])[:9])

    async def type_number(self, number: str) -> httpx.Response:
        return await self.send("POST", number=number)

    async def roles(self, answer: httpx.Response) -> list[str] | None:
        """Return the roles in the access token of a successful sign-in, or None if the sign-in failed."""
        code = parse_qs(urlsplit(answer.headers.get("location", "")).query).get("code")
        if not code:
            return None
        form = {"grant_type": "authorization_code", "code": code[0], "code_verifier": VERIFIER}
        token = (await self.send("POST", "/issuer/token", **form)).json()["access_token"]
        return list(jwt.decode(token, options={"verify_signature": False}).get("roles", []))


def totp_from_page(page: httpx.Response) -> TOTP:
    """Return a TOTP generator for the secret that the enrollment page shows."""
    (secret,) = re.findall("<code>([A-Z2-7]{32})</code>", page.text)
    assert f"secret={secret}" in page.text
    assert "<svg" in page.text
    return TOTP(secret)


def shows_secret(page: httpx.Response) -> bool:
    return "otpauth" in page.text or "<svg" in page.text


@pytest.fixture
async def office(tmp_path: Path) -> AsyncIterator[Installation]:
    async with mailbox() as mails:
        yield Installation(tmp_path / "issuer.json", mails)


async def set_up(office: Installation) -> tuple[Browser, TOTP, float]:
    """Sign an officer in for the first time and enroll an authenticator.

    Return the browser, the TOTP generator and the time of the code that was used.
    """
    browser, now = office.browser(), time.time()
    phone = totp_from_page(await browser.type_code())
    assert await browser.roles(await browser.type_number(phone.at(now))) == ["secretary"]
    return browser, phone, now


async def test_officer_enrolls_an_authenticator_once_and_then_signs_in_with_totp(
    office: Installation,
) -> None:
    first = office.browser()
    page = await first.type_code()
    wrong = await first.type_number(WRONG)
    assert (wrong.status_code, totp_from_page(wrong).secret) == (422, totp_from_page(page).secret)
    browser, phone, now = await set_up(office)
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
    office: Installation,
) -> None:
    browser, phone, now = await set_up(office)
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
    office: Installation,
) -> None:
    browser, phone, now = await set_up(office)
    system = "system-1"
    credential = system, Signer(office.key_file, issuer=SUITE.issuer).sign_proof(system, 3600)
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


async def test_officer_is_not_signed_in_without_the_totp_code(office: Installation) -> None:
    _, phone, now = await set_up(office)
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


async def test_repeated_wrong_totp_codes_are_rate_limited_and_logged(office: Installation) -> None:
    _, phone, now = await set_up(office)
    browser = office.browser()
    with capture_logs() as lines:
        for _ in range(2):
            await browser.type_code()
            answers = [await browser.type_number(WRONG) for _ in range(MAX_TOTP_TRIES)]
            assert ["验证码已失效" in one.text for one in answers] == [False] * 4 + [True]
        await browser.type_code()
        refused = await browser.type_number(phone.at(now + 30))
    assert (refused.status_code, "请明天再试" in refused.text) == (429, True)
    logged = [
        line["address"] for line in lines if line["event"] == "sign_in_number_wrong_too_often"
    ]
    assert logged == [LI] * 3

"""Recovery codes and authenticator replacement over HTTP, while the API or the mail server is failing.

``tests/e2e/pages/test_officers.py`` covers the complete flow.
"""

import json
import re
from collections.abc import AsyncIterator
from pathlib import Path

import httpx
import pytest
from typer.testing import CliRunner

from deploy.cli import app
from services.signin.by_mail import create_provider
from services.signin.codes import MAILS_FROM_ONE_PLACE, TRIES
from tests.integration.signin.test_second_factor import (
    WITH_NUMBERS,
    Browser,
    Installation,
    app_with,
    set_up,
    shows_secret,
)
from tests.integration.signin.test_sign_in_by_mail import LI, mail
from tests.support.mailbox import mailbox

pytestmark = pytest.mark.slow

PAGE = "/issuer/en/codes"
ENTRY = {
    "id": "ofc_1",
    "status": "in_office",
    "name": "李敏",
    "sub": LI,
    "account": LI,
    "roles": ["secretary"],
    "set_as": f"{LI} secretary",
    "departures": 0,
}


class Office(Installation):
    """An identity provider with a mock membership API.

    ``told`` lists the 2FA changes that the API has recorded. While ``is_full`` is set, the API rejects writes.
    """

    is_full = False

    def start(self, **changes: object) -> None:
        self.told: list[str] = []
        suite, api = WITH_NUMBERS.model_copy(update=changes), httpx.MockTransport(self._answer)
        self.app = create_provider(self.key_file, suite, mail(self.mails.url), api)

    def _answer(self, request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/officers/self/codes" and not self.is_full:
            self.told.append(json.loads(request.content)["what"])
            return httpx.Response(204)
        found = {"/v1/officers/self": ENTRY, "/v1/officers": {"items": [ENTRY]}}
        body = found.get(request.url.path)
        return httpx.Response(200, json=body) if body else httpx.Response(503)


@pytest.fixture
async def office(tmp_path: Path) -> AsyncIterator[Office]:
    async with mailbox() as mails:
        yield Office(tmp_path / "issuer.json", mails)


def codes_on(page: httpx.Response) -> list[str]:
    return re.findall(r"<code>(\d{4} \d{4} \d{4})</code>", page.text)


async def with_sheet(office: Office) -> tuple[Browser, list[str]]:
    browser, phone, now = await set_up(office)
    return browser, codes_on(await browser.send("POST", PAGE, number=phone.at(now + 30)))


async def test_a_session_alone_prints_nothing(office: Office) -> None:
    browser, sheet = await with_sheet(office)
    for typed in ("", "123", sheet[0]):
        refused = await browser.send("POST", PAGE, number=typed)
        assert (refused.status_code, codes_on(refused)) == (422, [])
    assert (await browser.send("POST", PAGE, colleague=ENTRY["id"])).status_code == 422
    assert (len(sheet), office.told) == (10, ["printed"])


async def test_no_codes_are_shown_unless_all_can_hear_of_it(office: Office) -> None:
    browser, phone, now = await set_up(office)
    office.is_full = True
    refused = await browser.send("POST", PAGE, number=phone.at(now + 30))
    assert (refused.status_code, codes_on(refused)) == (503, [])
    assert "You have none" in (await browser.send("GET", PAGE)).text


async def test_a_new_phone_counts_only_when_all_can_hear_of_it(office: Office) -> None:
    old, sheet = await with_sheet(office)
    browser = office.browser()
    await browser.type_code()
    phone = app_with(await browser.send("POST", number=sheet[0], new_phone="on"))
    office.is_full = True
    refused = await browser.type_number(phone.now())
    assert (refused.status_code, app_with(refused).secret) == (503, phone.secret)
    assert await old.roles(await old.send("GET")) == ["secretary"]
    office.is_full = False
    assert await browser.roles(await browser.type_number(phone.now())) == ["secretary"]
    assert (await old.roles(await old.send("GET")), office.told[1:]) == (None, ["new_phone"])


async def test_all_hear_once_of_the_phone_after_the_command_of_the_operator(office: Office) -> None:
    await set_up(office)
    CliRunner().invoke(app, ["new-phone", "--key-file", str(office.key_file), LI])
    office.is_full = True
    _, phone, now = await set_up(office)
    assert office.told == []
    office.is_full = False
    browser = office.browser()
    await browser.type_code()
    assert await browser.roles(await browser.type_number(phone.at(now + 30))) == ["secretary"]
    assert (office.told, list(office.key_file.parent.glob("ended-apps/*"))) == (["new_phone"], [])


async def test_two_printed_codes_are_not_enough(office: Office) -> None:
    _, sheet = await with_sheet(office)
    office.mails.refusals["DATA"] = "554 No"
    thief = office.browser()
    assert "printed codes" in (await thief.send("POST", address=LI)).text
    assert "must come from your phone" in (await thief.send("POST", code=sheet[0])).text
    refused = await thief.send("POST", number=sheet[1], new_phone="on")
    assert (refused.status_code, shows_secret(refused)) == (422, False)

    office.start(second_factor=False)
    await thief.send("POST", address=LI)
    assert (await thief.send("POST", code=sheet[1])).status_code == 422


async def test_strangers_have_few_guesses_and_do_not_block_the_officer(office: Office) -> None:
    own, sheet = await with_sheet(office)
    office.mails.refusals["DATA"] = "554 No"
    stranger = office.browser()
    for _ in range(MAILS_FROM_ONE_PLACE):
        await stranger.send("POST", address=LI)
        for _ in range(TRIES):
            await stranger.send("POST", code="0" * 12)
    assert (await stranger.send("POST", address=LI)).status_code == 429
    assert "no longer valid" in (await stranger.send("POST", code=sheet[0])).text
    await own.send("POST", address=LI)
    assert 'name="number"' in (await own.send("POST", code=sheet[0])).text

"""The built-in identity provider of an office with officers of each kind."""

from collections.abc import AsyncIterator
from pathlib import Path

import httpx
import pytest

from services.portal.api import Visitor
from services.signin.authenticators import authenticator_files, reset_authenticator
from services.signin.by_mail import create_provider
from tests.support.notifications.mailbox import mailbox
from tests.support.sign_in.provider_settings import LI, mail_settings
from tests.support.sign_in.second_factor import (
    SETTINGS_WITH_2FA,
    SignInBrowser,
    TwoFactorProvider,
    shows_secret,
    totp_from_page,
)

WANG = "wang@association.example"
COUNSEL = "counsel@law.example"
REPRESENTATIVE = "zhao@unit.example"


def officer(address: str, **fields: object) -> dict[str, object]:
    names = {"id": address, "name": address, "sub": address, "account": address}
    return names | {"status": "in_office", "roles": [], "departures": 0} | fields


class Office(TwoFactorProvider):
    """An identity provider with a mock membership API, which knows the ``officers``."""

    def __init__(self, *arguments) -> None:
        self.officers = {
            LI: officer(LI, roles=["secretary"], set_as=f"{LI} secretary"),
            WANG: officer(WANG, roles=["registrar"]),
            COUNSEL: officer(COUNSEL, only_case="cas_1"),
        }
        super().__init__(*arguments)

    def start(self, **changes: object) -> None:
        suite, api = SETTINGS_WITH_2FA.model_copy(update=changes), httpx.MockTransport(self._answer)
        self.app = create_provider(self.key_file, suite, mail_settings(self.mails.url), api)

    def _answer(self, request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/officers/self/codes":
            return httpx.Response(204)
        found = {
            "/v1/officers/self": self.officers.get(
                Visitor(request.headers.get("authorization", "").removeprefix("Bearer ")).sub
            ),
            "/v1/officers": {"items": list(self.officers.values())},
        }
        body = found.get(request.url.path)
        return httpx.Response(200, json=body) if body else httpx.Response(404, json={})

    def reset_2fa(self) -> None:
        reset_authenticator(authenticator_files(self.key_file.parent)[LI])

    async def signed_in(self, address: str) -> SignInBrowser:
        browser = self.browser()
        page = await browser.type_code(address)
        if shows_secret(page):
            await browser.type_number(totp_from_page(page).now())
        assert await is_signed_in(browser)
        return browser


@pytest.fixture
async def office(tmp_path: Path) -> AsyncIterator[Office]:
    async with mailbox() as mails:
        yield Office(tmp_path / "issuer.json", mails)


async def is_signed_in(browser: SignInBrowser) -> bool:
    return "code=" in (await browser.send("GET")).headers.get("location", "")

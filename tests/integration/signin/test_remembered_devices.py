"""A remembered device gets a limited token for our own pages, and is never a session."""

import time

import httpx
import jwt
import pytest

from services.portal.api import Visitor
from services.portal.sign_in.cookies import DEVICE_COOKIE, SESSION_COOKIE
from tests.support.sign_in.oauth_client import VERIFIER
from tests.support.sign_in.office import COUNSEL, REPRESENTATIVE, is_signed_in, office, officer
from tests.support.sign_in.provider_settings import LI, URL
from tests.support.sign_in.second_factor import SIGN_IN

__all__ = ["office"]

FOR_A_CIRCULAR = f"{SIGN_IN}&remembered=1"
FRONTEND = "https://app.association.cn"


async def sign_in(office, browser, address=REPRESENTATIVE, **box):
    """Sign in with a code, and come back after the session has expired."""
    await browser.send("POST", address=address)
    await browser.send("POST", code=office.mails.latest_code(address), **box)
    assert await is_signed_in(browser)
    browser.cookies.delete(SESSION_COOKIE)
    browser.restart()
    return browser


@pytest.fixture
async def phone(office):
    return await sign_in(office, office.browser(), remember="on")


async def token_for(browser, request=FOR_A_CIRCULAR):
    """Return the token that the browser gets without any input, or None."""
    response = await browser.send("GET", request)
    code = httpx.URL(response.headers.get("location", "")).params.get("code")
    if code is None:
        return None
    form = {"grant_type": "authorization_code", "code": code, "code_verifier": VERIFIER}
    return (await browser.send("POST", "/issuer/token", **form)).json()["access_token"]


def copy_of(office, phone, name=DEVICE_COOKIE):
    browser = office.browser()
    browser.cookies.set(name, phone.cookies[DEVICE_COOKIE])
    return browser


async def test_a_remembered_device_gets_a_limited_token_also_after_a_restart(office, phone):
    office.start()

    visitor = Visitor(await token_for(phone))

    assert (visitor.sub, visitor.is_remembered) == (REPRESENTATIVE, True)


async def test_it_is_remembered_for_30_days(phone):
    expiry = jwt.decode(phone.cookies[DEVICE_COOKIE], options={"verify_signature": False})["exp"]

    assert round((expiry - time.time()) / 86_400, 2) == 30


async def test_a_device_is_not_remembered_unless_the_box_is_ticked(office):
    assert await token_for(await sign_in(office, office.browser())) is None


async def test_the_box_is_not_ticked_at_first_and_stays_ticked_after_a_wrong_code(office):
    browser = office.browser()

    first = await browser.send("POST", address=REPRESENTATIVE)
    again = await browser.send("POST", code="0", remember="on")

    assert ['"remember" checked' in page.text for page in (first, again)] == [False, True]


@pytest.mark.parametrize("address", [LI, COUNSEL])
async def test_the_box_does_nothing_for_an_officer(office, address):
    office.start(second_factor=False)

    browser = await sign_in(office, office.browser(), address, remember="on")

    assert DEVICE_COOKIE not in browser.cookies


async def test_a_device_gets_nothing_once_its_owner_is_an_officer(office, phone):
    office.officers[REPRESENTATIVE] = officer(REPRESENTATIVE, roles=["mediator"])

    assert await token_for(phone) is None


@pytest.mark.parametrize("request_", [SIGN_IN, f"{FOR_A_CIRCULAR}&prompt=login"])
async def test_any_other_sign_in_asks_for_a_code(phone, request_):
    await token_for(phone)

    assert 'name="address"' in (await phone.send("GET", request_)).text


async def test_another_frontend_gets_no_token_for_it(office, phone):
    office.start(sign_in_origins=FRONTEND)

    page = await phone.send("GET", FOR_A_CIRCULAR.replace(URL, FRONTEND))

    assert 'name="address"' in page.text


async def test_its_cookie_is_no_session(office, phone):
    assert not await is_signed_in(copy_of(office, phone, SESSION_COOKIE))


@pytest.mark.parametrize("name", [DEVICE_COOKIE, SESSION_COOKIE])
async def test_its_cookie_does_not_open_the_connected_systems(office, phone, name):
    response = await copy_of(office, phone, name).send("GET", "/issuer/en/systems/mem_1")

    assert response.headers["location"] == "/sign-in?to=%2Fissuer%2Fen%2Fsystems%2Fmem_1"


async def test_its_token_is_refused_for_user_info(office, phone):
    headers = {"Authorization": f"Bearer {await token_for(phone)}"}

    async with httpx.AsyncClient(transport=httpx.ASGITransport(office.app), base_url=URL) as http:
        assert (await http.get("/issuer/userinfo", headers=headers)).status_code == 401


async def test_signing_out_revokes_it_with_its_copies_also_after_a_restart(office, phone):
    copy = copy_of(office, phone)

    await phone.send("GET", "/issuer/sign-out")
    office.start()

    assert DEVICE_COOKIE not in phone.cookies
    assert await token_for(copy) is None


async def test_it_is_revoked_when_another_person_signs_in_on_it(office, phone):
    copy = copy_of(office, phone)

    await sign_in(office, phone, "qian@unit.example")

    assert await token_for(copy) is None


@pytest.mark.parametrize("address", [REPRESENTATIVE, "qian@unit.example"])
async def test_the_box_is_ticked_only_for_the_owner_of_the_device(phone, address):
    form = await phone.send("POST", address=address)

    assert ('name="remember" checked' in form.text) is (address == REPRESENTATIVE)


async def test_it_is_revoked_when_its_owner_unticks_the_box(office, phone):
    copy = copy_of(office, phone)

    await sign_in(office, phone)

    assert await token_for(copy) is None


async def test_ticking_the_box_again_replaces_its_cookie(office, phone):
    copy = copy_of(office, phone)

    await sign_in(office, phone, remember="on")

    assert (bool(await token_for(phone)), await token_for(copy)) == (True, None)

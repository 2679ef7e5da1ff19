"""A representative connects the unit's own systems on a page of the sign-in provider, which calls the membership
API.
"""

import asyncio
import json
import re
from pathlib import Path

import httpx
import pytest
import pytest_asyncio
from pydantic import SecretStr
from starlette.applications import Starlette

from deploy.demo.caller import auth_headers
from services.notifications.settings import NotificationsSettings
from services.portal.sign_in.cookies import SESSION_COOKIE
from services.signin.by_mail import create_provider
from shared.contracts.membership import RepresentativeAppointed
from tests.support.membership.office import MembershipOffice, Unit
from tests.support.suite import SUITE, issuer

MAIL = NotificationsSettings(
    smtp_url=SecretStr("smtp://127.0.0.1:1"), mail_from="office@association.example"
)
GRANT = {"grant_type": "client_credentials"}


@pytest.fixture
def provider(office: MembershipOffice, tmp_path: Path) -> Starlette:
    """The sign-in provider, configured as in a deployment, with the key that the service trusts."""
    return make_provider(office, tmp_path)


def make_provider(office: MembershipOffice, folder: Path) -> Starlette:
    key = folder / "issuer.json"
    key.write_text(json.dumps(issuer._jwk))
    return create_provider(key, SUITE, MAIL, httpx.ASGITransport(office.app.app))


def browser_of(provider: Starlette, person: str = "") -> httpx.AsyncClient:
    """Return an HTTP client in which ``person``, if given, is signed in at the provider."""
    cookies = {SESSION_COOKIE: issuer.sign_proof(person, 3600)} if person else {}
    return httpx.AsyncClient(
        transport=httpx.ASGITransport(provider), base_url=SUITE.public_url, cookies=cookies
    )


def page_of(unit: Unit, language: str = "en") -> str:
    return f"/issuer/{language}/systems/{unit.member_id}"


def form_in(page: httpx.Response, name: str) -> dict[str, str]:
    """Return the page's form data for connecting a system called ``name``."""
    (key,) = re.findall(r'name="key" value="([^"]+)"', page.text)
    return {"key": key, "name": name}


def credential_in(page: httpx.Response) -> tuple[str, str]:
    """Return the client ID and secret shown on the page."""
    id, secret = re.findall(r"<dt>client_\w+</dt>\s*<dd>\s*<code>([^<]+)", page.text)
    return id, secret


def disconnect_values(page: httpx.Response) -> list[str]:
    """Return the mandate ids in the links that disconnect the listed systems."""
    return re.findall(r"/representatives/(\w+)/removal", page.text)


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: MembershipOffice) -> Unit:
    """A member with an unused system that was appointed through the API. Its subject looks like a file path."""
    unit = await office.member()
    by_hand = {"kind": "machine", "name": "OA", "subject": {"sub": "../issuer.json"}}
    await office.chair(unit).post(
        f"{unit.path}/representatives", {**by_hand, "scopes": ["circulars"]}, expect=201
    )
    return unit


async def connect_system(provider: Starlette, unit: Unit) -> httpx.Response:
    """Connect a system as the legal representative, and return the page with its credential."""
    async with browser_of(provider, unit.chair) as chair:
        form = form_in(await chair.get(page_of(unit)), "Office")
        return await chair.post(page_of(unit), data=form)


async def fetch_token(provider: Starlette, credential: tuple[str, str]) -> str:
    async with browser_of(provider) as system:
        answer = await system.post("/issuer/token", data=GRANT, auth=credential)
    token: str = answer.json()["access_token"]
    return token


@pytest.mark.slow
async def test_credential_is_shown_only_when_the_system_is_connected(
    provider: Starlette, unit: Unit
) -> None:
    connected = await connect_system(provider, unit)

    credential = credential_in(connected)
    assert f"curl --user '{':'.join(credential)}'" in connected.text
    assert f"{SUITE.public_url}/issuer/token" in connected.text

    async with browser_of(provider, unit.chair) as chair:
        listed = await chair.get(page_of(unit))
    assert listed.text.count("Not used yet") == 2, "both systems are listed"
    assert credential[1] not in listed.text, "the secret is shown once"


@pytest.mark.slow
async def test_token_of_a_system_has_a_machine_mandate_for_circulars_only(
    office: MembershipOffice, provider: Starlette, unit: Unit
) -> None:
    credential = credential_in(await connect_system(provider, unit))

    token = await fetch_token(provider, credential)

    mandates = await office.app.http.get("/v1/mandates", headers=auth_headers(token))
    (mandate,) = mandates.json()["items"]
    assert mandate["kind"] == "machine"
    assert mandate["scopes"] == ["circulars"]


@pytest.mark.slow
async def test_secret_of_a_system_is_no_session_cookie(provider: Starlette, unit: Unit) -> None:
    _, secret = credential_in(await connect_system(provider, unit))

    async with browser_of(provider) as system:
        system.cookies.set(SESSION_COOKIE, secret)
        page = await system.get(page_of(unit))

    assert page.headers["location"].startswith("/sign-in")


@pytest.mark.slow
async def test_last_use_of_a_system_is_shown_after_a_restart(
    office: MembershipOffice, provider: Starlette, unit: Unit, tmp_path: Path
) -> None:
    await fetch_token(provider, credential_in(await connect_system(provider, unit)))

    restarted_provider = make_provider(office, tmp_path)

    async with browser_of(restarted_provider, unit.chair) as chair:
        text = (await chair.get(page_of(unit, "zh"))).text
    assert re.search(r"年\d+月\d+日 \d\d:\d\d", text)
    assert text.count("尚未使用") == 1, 'only the other system is "not used yet"'


async def remove(office: MembershipOffice, unit: Unit, mandate_id: str) -> None:
    await office.app.as_(unit.chair).post(f"{unit.path}/representatives/{mandate_id}/removal")


async def disconnect(office: MembershipOffice, provider: Starlette, unit: Unit) -> None:
    """Disconnect the system that ``connect_system`` has added."""
    async with browser_of(provider, unit.chair) as chair:
        _, mandate_id = disconnect_values(await chair.get(page_of(unit)))
    await remove(office, unit, mandate_id)


@pytest.mark.slow
async def test_a_disconnected_system_is_no_longer_listed(
    office: MembershipOffice, provider: Starlette, unit: Unit
) -> None:
    client_id, _ = credential_in(await connect_system(provider, unit))

    await disconnect(office, provider, unit)

    async with browser_of(provider, unit.chair) as chair:
        assert client_id not in (await chair.get(page_of(unit))).text


@pytest.mark.slow
async def test_a_disconnected_system_gets_no_new_token(
    office: MembershipOffice, provider: Starlette, unit: Unit
) -> None:
    credential = credential_in(await connect_system(provider, unit))
    await fetch_token(provider, credential)

    await disconnect(office, provider, unit)

    async with browser_of(provider) as system:
        refused = await system.post("/issuer/token", data=GRANT, auth=credential)
    assert (refused.status_code, refused.json()) == (401, {"error": "invalid_client"})
    assert refused.headers["www-authenticate"] == 'Basic realm="gongyue"'


@pytest.mark.slow
async def test_the_last_token_of_a_disconnected_system_has_no_mandate(
    office: MembershipOffice, provider: Starlette, unit: Unit
) -> None:
    token = await fetch_token(provider, credential_in(await connect_system(provider, unit)))

    await disconnect(office, provider, unit)

    mandates = await office.app.http.get("/v1/mandates", headers=auth_headers(token))
    assert mandates.json()["items"] == []


async def assert_events_differ_only_in_reads_all(office: MembershipOffice) -> None:
    """The events are hashed, so the field is left out unless it is true."""
    events = (await office.published_events(RepresentativeAppointed))[-3:]
    assert [event.data["scopes"] for event in events] == [["circulars"]] * 3
    assert [event.data.get("reads_all") for event in events] == [None, True, None]


async def double_click(provider: Starlette, unit: Unit, button: str) -> None:
    """Press the button of the unit's only system twice, as the legal representative."""
    async with browser_of(provider, unit.chair) as chair:
        page = await chair.get(page_of(unit))
        (id,) = re.findall(f'name="{button}" value="([^"]+)"', page.text)
        for _ in range(2):
            assert (await chair.post(page_of(unit), data={button: id})).status_code == 303


async def test_changing_a_systems_read_access_keeps_its_credential_and_its_published_scopes(
    office: MembershipOffice, provider: Starlette
) -> None:
    unit = await office.member()
    credential = credential_in(await connect_system(provider, unit))

    for button, may_read in (("allow", ["cases", "circulars", "vote"]), ("limit", ["circulars"])):
        await double_click(provider, unit, button)

        token = await fetch_token(provider, credential)
        me = await office.app.http.get("/v1/me", headers=auth_headers(token))
        assert [mandate["may_read"] for mandate in me.json()["mandates"]] == [may_read]

    await assert_events_differ_only_in_reads_all(office)


@pytest.mark.slow
async def test_a_form_that_is_sent_twice_connects_one_system(
    office: MembershipOffice, provider: Starlette
) -> None:
    unit = await office.member()
    async with browser_of(provider, unit.chair) as chair:
        form = form_in(await chair.get(page_of(unit)), "Office")

        pages = await asyncio.gather(*(chair.post(page_of(unit), data=form) for _ in range(2)))

        first, second = map(credential_in, pages)
        assert first[0] == second[0], "both pages show the same client ID"
        for credential in (first, second):  # whichever page the browser shows
            answer = await chair.post("/issuer/token", data=GRANT, auth=credential)
            assert answer.status_code == 200
        assert await count_systems(office) == 1


@pytest.mark.slow
async def test_resending_an_old_form_does_not_reconnect_a_disconnected_system(
    office: MembershipOffice, provider: Starlette
) -> None:
    """The form identifies the system, so a connected system with the same name makes no difference."""
    unit = await office.member()
    async with browser_of(provider, unit.chair) as chair:
        form = form_in(await chair.get(page_of(unit)), "Office")
        await chair.post(page_of(unit), data=form)
        listed = await chair.get(page_of(unit))
        await chair.post(page_of(unit), data=form_in(listed, "Office"))  # the same name
        await remove(office, unit, disconnect_values(listed)[0])

        again = await chair.post(page_of(unit), data=form)

        assert (again.status_code, "client_secret" in again.text) == (409, False)
        assert "This system was disconnected" in again.text
        assert await count_systems(office) == 2, "no third system was appointed"


@pytest.mark.slow
async def test_connecting_a_system_requires_permission_to_appoint_representatives(
    office: MembershipOffice, provider: Starlette
) -> None:
    unit, other = await office.member(), await office.member()
    deputy = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "deputy"}}
    await office.chair(unit).post(
        f"{unit.path}/representatives", {**deputy, "scopes": ["vote", "circulars"]}, expect=201
    )
    form = {"key": "k", "name": "Office"}

    for person, status in (("deputy", 403), (other.chair, 403), ("stranger", 403)):
        async with browser_of(provider, person) as browser:
            for page in (
                await browser.get(page_of(unit)),
                await browser.post(page_of(unit), data=form),
            ):
                assert page.status_code == status, person
                assert "This page is not available" in page.text
                assert "client_secret" not in page.text

    assert await count_systems(office) == 0


@pytest.mark.slow
async def test_anonymous_visitor_must_sign_in_to_connect_a_system(
    office: MembershipOffice, provider: Starlette
) -> None:
    unit = await office.member()
    form = {"key": "k", "name": "Office"}

    async with browser_of(provider) as anonymous:
        answer = await anonymous.post(page_of(unit), data=form)
        assert answer.headers["location"].startswith("/sign-in?to=%2Fissuer%2Fen%2Fsystems")

    assert await count_systems(office) == 0


@pytest.mark.slow
async def test_form_from_another_site_connects_no_system(
    office: MembershipOffice, provider: Starlette
) -> None:
    unit = await office.member()
    form = {"key": "k", "name": "Office"}

    async with browser_of(provider, unit.chair) as chair:
        foreign = {"Sec-Fetch-Site": "cross-site"}
        answer = await chair.post(page_of(unit), data=form, headers=foreign)
        assert answer.status_code == 403
        assert "client_secret" not in answer.text

    assert await count_systems(office) == 0


@pytest.mark.slow
async def test_rejected_appointment_shows_an_error_and_issues_no_credential(
    office: MembershipOffice, provider: Starlette
) -> None:
    unit = await office.member()
    async with browser_of(provider, unit.chair) as chair:
        form = form_in(await chair.get(page_of(unit)), "长" * 201)
        page = await chair.post(page_of(unit), data=form)
        assert (page.status_code, "client_secret" in page.text) == (422, False)
        assert 'role="alert"' in page.text
        assert f'value="{form["name"]}"' in page.text
    never_appointed = f"system-{'0' * 32}"
    credential = (never_appointed, issuer.sign_proof(never_appointed, 3600))
    async with browser_of(provider) as system:
        answer = await system.post("/issuer/token", data=GRANT, auth=credential)
        assert answer.status_code == 401


@pytest.mark.slow
async def test_token_endpoint_returns_503_while_the_api_is_down(tmp_path: Path) -> None:
    def network(_: httpx.Request) -> httpx.Response:
        raise httpx.ConnectError("no gateway")

    (tmp_path / "issuer.json").write_text(json.dumps(issuer._jwk))
    provider = create_provider(tmp_path / "issuer.json", SUITE, MAIL, httpx.MockTransport(network))
    async with browser_of(provider) as system:
        credential = ("system-1", issuer.sign_proof("system-1", 3600))
        answer = await system.post("/issuer/token", data=GRANT, auth=credential)
        assert answer.status_code == 503


async def count_systems(office: MembershipOffice) -> int:
    """Count all systems that were ever appointed as representatives."""
    appointed = await office.published_events(RepresentativeAppointed)
    return sum(one.data["kind"] == "machine" for one in appointed)

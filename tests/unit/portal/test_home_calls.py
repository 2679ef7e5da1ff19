"""The home page asks the API only for what it shows."""

import httpx
import pytest

from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from shared.kernel.actor import Role
from tests.support.pages.agendas import agenda_with_item
from tests.support.pages.portal_app import portal_browser
from tests.support.suite import token


async def calls_for(*roles, then=None) -> list[httpx.URL]:
    """Open the home page while the agenda is full of items with this ``then``, and return the API calls."""
    calls = []

    def api(request: httpx.Request) -> httpx.Response:
        calls.append(request.url)
        if request.url.path != "/v1/membership-agenda":
            return httpx.Response(404, json={"code": "not_found"})
        full = agenda_with_item("applications/app_1", has_more=True, then=then)
        return httpx.Response(200, json=full.model_dump(mode="json"))

    async with portal_browser(api, {ACCESS_TOKEN_COOKIE: token("person", *roles)}) as browser:
        assert (await browser.get("/en/")).status_code == 200
    return calls


@pytest.mark.parametrize(("then", "reads"), [(None, 1), ("waiting", 2), ("second_officer", 2)])
async def test_a_full_agenda_is_read_again_only_if_it_has_overdue_tasks(then, reads):
    calls = await calls_for(Role.REGISTRAR, then=then)
    assert sum(call.path == "/v1/membership-agenda" for call in calls) == reads


async def test_a_registrar_reads_only_the_terminations_that_await_approval():
    (call,) = (call for call in await calls_for(Role.REGISTRAR) if call.path == "/v1/endings")
    assert call.params["awaits_registrar"] == "true"


async def test_the_link_to_more_approvals_lists_only_the_members_that_await_one():
    calls = []

    def api(request: httpx.Request) -> httpx.Response:
        calls.append(request.url)
        return httpx.Response(404, json={"code": "not_found"})

    cookies = {ACCESS_TOKEN_COOKIE: token("person", Role.REGISTRAR)}
    async with portal_browser(api, cookies) as browser:
        await browser.get("/en/members?awaits_registrar=true")
    (call,) = (call for call in calls if call.path == "/v1/members")
    assert call.params.get("awaits_registrar") == "true"


async def test_a_guests_applications_are_read_once():
    assert sum(call.path == "/v1/applications" for call in await calls_for()) == 1

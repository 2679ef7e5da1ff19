"""What the pages say about replies that go to a department (Art. 19)."""

import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.notifications.consultations import forward_replies, replied_consultation
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite):
    async with association(suite, 1) as scenario:
        yield scenario


async def test_the_secretary_sees_on_a_correction_what_was_passed_on_before(suite, scenario):
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    path = await replied_consultation(scenario)
    await forward_replies(scenario, path, "通信管理局")
    original = latest = await secretary.api.get(path)
    for _ in range(2):
        draft = await secretary.api.act(latest, "correction", {}, 201)
        latest = await secretary.api.act(draft, "issue")

    page = await secretary.html(page_of(latest))
    form = await secretary.html(f"{page_of(latest)}/forwarding")

    assert "Passed on to 通信管理局" in page
    assert f"{page_of(original)}/forwardings/1/in-error" in page
    assert "Passed on to 通信管理局" in form


async def test_the_reply_form_does_not_promise_that_a_reply_stays_with_the_office(suite, scenario):
    member = PortalClient.of_unit(suite, scenario.units[0])
    circular_id = (await replied_consultation(scenario)).rpartition("/")[2]
    (notice,) = await member.api.list_all(f"/v1/inbox?about_id={circular_id}")

    form = await member.html(f"/inbox/{notice['id']}/reply")

    assert "Other members cannot see it, but the secretariat may pass it on" in form

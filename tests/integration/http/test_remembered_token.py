"""The token of a remembered device reads and answers circulars, and does nothing else."""

import re

import pytest

from tests.support.checks.openapi_checks import document_of
from tests.support.eventually import eventually
from tests.support.requests.registry import REQUESTS
from tests.support.requests.world import Who

pytestmark = pytest.mark.asyncio(loop_scope="session")

ACCEPTING = {
    "membership": {"read_me", "report_sign_in", "list_mandates"},
    "notifications": {
        *("list_inbox", "count_inbox", "mark_all_read", "read_notice", "read_original"),
        *("mark_notice_read", "acknowledge_notice"),
        *("reply_to_notice", "add_reply_file", "download_reply_file"),
        *("list_circulars", "read_circular"),
        *("list_circular_documents", "download_circular_document"),
    },
    "cases": set(),
    "amendments": set(),
}


async def test_all_other_operations_answer_it_as_they_answer_the_public(world):
    accepting = {service: set() for service in world.apps}
    for service, app in world.apps.items():
        for template, operations in document_of(app)["paths"].items():
            path = re.sub(r"{[^}]*}", "1", template)
            for method, operation in operations.items():
                remembered = await world.remembered(Who.FULL).request(method.upper(), path)
                public = await world.as_(Who.PUBLIC).request(method.upper(), path)
                if remembered.status_code != public.status_code:
                    accepting[service].add(operation["operationId"])

    assert accepting == ACCEPTING


@pytest.mark.slow
@pytest.mark.parametrize(
    "operation", sorted((service, name) for service in ACCEPTING for name in ACCEPTING[service])
)
async def test_a_listed_operation_succeeds_with_it(world, operation):
    request = await REQUESTS[operation](world)

    response = await world.remembered(Who.FULL).request(
        request.method, request.path, request.json, content=request.content, headers=request.headers
    )

    assert response.is_success, response.text


async def test_a_public_operation_does_not_show_it_what_a_representative_sees(world):
    path = f"/v1/members/{world.own}"

    assert (await world.as_(Who.FULL).get(path))["details"]
    assert (await world.remembered(Who.FULL).get(path))["details"] is None


async def test_it_has_no_roles(world):
    assert (await world.remembered(Who.SECRETARY).get("/v1/me"))["roles"] == []


async def test_it_does_not_learn_of_the_persons_applications_and_requests(world):
    assert (await world.remembered(Who.FULL).get("/v1/me?summary=true"))["summary"] is None


async def unread_notice_of_a_case(world):
    """Have the member file a report, and return the notice that it gets."""
    await world.as_(Who.FULL).post("/v1/inbox/read")
    await world.send(await REQUESTS["cases", "file_report"](world))

    async def unread():
        return await world.as_(Who.FULL).list_all("/v1/inbox?category=case&unread=true")

    return (await eventually(unread))[0]


async def test_the_notice_of_a_case_is_neither_listed_nor_counted_nor_opened_nor_marked(world):
    device = world.remembered(Who.FULL)
    path = f"/v1/inbox/{(await unread_notice_of_a_case(world))['id']}"

    assert await device.list_all("/v1/inbox?category=case") == []
    assert (await device.post("/v1/inbox/read"))["unread"] == 0
    await device.get(path, expect=404)
    await device.get(f"{path}/original", expect=404)
    await device.post(f"{path}/read", expect=404)
    await device.post(f"{path}/acknowledgement", expect=404)
    assert (await world.as_(Who.FULL).get(path))["read_at"] is None


async def test_it_lists_a_circular_with_its_reminder(world):
    circular = await world.circular("issue", acknowledgement_required=True)
    await world.as_(Who.SECRETARY).act(circular, "reminder")

    async def has_both():
        notices = await world.remembered(Who.FULL).list_all(f"/v1/inbox?about_id={circular['id']}")
        return len(notices) == 2

    await eventually(has_both)

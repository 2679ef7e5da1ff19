"""Check each operation against the permission table in ``authority`` and against the OpenAPI document.

Every kind of caller is tested. Creating the test data takes most of the time, so all checks of an operation share the
same data.
"""

import re
from collections.abc import Iterable
from dataclasses import replace
from typing import Any

import httpx
import pytest
import pytest_asyncio
from starlette.routing import Route

from shared.http.access.rules import Access
from shared.http.app_state import service_state
from shared.kernel.actor import Actor
from tests.integration.http.api_documents import check_response, documents_of
from tests.integration.http.authority import AUTHORITY, row_of
from tests.support.checks.openapi_checks import document_of
from tests.support.requests.joining import EMAIL_SIGN_IN_OPERATIONS
from tests.support.requests.registry import REQUESTS, SAMPLE, Operation
from tests.support.requests.text import FOUNDING_OPERATIONS
from tests.support.requests.world import Request, Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")

ID = re.compile(r"(?<=_)[0-9a-f]{32}")
REQUEST_ID = re.compile(rb',"request_id":"[^"]+"')
MEMBER_OPERATIONS = [
    operation
    for operation in REQUESTS
    if row_of(operation)[Who.LEGAL] == 422  # the request must specify a member
    and row_of(operation)[Who.LEFT] == 403
    and operation[0] != "cases"  # a unit that left can still act in its own matters
    and operation[1] != "retract_withdrawal"  # and can retract its withdrawal on the same day
]


async def status_mismatches(
    world: World, operation: Operation, callers: Iterable[Who]
) -> list[str]:
    """Return a message for each of the ``callers`` whose response status differs from the permission table.

    Each request that is expected to change data gets fresh data.
    """
    fresh, expected = REQUESTS[operation], row_of(operation)
    shared, found = await fresh(world), []
    for who in callers:
        acts = expected[who] < 400 and shared.method != "GET"
        answer = await world.send(await fresh(world) if acts else shared, who)
        if answer.status_code != expected[who]:
            found.append(mismatch_message(answer, who, expected[who]))
    return found


def mismatch_message(answer: httpx.Response, who: Who, expected: int) -> str:
    sent = f"{answer.request.method} {answer.request.url.path} by {who}"
    return f"{sent}: expected {expected}, got {answer.status_code}: {answer.text[:300]}"


def documented_operations(world: World) -> set[Operation]:
    """Return all operations in the OpenAPI documents."""
    return {
        (service, operation["operationId"].removesuffix(f"_of_{service}"))
        for service, app in world.apps.items()
        for path in document_of(app)["paths"].values()
        for operation in path.values()
    }


async def test_every_operation_has_a_permission_row_and_a_sample_request(world: World) -> None:
    operations = documented_operations(world)
    assert set(REQUESTS) == operations
    assert set(AUTHORITY) == {name for _, name in operations}


async def test_operation_ids_are_unique_over_all_services(world: World) -> None:
    """Unique ids allow generating one client from all documents together."""
    ids = [
        operation["operationId"]
        for app in world.apps.values()
        for path in document_of(app)["paths"].values()
        for operation in path.values()
    ]
    assert len(set(ids)) == len(ids)


async def test_no_route_is_undocumented(world: World) -> None:
    for service, app in world.apps.items():
        routers = service_state(app).service.all_routers()
        declared = {(service, route.name) for router in routers for route in router.routes}
        assert len(declared) > 10
        assert declared == {known for known in documented_operations(world) if known[0] == service}
        plain = {route.path for route in app.routes if type(route) is Route}
        assert plain == {"/livez", "/readyz", "/metrics"}


@pytest_asyncio.fixture(loop_scope="session", scope="module")
async def documents(world: World) -> dict[str, Any]:
    return documents_of(world)


@pytest.mark.parametrize(
    "operation",
    [
        pytest.param(operation, marks=() if operation in SAMPLE else pytest.mark.slow)
        for operation in REQUESTS
    ],
    ids=".".join,
)
async def test_operation_rejects_unauthorized_callers_and_gives_others_the_documented_response(
    world: World, documents: dict[str, Any], operation: Operation
) -> None:
    request = await REQUESTS[operation](world)

    await check_rejected_callers(world, operation, request)
    if operation in MEMBER_OPERATIONS:
        await check_former_member(world, operation, request)
    await check_accepted_callers(world, documents, operation, request)


async def check_accepted_callers(
    world: World, documents: dict[str, Any], operation: Operation, request: Request
) -> None:
    """Check the sample request against the OpenAPI document, and one caller for each success status in the table."""
    expected = row_of(operation)
    accepted = {status: who for who, status in expected.items() if status < 400}
    if operation not in FOUNDING_OPERATIONS | EMAIL_SIGN_IN_OPERATIONS:
        answer = await world.send(request)
        assert answer.is_success, answer.text
        check_response(documents, operation, answer)
        if accepted.get(answer.status_code) is request.by:
            del accepted[answer.status_code]

    for status, who in accepted.items():
        again = request if request.method == "GET" else await REQUESTS[operation](world)
        answer = await world.send(again, who)
        assert answer.status_code == status, mismatch_message(answer, who, status)


async def check_rejected_callers(world: World, operation: Operation, request: Request) -> None:
    """Check that each unauthorized caller gets the error status in the permission table.

    A hidden resource must return the same body and headers as a missing one, so that nothing reveals that it exists.
    """
    refused = {who: status for who, status in row_of(operation).items() if status >= 400}
    absent = await not_found_response(world, request) if 404 in refused.values() else ()
    for who, status in refused.items():
        answer = await world.send(request, who)
        assert answer.status_code == status, mismatch_message(answer, who, status)
        assert status != 404 or comparable(answer) == absent, who


async def not_found_response(world: World, request: Request) -> tuple[Any, ...]:
    """Return the response that an authorized caller gets for a resource that does not exist."""
    path = request.path.partition("?")[0]  # an id in the query is only a filter
    elsewhere = ID.sub("f" * 32, request.path) if ID.search(path) else f"{path}/nothing/here"
    return comparable(await world.send(replace(request, path=elsewhere, own="")))


async def check_former_member(world: World, operation: Operation, request: Request) -> None:
    """Check that the representative of a former member cannot act for that unit."""
    path = request.path.replace(request.own or world.own, world.left)
    answer = await world.send(
        Request(request.method, path, Who.LEFT, request.json, headers=request.headers)
    )
    expected = (409, "not_member") if operation[1] == "withdraw" else (403, "no_mandate")
    assert (answer.status_code, answer.json()["code"]) == expected


@pytest.mark.soak
@pytest.mark.parametrize(
    "operation",
    # A claim would give the unrelated caller a mandate, which changes the responses to all later requests.
    [operation for operation in REQUESTS if operation[1] != "claim_membership"],
    ids=".".join,
)
async def test_every_caller_gets_the_status_in_the_table(
    world: World, operation: Operation
) -> None:
    found = await status_mismatches(world, operation, Who)
    assert not found, "\n".join(found)


async def test_mandate_of_another_unit_is_not_found_under_the_callers_unit(world: World) -> None:
    registrar, full = world.as_(Who.REGISTRAR), world.as_(Who.FULL)
    (foreign,) = (await registrar.get(f"/v1/members/{world.other}/representatives"))["items"]
    path = f"/v1/members/{world.own}/representatives/{foreign['id']}"
    assert (await full.request("GET", path)).status_code == 404
    assert (await full.request("POST", f"{path}/removal")).status_code == 404


async def test_details_of_a_member_are_not_public(world: World) -> None:
    shown = await world.as_(Who.PUBLIC).get(f"/v1/members/{world.own}")
    assert shown["details"] is None


async def test_application_is_hidden_from_a_third_party(world: World) -> None:
    application = await world.application()
    await world.caller("third.party").get(f"/v1/applications/{application['id']}", expect=404)


async def test_routes_without_access_control_are_detected(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def let_in(_access: Access, _request: object, caller: Actor, _find: object) -> Actor:
        return caller

    monkeypatch.setattr(Access, "check", let_in)
    for operation in (("notifications", "issue_circular"), ("membership", "read_import")):
        request = await REQUESTS[operation](world)
        with pytest.raises(AssertionError, match=r"expected 40\d, got 20\d"):
            await check_rejected_callers(world, operation, request)


def comparable(answer: httpx.Response) -> tuple[Any, ...]:
    """Return a response's status, headers and body without the request id, which unrecorded routes do not send."""
    but = {"x-request-id", "content-length"}
    headers = {name: value for name, value in answer.headers.items() if name not in but}
    return answer.status_code, headers, REQUEST_ID.sub(b"", answer.content)

"""A member's webhook endpoints: creating, filtering, changing, disabling and deleting them."""

import json
from datetime import timedelta
from typing import Any

import pytest
from httpx import Response

from deploy.demo.caller import Caller
from services.notifications.endpoints.domain.endpoint import MAX_ENDPOINTS_PER_MEMBER
from shared.kernel.actor import Scope
from tests.support.notifications.circulars import to_members
from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
    Owners,
    answering,
    owners_of,
    path_of,
    webhook_body,
)
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import echo_challenge
from tests.support.suite import status_and_code

HOUR = timedelta(hours=1)
CHANGED = "membership.member.particulars_changed.v1"


async def test_a_new_endpoint_is_returned_with_its_normalized_url_and_defaults(
    office: NotificationsOffice,
) -> None:
    api = office.as_member(await office.add_member())
    body = {"target_url": "HTTP://Hooks.Unit.Example:80?a=1", "description": "生产环境"}

    response = await api.request("POST", "/v1/webhook-endpoints", body, expect=201)

    endpoint = response.json()
    assert response.headers["location"] == endpoint["url"]
    assert endpoint["target_url"] == "http://hooks.unit.example/?a=1"
    assert endpoint["description"] == "生产环境"
    assert endpoint["event_types"] == []
    assert endpoint["allowed_actions"] == ["change", "secret-rotation", "enabling", "disabling"]
    stored = await api.request("GET", path_of(endpoint), expect=200)
    assert stored.headers["etag"].startswith('"1-'), "a new endpoint has version 1"


async def test_only_the_create_response_contains_the_secret(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    body = {"target_url": "HTTP://Hooks.Unit.Example:80?a=1", "description": "生产环境"}

    response = await api.request("POST", "/v1/webhook-endpoints", body, expect=201)

    endpoint = response.json()
    assert response.headers["cache-control"] == "no-store"
    assert endpoint["secret"].startswith("whsec_")

    stored = await api.request("GET", path_of(endpoint), expect=200)
    shown_once = {"secret", "former_secrets_until"}
    assert stored.json() == {k: v for k, v in endpoint.items() if k not in shown_once}
    assert (await api.get("/v1/webhook-endpoints"))["items"] == [stored.json()]


async def register_with_the_same_key(api: Caller) -> Response:
    body, key = {"target_url": "http://hooks.unit.example/"}, {"Idempotency-Key": "once"}
    return await api.request("POST", "/v1/webhook-endpoints", body, headers=key)


async def assert_the_secret_is_not_stored_for_the_replay(
    office: NotificationsOffice, first: Response
) -> None:
    stored = await office.scalar("SELECT t::text FROM idempotency_keys t WHERE body = ''")
    assert first.json()["secret"].removeprefix("whsec_") not in stored


async def assert_a_retry_after_the_deletion_is_refused(api: Caller, first: Response) -> None:
    await api.request("DELETE", path_of(first.json()), expect=204)

    late = await register_with_the_same_key(api)
    assert (late.status_code, late.json()["code"]) == (409, "secret_replaced")


async def test_a_retried_registration_returns_the_same_endpoint_and_secret_until_it_is_deleted(
    office: NotificationsOffice,
) -> None:
    api = office.as_member(await office.add_member())

    first, second, third = [await register_with_the_same_key(api) for _ in range(3)]

    assert first.json() == second.json() == third.json()
    assert (second.status_code, second.headers["location"]) == (201, first.headers["location"])
    assert second.headers["idempotency-replayed"] == "true"
    assert second.headers["cache-control"] == "no-store"
    assert len((await api.get("/v1/webhook-endpoints"))["items"]) == 1
    await assert_the_secret_is_not_stored_for_the_replay(office, first)
    await assert_a_retry_after_the_deletion_is_refused(api, first)


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("ftp://hooks.unit.example/", "scheme"),
        ("http://user@hooks.unit.example/", "credentials"),
        ("http://hooks.unit.example/#here", "fragment"),
        ("http://127.1/", "ip_literal"),
        ("http://hooks.unit.example:0/", "port"),
        ("http://h/" + "x" * 2048, "length"),
    ],
)
async def test_a_forbidden_url_is_refused_with_the_reason(
    office: NotificationsOffice, url: str, reason: str
) -> None:
    api = office.as_member(await office.add_member())
    answer = await api.request("POST", "/v1/webhook-endpoints", {"target_url": url})
    assert status_and_code(answer) == (422, "target_refused")
    assert answer.json()["reason"] == reason
    assert url not in answer.text


async def test_unknown_event_types_are_refused_with_pointers(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    endpoint = await api.post(
        "/v1/webhook-endpoints", {"target_url": "http://hooks.unit.example/"}, expect=201
    )
    wanted = {"event_types": ["membership.*", "audits.*", "*"]}

    for method, path, body in (
        ("POST", "/v1/webhook-endpoints", {"target_url": endpoint["target_url"], **wanted}),
        ("PATCH", path_of(endpoint), wanted),
    ):
        response = await api.request(method, path, body)
        assert status_and_code(response) == (422, "event_type_unknown")
        assert [error["pointer"] for error in response.json()["errors"]] == [
            "/event_types/1",
            "/event_types/2",
        ]

    # The refused change has left the endpoint as it was.
    assert await api.get(path_of(endpoint)) == {
        field: endpoint[field] for field in await api.get(path_of(endpoint))
    }


@pytest.mark.parametrize(
    "body",
    [
        {"target_url": None},
        {"target_url": 5},
        {"event_types": None},
        {"event_types": "membership.*"},
        {"event_types": ["x"] * 51},
        {"description": "x" * 201},
        {"secret": "whsec_AAAA"},
        {"status": "active"},
    ],
)
async def test_an_invalid_change_is_refused(
    office: NotificationsOffice, body: dict[str, Any]
) -> None:
    api = office.as_member(await office.add_member())
    made = await api.post(
        "/v1/webhook-endpoints", {"target_url": "http://hooks.unit.example/"}, expect=201
    )
    assert status_and_code(await api.request("PATCH", path_of(made), body)) == (
        422,
        "invalid_request",
    )


async def test_a_change_affects_only_the_fields_that_it_sends(
    office: NotificationsOffice,
) -> None:
    api = office.as_member(await office.add_member())
    body = {
        "target_url": "http://hooks.unit.example/",
        "description": "生产环境",
        "event_types": ["membership.*"],
    }
    endpoint = await api.post("/v1/webhook-endpoints", body, expect=201)

    unchanged = (await api.request("PATCH", path_of(endpoint), {}, expect=200)).json()
    assert unchanged["version"] == endpoint["version"]

    changed = (
        await api.request("PATCH", path_of(endpoint), {"event_types": []}, expect=200)
    ).json()
    assert changed["description"] == "生产环境"
    assert changed["event_types"] == []

    changed = (
        await api.request("PATCH", path_of(endpoint), {"description": None}, expect=200)
    ).json()
    assert changed["description"] is None
    assert changed["version"] == 3, "only the two real changes count"


async def test_an_eleventh_endpoint_is_refused(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    api, body = office.as_member(unit), {"target_url": "http://hooks.unit.example/"}
    for count in range(MAX_ENDPOINTS_PER_MEMBER):
        await office.set_clock_offset(HOUR * (count // 4))
        made = await api.post("/v1/webhook-endpoints", body, expect=201)
    await office.set_clock_offset(HOUR * 5)
    answer = await api.request("POST", "/v1/webhook-endpoints", body)
    assert status_and_code(answer) == (409, "too_many_endpoints")
    assert answer.json()["most"] == MAX_ENDPOINTS_PER_MEMBER
    await api.request("DELETE", path_of(made), expect=204)
    await api.post("/v1/webhook-endpoints", body, expect=201)


@pytest.mark.slow
async def test_each_endpoint_gets_only_the_event_types_of_its_filter(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "everything")
        await owners.endpoint(unit, "circulars", "notifications.circular.*")
        await owners.endpoint(unit, "exactly", CHANGED)
        bulletins = await owners.endpoint(unit, "bulletins", "membership.bulletin.*")

        await office.issue()
        office.register.change_particulars(unit)
        await owners.publish_register_changes()
        await owners.idle()

        assert owners.received_types("everything") == [CIRCULAR, CHANGED]
        assert owners.received_types("circulars") == [CIRCULAR]
        assert owners.received_types("exactly") == [CHANGED]
        assert owners.received_types("bulletins") == []

        change = {"event_types": ["notifications.*"]}
        await owners.of(unit).request("PATCH", path_of(bulletins), change, expect=200)
        await office.issue()
        await owners.idle()
        assert owners.received_types("bulletins") == [CIRCULAR]


async def test_a_member_gets_only_its_own_changes_and_notices_addressed_to_it(
    office: NotificationsOffice,
) -> None:
    unit, other = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "own")
        await owners.endpoint(other, "other")
        await office.issue(audience=to_members(other))
        office.register.change_particulars(other)
        await owners.publish_register_changes()
        await owners.idle()
        assert owners.received_types("own") == []
        assert owners.received_types("other") == [CIRCULAR, CHANGED]
        (notice,) = await office.inbox(other)
        assert webhook_body(owners.requests("other")[0])["data"]["url"] == notice["url"]


async def test_a_410_disables_the_endpoint_until_it_is_enabled_again(
    office: NotificationsOffice,
) -> None:
    """The first circular gets a 503 and stays pending. The second gets the 410. The third is issued afterwards."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()

        owners.receiver.behave = answering(410)
        await office.issue()
        disabled = await owners.until(unit, endpoint, status="disabled")
        assert disabled["disabled_reason"] == "gone"
        assert disabled["allowed_actions"] == ["change", "enabling"]

        await office.issue()
        await owners.make_due()
        assert len(owners.requests()) == 2, "a disabled endpoint gets no request"
        assert len(await office.inbox(unit)) == 3, "the inbox still gets all notices"

        owners.receiver.behave = echo_challenge
        await owners.of(unit).post(f"{path_of(endpoint)}/enabling")
        await owners.until(unit, endpoint, status="active")
        await owners.make_due()
        statuses = [entry["status"] for entry in await owners.log(unit, endpoint)]
        assert statuses.count("delivered") == 3, "two ownership checks and the first circular"
        assert len(owners.requests()) == 3, "only the delivery that was pending is sent"


async def test_a_410_stops_the_other_pending_deliveries(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        for _ in range(3):
            await office.issue()
        await owners.idle()
        owners.receiver.behave = answering(410)
        await owners.make_due()
        await owners.until(unit, made, status="disabled")
        assert len(owners.requests()) == 3 + 1


async def test_a_test_event_is_marked_and_contains_no_real_data(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "hook", "membership.bulletin.*")

        webhook_id = await owners.test_event(unit, endpoint)
        await owners.idle()

        (request,) = owners.requests()
        assert request.webhook_id == webhook_id
        body = webhook_body(request)
        assert (body["type"], body["test"]) == (CIRCULAR, True)
        text = json.dumps(body["data"])
        for real in (unit, endpoint["id"], endpoint["secret"]):
            assert real not in text
        (entry, _) = await owners.log(unit, endpoint)
        assert entry["test"] is True
        assert entry["status"] == "delivered"
        assert entry["webhook_id"] == webhook_id


async def test_an_ownership_check_cannot_be_sent_as_a_test_event(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "hook", "membership.bulletin.*")
        check = {"type": "notifications.endpoint.verification_requested.v1"}

        refused = await owners.of(unit).request("POST", f"{path_of(endpoint)}/test-event", check)

        assert status_and_code(refused) == (422, "event_type_unknown")


async def test_a_test_event_to_an_inactive_endpoint_is_refused(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    made = await api.post(
        "/v1/webhook-endpoints", {"target_url": "http://hooks.unit.example/"}, expect=201
    )
    answer = await api.request("POST", f"{path_of(made)}/test-event", {"type": CIRCULAR})
    assert status_and_code(answer) == (409, "not_allowed_now")


async def assert_a_deletion_with_an_outdated_version_is_refused(
    owners: Owners, unit: str, endpoint: dict[str, Any]
) -> None:
    stale = {"If-Match": '"1-owner"'}  # the verification has made it version 2
    response = await owners.of(unit).request("DELETE", path_of(endpoint), headers=stale)
    assert status_and_code(response) == (412, "outdated")


async def assert_no_secret_or_delivery_is_stored(office: NotificationsOffice) -> None:
    for table in ("secrets", "deliveries", "attempts", "queues"):
        assert await office.scalar(f"SELECT count(*) FROM webhook_{table}") == 0


async def test_deleting_an_endpoint_checks_if_match_stops_its_webhooks_and_erases_its_data(
    office: NotificationsOffice,
) -> None:
    """The first circular is waiting for a retry when the endpoint is deleted. The second is issued afterwards."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()
        (entry, _) = await owners.log(unit, endpoint)

        await assert_a_deletion_with_an_outdated_version_is_refused(owners, unit, endpoint)
        await owners.of(unit).request("DELETE", path_of(endpoint), expect=204)
        await office.issue()
        await owners.make_due()

        assert len(owners.requests()) == 1, "only the attempt from before the deletion"
        for path in (path_of(endpoint), f"{path_of(endpoint)}/deliveries", path_of(entry)):
            assert status_and_code(await owners.of(unit).request("GET", path)) == (404, "not_found")
        await assert_no_secret_or_delivery_is_stored(office)


async def test_another_members_endpoint_is_not_found(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    others = [await office.add_member(), await office.add_member(scope=Scope.VOTE)]
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        (entry,) = await owners.log(unit, endpoint)
        path = path_of(endpoint)

        for caller in (*map(owners.of, others), office.secretary):
            for method, route, body in (
                ("GET", path, None),
                ("PATCH", path, {"description": "x"}),
                ("DELETE", path, None),
                ("POST", f"{path}/secret-rotation", {}),
                ("POST", f"{path}/test-event", {"type": CIRCULAR}),
                ("POST", f"{path}/enabling", None),
                ("GET", f"{path}/deliveries", None),
                ("GET", path_of(entry), None),
            ):
                response = await caller.request(method, route, body)
                assert status_and_code(response) == (404, "not_found"), (method, route)

        assert (await owners.of(others[0]).get("/v1/webhook-endpoints"))["items"] == []
        # The endpoint has not changed since its verification.
        assert (await owners.get_endpoint(unit, endpoint))["version"] == 2

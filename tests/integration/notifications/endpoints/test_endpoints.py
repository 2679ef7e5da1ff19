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
from tests.support.notifications.contact_emails import set_contact_address
from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
    Owners,
    answering,
    owners_of,
    path_of,
    webhook_body,
)
from tests.support.notifications.endpoints import create_endpoints
from tests.support.notifications.office import NotificationsOffice, settings_of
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


FORBIDDEN_URLS = {
    "scheme": "ftp://hooks.unit.example/",
    "credentials": "http://user@hooks.unit.example/",
    "fragment": "http://hooks.unit.example/#here",
    "ip_literal": "http://127.1/",
    "port": "http://hooks.unit.example:0/",
    "length": "http://h/" + "x" * 2048,
}


async def test_a_forbidden_url_is_refused_with_the_reason(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    for reason, url in FORBIDDEN_URLS.items():
        answer = await api.request("POST", "/v1/webhook-endpoints", {"target_url": url})
        assert status_and_code(answer) == (422, "target_refused"), reason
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


INVALID_CHANGES: dict[str, dict[str, Any]] = {
    "no URL": {"target_url": None},
    "a number as URL": {"target_url": 5},
    "no event types": {"event_types": None},
    "event types that are no list": {"event_types": "membership.*"},
    "too many event types": {"event_types": ["x"] * 51},
    "too long a description": {"description": "x" * 201},
    "the read-only secret": {"secret": "whsec_AAAA"},
    "the read-only status": {"status": "active"},
}


async def register_described_endpoint(api: Caller) -> dict[str, Any]:
    body = {
        "target_url": "http://hooks.unit.example/",
        "description": "生产环境",
        "event_types": ["membership.*"],
    }
    return dict(await api.post("/v1/webhook-endpoints", body, expect=201))


async def patch(api: Caller, endpoint: dict[str, Any], change: dict[str, Any]) -> dict[str, Any]:
    return dict((await api.request("PATCH", path_of(endpoint), change, expect=200)).json())


async def test_an_invalid_change_is_refused(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    made = await register_described_endpoint(api)

    for case, body in INVALID_CHANGES.items():
        response = await api.request("PATCH", path_of(made), body)
        assert status_and_code(response) == (422, "invalid_request"), case


async def test_a_change_affects_only_the_fields_that_it_sends(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    endpoint = await register_described_endpoint(api)

    changed = await patch(api, endpoint, {"event_types": []})
    assert changed["description"] == "生产环境"
    assert changed["event_types"] == []

    changed = await patch(api, endpoint, {"description": None})
    assert changed["description"] is None


async def test_the_version_starts_at_one_and_counts_only_real_changes(
    office: NotificationsOffice,
) -> None:
    api = office.as_member(await office.add_member())
    endpoint = await register_described_endpoint(api)
    stored = await api.request("GET", path_of(endpoint), expect=200)
    assert stored.headers["etag"].startswith('"1-'), "a new endpoint has version 1"

    unchanged = await patch(api, endpoint, {})
    assert unchanged["version"] == endpoint["version"]

    await patch(api, endpoint, {"event_types": []})
    changed = await patch(api, endpoint, {"description": None})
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
async def test_each_endpoint_gets_only_the_event_types_of_its_current_filter(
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


async def disable_by_a_410(owners: Owners, unit: str) -> dict[str, Any]:
    """Return a disabled endpoint. One circular got a 503 and is pending, one got the 410, and one came afterwards."""
    endpoint = await owners.endpoint(unit)
    for status in (503, 410):
        owners.receiver.behave = answering(status)
        await owners.office.issue()
        await owners.idle()

    disabled = await owners.until(unit, endpoint, status="disabled")
    await owners.office.issue()
    await owners.make_due()
    return disabled


async def test_a_410_disables_the_endpoint_but_not_the_inbox(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        disabled = await disable_by_a_410(owners, unit)

    assert disabled["disabled_reason"] == "gone"
    assert disabled["allowed_actions"] == ["change", "enabling"]
    assert len(owners.requests()) == 2, "only the requests that got the 503 and the 410"
    assert len(await office.inbox(unit)) == 3, "the inbox still gets all notices"


async def test_enabling_after_a_410_sends_only_the_delivery_that_was_pending(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await disable_by_a_410(owners, unit)

        owners.receiver.behave = echo_challenge
        await owners.of(unit).post(f"{path_of(endpoint)}/enabling")
        await owners.until(unit, endpoint, status="active")
        await owners.make_due()

    statuses = [entry["status"] for entry in await owners.log(unit, endpoint)]
    assert statuses.count("delivered") == 3, "two ownership checks and the pending circular"
    assert len(owners.requests()) == 3, "the 503, the 410 and the pending circular"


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


async def test_a_test_event_is_sent_and_logged_as_a_test_without_real_data(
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


async def member_with_an_active_endpoint(
    office: NotificationsOffice,
) -> tuple[Caller, dict[str, Any]]:
    unit = await office.add_member()
    urls = {unit: "http://hooks.unit.example/"}
    await create_endpoints(office.database, settings_of(office).keyring, urls)

    api = office.as_member(unit)
    (endpoint,) = await api.list_all("/v1/webhook-endpoints")
    return api, endpoint


async def test_an_ownership_check_cannot_be_sent_as_a_test_event(
    office: NotificationsOffice,
) -> None:
    api, endpoint = await member_with_an_active_endpoint(office)
    check = {"type": "notifications.endpoint.verification_requested.v1"}

    refused = await api.request("POST", f"{path_of(endpoint)}/test-event", check)

    assert status_and_code(refused) == (422, "event_type_unknown")


async def test_a_test_event_to_an_inactive_endpoint_is_refused(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    made = await api.post(
        "/v1/webhook-endpoints", {"target_url": "http://hooks.unit.example/"}, expect=201
    )
    answer = await api.request("POST", f"{path_of(made)}/test-event", {"type": CIRCULAR})
    assert status_and_code(answer) == (409, "not_allowed_now")


async def test_a_deletion_with_an_outdated_version_is_refused(office: NotificationsOffice) -> None:
    api, endpoint = await member_with_an_active_endpoint(office)
    stale = {"If-Match": '"1-owner"'}  # the verification has made it version 2

    response = await api.request("DELETE", path_of(endpoint), headers=stale)

    assert status_and_code(response) == (412, "outdated")


async def assert_no_secret_or_delivery_is_stored(office: NotificationsOffice) -> None:
    for table in ("secrets", "deliveries", "attempts", "queues"):
        assert await office.scalar(f"SELECT count(*) FROM webhook_{table}") == 0


async def test_a_deleted_endpoint_leaves_nothing_to_send_or_read(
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


@pytest.mark.slow
async def test_the_contact_address_does_not_count_toward_the_endpoint_limit(
    office: NotificationsOffice,
) -> None:
    async with owners_of(office) as owners:
        unit = await set_contact_address(owners, "office@unit.example")
        for number in range(MAX_ENDPOINTS_PER_MEMBER - 1):
            urls = {unit: owners.receiver.url(f"hook{number}")}
            await create_endpoints(office.database, settings_of(office).keyring, urls)

        body = {"target_url": owners.receiver.url("last")}
        response = await owners.of(unit).request("POST", "/v1/webhook-endpoints", body)

    assert response.status_code == 201

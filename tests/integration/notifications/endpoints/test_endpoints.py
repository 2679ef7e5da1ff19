"""A member's webhook endpoints: creating, filtering, changing, disabling and deleting them."""

import json
from datetime import timedelta
from typing import Any

import pytest

from services.notifications.endpoints.domain.endpoint import MAX_ENDPOINTS_PER_MEMBER
from shared.kernel.actor import Scope
from tests.support.notifications.circulars import to_members
from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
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


async def test_only_the_create_response_contains_the_secret(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    api = office.as_member(unit)
    body = {"target_url": "HTTP://Hooks.Unit.Example:80?a=1", "description": "生产环境"}
    answer = await api.request("POST", "/v1/webhook-endpoints", body, expect=201)
    made = answer.json()
    assert answer.headers["cache-control"] == "no-store"
    assert answer.headers["location"] == made["url"]
    assert made["secret"].startswith("whsec_")
    assert made["target_url"] == "http://hooks.unit.example/?a=1"
    assert (made["description"], made["event_types"]) == ("生产环境", [])
    assert made["allowed_actions"] == ["change", "secret-rotation", "enabling", "disabling"]
    seen = await api.request("GET", path_of(made), expect=200)
    assert seen.headers["etag"].startswith('"1-')
    shown_once = {"secret", "former_secrets_until"}
    assert seen.json() == {k: v for k, v in made.items() if k not in shown_once}
    assert (await api.get("/v1/webhook-endpoints"))["items"] == [seen.json()]


async def test_a_retried_registration_returns_the_same_endpoint_and_secret(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    api, key = office.as_member(unit), {"Idempotency-Key": "once"}
    body = {"target_url": "http://hooks.unit.example/"}

    async def register():
        return await api.request("POST", "/v1/webhook-endpoints", body, headers=key)

    first, second, third = [await register() for _ in range(3)]
    assert first.json() == second.json() == third.json()
    assert (second.status_code, second.headers["location"]) == (201, first.headers["location"])
    assert second.headers["idempotency-replayed"] == "true"
    assert second.headers["cache-control"] == "no-store"
    assert len((await api.get("/v1/webhook-endpoints"))["items"]) == 1
    stored = await office.scalar("SELECT t::text FROM idempotency_keys t WHERE body = ''")
    assert first.json()["secret"].removeprefix("whsec_") not in stored

    await api.request("DELETE", path_of(first.json()), expect=204)
    late = await register()
    assert (late.status_code, late.json()["code"]) == (409, "secret_replaced")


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
    made = await api.post(
        "/v1/webhook-endpoints", {"target_url": "http://hooks.unit.example/"}, expect=201
    )
    wanted = {"event_types": ["membership.*", "audits.*", "*"]}
    for method, path, body in (
        ("POST", "/v1/webhook-endpoints", {"target_url": made["target_url"], **wanted}),
        ("PATCH", path_of(made), wanted),
    ):
        answer = await api.request(method, path, body)
        assert status_and_code(answer) == (422, "event_type_unknown")
        assert [error["pointer"] for error in answer.json()["errors"]] == [
            "/event_types/1",
            "/event_types/2",
        ]
    assert await api.get(path_of(made)) == {k: made[k] for k in await api.get(path_of(made))}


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


async def test_a_change_keeps_omitted_fields_and_null_clears_the_description(
    office: NotificationsOffice,
) -> None:
    api = office.as_member(await office.add_member())
    body = {
        "target_url": "http://hooks.unit.example/",
        "description": "生产环境",
        "event_types": ["membership.*"],
    }
    made = await api.post("/v1/webhook-endpoints", body, expect=201)
    nothing = (await api.request("PATCH", path_of(made), {}, expect=200)).json()
    assert nothing["version"] == made["version"]
    changed = (await api.request("PATCH", path_of(made), {"event_types": []}, expect=200)).json()
    assert (changed["description"], changed["event_types"]) == ("生产环境", [])
    changed = (await api.request("PATCH", path_of(made), {"description": None}, expect=200)).json()
    assert (changed["description"], changed["version"]) == (None, 3)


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
    """The inbox still gets all notices."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()
        owners.receiver.behave = answering(410)
        await office.issue()
        seen = await owners.until(unit, made, status="disabled")
        assert (seen["disabled_reason"], seen["allowed_actions"]) == (
            "gone",
            ["change", "enabling"],
        )
        await office.issue()
        await owners.make_due()
        assert len(owners.requests()) == 2
        assert len(await office.inbox(unit)) == 3
        owners.receiver.behave = echo_challenge
        await owners.of(unit).post(f"{path_of(made)}/enabling")
        await owners.until(unit, made, status="active")
        await owners.make_due()
        assert [e["status"] for e in await owners.log(unit, made)].count("delivered") == 3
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
        made = await owners.endpoint(unit, "hook", "membership.bulletin.*")
        sent = await owners.test_event(unit, made)
        await owners.idle()
        (request,) = owners.requests()
        assert request.webhook_id == sent
        body = webhook_body(request)
        assert (body["type"], body["test"]) == (CIRCULAR, True)
        text = json.dumps(body["data"])
        for real in (unit, made["id"], made["secret"]):
            assert real not in text
        (entry, _) = await owners.log(unit, made)
        assert (entry["test"], entry["status"], entry["webhook_id"]) == (True, "delivered", sent)
        check = {"type": "notifications.endpoint.verification_requested.v1"}
        refused = await owners.of(unit).request("POST", f"{path_of(made)}/test-event", check)
        assert status_and_code(refused) == (422, "event_type_unknown")


async def test_a_test_event_to_an_inactive_endpoint_is_refused(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    made = await api.post(
        "/v1/webhook-endpoints", {"target_url": "http://hooks.unit.example/"}, expect=201
    )
    answer = await api.request("POST", f"{path_of(made)}/test-event", {"type": CIRCULAR})
    assert status_and_code(answer) == (409, "not_allowed_now")


async def test_deleting_an_endpoint_deletes_its_secrets_and_log_and_stops_deliveries(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()
        (entry, _) = await owners.log(unit, made)
        stale = {"If-Match": '"1-owner"'}
        answer = await owners.of(unit).request("DELETE", path_of(made), headers=stale)
        assert status_and_code(answer) == (412, "outdated")
        await owners.of(unit).request("DELETE", path_of(made), expect=204)
        await office.issue()
        await owners.make_due()
        assert len(owners.requests()) == 1
        for path in (path_of(made), f"{path_of(made)}/deliveries", path_of(entry)):
            assert status_and_code(await owners.of(unit).request("GET", path)) == (404, "not_found")
        for table in ("secrets", "deliveries", "attempts", "queues"):
            assert await office.scalar(f"SELECT count(*) FROM webhook_{table}") == 0


async def test_another_members_endpoint_is_not_found(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    others = [await office.add_member(), await office.add_member(scope=Scope.VOTE)]
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        (entry,) = await owners.log(unit, made)
        path = path_of(made)
        for caller in (*map(owners.of, others), office.secretary):
            for method, there, body in (
                ("GET", path, None),
                ("PATCH", path, {"description": "x"}),
                ("DELETE", path, None),
                ("POST", f"{path}/secret-rotation", {}),
                ("POST", f"{path}/test-event", {"type": CIRCULAR}),
                ("POST", f"{path}/enabling", None),
                ("GET", f"{path}/deliveries", None),
                ("GET", path_of(entry), None),
            ):
                answer = await caller.request(method, there, body)
                assert status_and_code(answer) == (404, "not_found"), (method, there)
        assert (await owners.of(others[0]).get("/v1/webhook-endpoints"))["items"] == []
        assert (await owners.get_endpoint(unit, made))["version"] == 2

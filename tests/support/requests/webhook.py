"""Factories of valid requests for the webhook operations. Each uses a new member with a new endpoint."""

from typing import Any

from sqlalchemy import text

from deploy.demo.caller import path_of
from services.notifications.endpoints.domain.target import FEISHU
from shared.kernel.ids import new_id
from tests.support.eventually import eventually
from tests.support.requests.world import Request, Who, World

UNREACHABLE_URL = "http://127.0.0.1:9/"
"""A URL that refuses connections."""

_DISABLED_ADDRESS = text(
    """
    INSERT INTO webhook_endpoints (id, member_id, url, description, event_types, status, version, disabled_reason,
                                   created_at, updated_at)
    VALUES (:id, :member_id, 'mailto:gone@unit.example', '', '{}', 'disabled', 1, 'gone', procedure_now(), procedure_now())
    ON CONFLICT (member_id) WHERE url LIKE 'mailto:%' DO UPDATE
    SET status = 'disabled', disabled_reason = 'gone', verified_at = NULL RETURNING id
    """
)
_ROBOT = text(
    """
    INSERT INTO webhook_endpoints (id, member_id, url, description, event_types, status, version, challenge,
                                   ownership_check, created_at, updated_at)
    VALUES (:id, :member_id, :url, '', '{}', 'unverified', 1, '48210953', 'running', procedure_now(), procedure_now())
    """
)
_QUEUE = text(
    """
    INSERT INTO webhook_queues (endpoint_id, is_mail, refusal) VALUES (:id, true, '550 5.1.1 Unknown')
    ON CONFLICT (endpoint_id) DO UPDATE SET refusal = excluded.refusal
    """
)


async def endpoint(world: World, unit: str, target_url: str = UNREACHABLE_URL) -> dict[str, Any]:
    """Register an unverified webhook endpoint for the member ``unit`` and return it."""
    await world.wait_for_rosters()
    made: dict[str, Any] = await world.as_(Who.FULL, unit).post(
        "/v1/webhook-endpoints", {"target_url": target_url}, expect=201
    )
    return made


async def active_endpoint(world: World, unit: str) -> dict[str, Any]:
    """Register a webhook endpoint for the member ``unit`` and wait until it is verified."""
    made = await endpoint(world, unit, world.systems.url(unit))

    async def is_active() -> bool:
        seen = await world.as_(Who.FULL, unit).get(path_of(made))
        return bool(seen["status"] == "active")

    await eventually(is_active)
    return made


async def delivery(world: World, unit: str) -> str:
    """Create a webhook endpoint for the member ``unit``, wait for its first delivery and return the delivery's path."""
    path = f"{path_of(await endpoint(world, unit))}/deliveries"

    async def begun() -> list[dict[str, Any]]:
        return list((await world.as_(Who.FULL, unit).get(path))["items"])

    return path_of((await eventually(begun))[0])


async def register_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    await world.wait_for_rosters()
    return Request(
        "POST", "/v1/webhook-endpoints", Who.FULL, {"target_url": UNREACHABLE_URL}, own=unit
    )


async def list_endpoints(_: World) -> Request:
    return Request("GET", "/v1/webhook-endpoints", Who.FULL)


async def read_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return Request("GET", path_of(await endpoint(world, unit)), Who.FULL, own=unit)


async def change_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    made = await endpoint(world, unit)
    return Request("PATCH", path_of(made), Who.FULL, {"description": "生产环境"}, own=unit)


async def delete_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return Request("DELETE", path_of(await endpoint(world, unit)), Who.FULL, own=unit)


async def stop_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return Request("POST", f"{path_of(await endpoint(world, unit))}/disabling", Who.FULL, own=unit)


async def rotate_secret(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path = f"{path_of(await endpoint(world, unit))}/secret-rotation"
    return Request("POST", path, Who.FULL, {"compromised": True}, own=unit)


async def send_test_event(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path = f"{path_of(await active_endpoint(world, unit))}/test-event"
    return Request("POST", path, Who.FULL, {"type": "membership.bulletin.published.v1"}, own=unit)


async def enable_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return Request("POST", f"{path_of(await endpoint(world, unit))}/enabling", Who.FULL, own=unit)


async def confirm_endpoint(world: World) -> Request:
    """Build the request that confirms a group chat bot. The bot's URL has no token, so no message leaves this
    machine.
    """
    unit, id = await world.create_member_with_representatives(), new_id("whe")
    await world.wait_for_rosters()
    async with world.database("notifications").begin() as tx:
        await tx.run(_ROBOT, id=id, member_id=unit, url=FEISHU)
    path = f"/v1/webhook-endpoints/{id}/confirmation"
    return Request("POST", path, Who.FULL, {"group_code": "48210953"}, own=unit)


async def read_receiver(world: World) -> Request:
    made = await endpoint(world, await world.create_member_with_representatives())
    return Request("GET", f"/v1/receivers/{made['id']}", Who.SECRETARY)


async def enable_receiver(world: World) -> Request:
    """Build the request that re-enables a new member's contact address, which a mail server rejected as unknown."""
    unit = await world.create_member_with_representatives()
    await world.wait_for_rosters()
    async with world.database("notifications").begin() as tx:
        id = await tx.value(_DISABLED_ADDRESS, id=new_id("whe"), member_id=unit)
        await tx.run(_QUEUE, id=id)
    return Request("POST", f"/v1/receivers/{id}/enabling", Who.SECRETARY)


async def list_deliveries(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return Request("GET", f"{path_of(await endpoint(world, unit))}/deliveries", Who.FULL, own=unit)


async def read_delivery(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return Request("GET", await delivery(world, unit), Who.FULL, own=unit)


async def recover_endpoint(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path = f"{path_of(await active_endpoint(world, unit))}/recovery"
    return Request("POST", path, Who.FULL, {"since": "2026-01-01T00:00:00Z"}, own=unit)


async def redeliver(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    made = await active_endpoint(world, unit)
    full = world.as_(Who.FULL, unit)

    async def delivered() -> list[dict[str, Any]]:
        return list((await full.get(f"{path_of(made)}/deliveries?status=delivered"))["items"])

    (check, *_) = await eventually(delivered)
    return Request("POST", f"{path_of(check)}/redelivery", Who.FULL, own=unit)


async def list_events(_: World) -> Request:
    return Request("GET", "/v1/events", Who.FULL)


async def list_event_types(_: World) -> Request:
    return Request("GET", "/v1/event-types", Who.PUBLIC)


WEBHOOK_REQUESTS = (
    register_endpoint,
    list_endpoints,
    read_endpoint,
    change_endpoint,
    delete_endpoint,
    rotate_secret,
    stop_endpoint,
    send_test_event,
    confirm_endpoint,
    enable_endpoint,
    read_receiver,
    enable_receiver,
    list_deliveries,
    read_delivery,
    recover_endpoint,
    redeliver,
    list_events,
    list_event_types,
)

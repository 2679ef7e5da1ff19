"""``/v1/webhook-endpoints``: members manage their webhook endpoints."""

from typing import Any

from fastapi import APIRouter, Depends

from services.notifications.api.desk import CurrentDesk
from services.notifications.api.routing import OWNERS, EndpointId
from services.notifications.api.schemas.endpoints import (
    ChangeEndpoint,
    ConfirmEndpoint,
    EndpointOut,
    IssuedSecretOut,
    RecoverEndpoint,
    RegisterEndpoint,
    RotateSecret,
    SendTestEvent,
    TestEventOut,
)
from services.notifications.domain.endpoint import Endpoint
from services.notifications.domain.notice import CIRCULAR_ISSUED
from services.notifications.store import endpoints as store
from services.notifications.usecases import endpoints
from shared.db.rows import from_row
from shared.http.etags import IfMatch
from shared.http.paging import CurrentPager, Page
from shared.http.route import WorkRoute
from shared.http.throttling import Quota

CHECKED: dict[int | str, dict[str, Any]] = {429: {"description": "Too many ownership checks"}}

router = APIRouter(
    prefix="/v1/webhook-endpoints",
    tags=["Manage webhook endpoints"],
    dependencies=[Depends(OWNERS)],
    route_class=WorkRoute,
)


@router.post("", status_code=201, summary="Register an endpoint", responses=CHECKED)
async def register_endpoint(body: RegisterEndpoint, desk: CurrentDesk) -> IssuedSecretOut:
    """The secret is shown only once. The ownership check starts at once: the receiver must return a challenge.

    The robot of a group posts a code instead. Send it to `confirmation`.

    The response is not stored, because it contains a secret. So a repeated request registers another endpoint, even with
    the same `Idempotency-Key`.
    """
    issued = await endpoints.register_endpoint(
        desk.work,
        desk.actor,
        desk.keyring,
        desk.target_rules,
        target_url=body.target_url,
        description=body.description or "",
        event_types=body.event_types,
    )
    return desk.created(desk.issued(issued))


@router.get("", summary="The endpoints of your unit")
async def list_endpoints(desk: CurrentDesk, pager: CurrentPager) -> Page[EndpointOut]:
    """Oldest first."""
    return await pager.page(
        desk.reading,
        store.OF_MEMBER,
        lambda row: EndpointOut.of(from_row(Endpoint, row), desk.url),
        member_id=desk.own_member,
    )


@router.get("/{endpoint_id}", summary="One endpoint")
async def read_endpoint(endpoint_id: EndpointId, desk: CurrentDesk) -> EndpointOut:
    """The secret is not shown again."""
    return desk.endpoint(await store.get_endpoint(desk.reading, endpoint_id, desk.own_member))


@router.patch("/{endpoint_id}", summary="Change an endpoint", responses=CHECKED)
async def change_endpoint(
    endpoint_id: EndpointId, body: ChangeEndpoint, expected: IfMatch, desk: CurrentDesk
) -> EndpointOut:
    """A new `target_url` needs an ownership check. Webhooks wait until it succeeds. The secret does not change.

    Events from the time when the endpoint was `disabled` are sent only after `recovery`.
    """
    changed = await endpoints.change_endpoint(
        desk.work,
        endpoint_id,
        desk.actor,
        desk.target_rules,
        expected,
        target_url=body.target_url,
        description=body.new_description,
        event_types=body.event_types,
    )
    return desk.endpoint(changed)


@router.delete("/{endpoint_id}", status_code=204, summary="Delete an endpoint")
async def delete_endpoint(endpoint_id: EndpointId, expected: IfMatch, desk: CurrentDesk) -> None:
    """This also deletes its secrets and its delivery log. Notices stay in the inbox."""
    await endpoints.delete_endpoint(desk.work, endpoint_id, desk.actor, expected)


@router.post("/{endpoint_id}/secret-rotation", summary="Replace the secret")
async def rotate_secret(
    endpoint_id: EndpointId, expected: IfMatch, desk: CurrentDesk, body: RotateSecret | None = None
) -> IssuedSecretOut:
    """The new secret is shown only once. For 24 hours, webhooks are also signed with the old secret, unless `compromised`.

    At most two old secrets stay valid. The response is not stored, so a repeated request creates another secret.
    """
    rotated = await endpoints.rotate_secret(
        desk.work,
        endpoint_id,
        desk.actor,
        desk.keyring,
        expected,
        compromised=body is not None and body.compromised,
    )
    return desk.issued(rotated)


@router.post(
    "/{endpoint_id}/test-event",
    status_code=202,
    summary="Send a test event",
    dependencies=[Depends(Quota(per_hour=60))],
)
async def send_test_event(
    endpoint_id: EndpointId, desk: CurrentDesk, body: SendTestEvent | None = None
) -> TestEventOut:
    """The endpoint must be active. Its filters do not apply. The event has `test: true`, and its data is invented.

    Without a body, it is an event of the type `notifications.circular.issued.v1`.
    """
    type = body.type if body else CIRCULAR_ISSUED
    webhook_id = await endpoints.send_test_event(desk.work, endpoint_id, desk.actor, type)
    return TestEventOut(
        webhook_id=webhook_id,
        type=type,
        deliveries_url=f"{desk.url}/v1/webhook-endpoints/{endpoint_id}/deliveries",
    )


@router.post(
    "/{endpoint_id}/recovery",
    status_code=202,
    summary="Send all webhooks since an instant again",
    dependencies=[Depends(Quota(per_hour=10))],
)
async def recover_endpoint(
    endpoint_id: EndpointId, body: RecoverEndpoint, expected: IfMatch, desk: CurrentDesk
) -> EndpointOut:
    """Also those that wait for their next attempt, and those from when the endpoint was disabled, if they match its filters. They have the same `webhook-id` as before.

    `is_recovering` is true until all of them are in the delivery log. Messages are kept as long as the delivery log, whose period the operator sets (90 days by default).
    """
    return desk.endpoint(
        await endpoints.recover_endpoint(desk.work, endpoint_id, desk.actor, body.since, expected)
    )


@router.post("/{endpoint_id}/enabling", summary="Start another ownership check", responses=CHECKED)
async def enable_endpoint(
    endpoint_id: EndpointId, expected: IfMatch, desk: CurrentDesk
) -> EndpointOut:
    """For use after a failed check, or after the receiver answered 410. If it succeeds, waiting webhooks are delivered.

    Events from the time when the endpoint was `disabled` are not sent. Read them in the inbox and the member's history.
    """
    return desk.endpoint(
        await endpoints.enable_endpoint(desk.work, endpoint_id, desk.actor, expected)
    )


@router.post(
    "/{endpoint_id}/confirmation",
    summary="Enter the code that was posted to the group",
    dependencies=[Depends(Quota(per_hour=30))],
)
async def confirm_endpoint(
    endpoint_id: EndpointId, body: ConfirmEndpoint, expected: IfMatch, desk: CurrentDesk
) -> EndpointOut:
    """For the robot of a group. Notices then arrive in the group."""
    return desk.endpoint(
        await endpoints.confirm_endpoint(
            desk.work, endpoint_id, desk.actor, expected, body.group_code
        )
    )

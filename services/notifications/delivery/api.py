"""The routes for webhook endpoints, the delivery log and event types, and the webhooks in the OpenAPI document."""

from typing import Annotated, Any

from fastapi import APIRouter, Depends, Query, Request

from services.notifications.context import CurrentContext, NotificationsContext
from services.notifications.delivery.schemas.deliveries import (
    DeliveryDetailOut,
    DeliveryOut,
    EventsOut,
    ReceiverOut,
)
from services.notifications.delivery.schemas.endpoints import (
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
from services.notifications.delivery.schemas.event_types import EventTypeOut
from services.notifications.delivery.store import delivery_log, recovery
from services.notifications.delivery.usecases import deliveries, endpoints
from services.notifications.delivery.usecases.endpoints import Issued, enable_address
from services.notifications.endpoints import store as endpoints_store
from services.notifications.endpoints.domain.endpoint import Endpoint
from services.notifications.endpoints.domain.target import TargetRules
from services.notifications.endpoints.errors import (
    ChecksTooOften,
    EventTypeUnknown,
    GroupCodeWrong,
    TargetRefused,
    TooManyEndpoints,
)
from services.notifications.notices.domain.event_types import EventType
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from services.notifications.notices.domain.message import Message
from services.notifications.notices.domain.notice import CIRCULAR_ISSUED
from services.notifications.notices.wording import EVENT_TYPES
from shared.db.rows import from_row
from shared.http.access import PUBLIC_ACCESS, Access, role
from shared.http.bodies import BodyRule
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.etags import IfMatch
from shared.http.paging import DEFAULT_LIMIT, MOST, CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.throttling import Quota
from shared.http.views import MEMBER_ID
from shared.kernel.actor import Role, Scope
from shared.kernel.ids import ID_DIGITS, id_pattern
from shared.kernel.lifecycle import NotAllowedNow


class EndpointsContext(NotificationsContext):
    """Shows endpoints."""

    @property
    def target_rules(self) -> TargetRules:
        """The addresses to which webhooks can go."""
        return self.settings.target_rules(self.suite)

    def endpoint(self, endpoint: Endpoint) -> EndpointOut:
        """An endpoint without its secret."""
        return self.versioned(EndpointOut.of(endpoint, self.url), endpoint.version)

    def issued(self, issued: Issued) -> IssuedSecretOut:
        """An endpoint with its new secret."""
        shown = IssuedSecretOut.issued(issued, self.url)
        return self.once(self.versioned(shown, issued.endpoint.version))


CurrentEndpointsContext = Annotated[EndpointsContext, Depends(EndpointsContext.of_request)]

OWNERS = Access(scope=Scope.CIRCULARS)


EndpointId = Annotated[str, id_path("whe")]


router = APIRouter(
    prefix="/v1/webhook-endpoints",
    tags=["Manage webhook endpoints"],
    dependencies=[Depends(OWNERS)],
    route_class=ServiceRoute,
)


@router.post("", status_code=201, summary="Register an endpoint")
@declares(
    ChecksTooOften, EventTypeUnknown, TargetRefused, TooManyEndpoints, etag=True, location=True
)
async def register_endpoint(
    body: RegisterEndpoint, ctx: CurrentEndpointsContext
) -> IssuedSecretOut:
    """The secret is shown only once. The ownership check starts at once: the receiver must return a challenge.

    The robot of a group posts a code instead. Send it to `confirmation`.

    The response is not stored, because it contains a secret. So a repeated request registers another endpoint, even with
    the same `Idempotency-Key`.
    """
    issued = await endpoints.register_endpoint(
        ctx.tx,
        ctx.actor,
        ctx.keyring,
        ctx.target_rules,
        target_url=body.target_url,
        description=body.description or "",
        event_types=body.event_types,
    )
    return ctx.created(ctx.issued(issued))


@router.get("", summary="The endpoints of your unit")
async def list_endpoints(ctx: CurrentEndpointsContext, pager: CurrentPager) -> Page[EndpointOut]:
    """Oldest first."""
    return await pager.page(
        ctx.db,
        endpoints_store.OF_MEMBER,
        lambda row: EndpointOut.of(from_row(Endpoint, row), ctx.url),
        member_id=ctx.own_member,
    )


@router.get("/{endpoint_id}", summary="One endpoint")
async def read_endpoint(endpoint_id: EndpointId, ctx: CurrentEndpointsContext) -> EndpointOut:
    """The secret is not shown again."""
    return ctx.endpoint(await endpoints_store.get_endpoint(ctx.db, endpoint_id, ctx.own_member))


@router.patch("/{endpoint_id}", summary="Change an endpoint")
@declares(ChecksTooOften, EventTypeUnknown, NotAllowedNow, TargetRefused, etag=True)
async def change_endpoint(
    endpoint_id: EndpointId, body: ChangeEndpoint, expected: IfMatch, ctx: CurrentEndpointsContext
) -> EndpointOut:
    """A new `target_url` needs an ownership check. Webhooks wait until it succeeds. The secret does not change.

    Events from the time when the endpoint was `disabled` are sent only after `recovery`.
    """
    changed = await endpoints.change_endpoint(
        ctx.tx,
        endpoint_id,
        ctx.actor,
        ctx.target_rules,
        expected,
        target_url=body.target_url,
        description=body.new_description,
        event_types=body.event_types,
    )
    return ctx.endpoint(changed)


@router.delete("/{endpoint_id}", status_code=204, summary="Delete an endpoint")
@declares(NotAllowedNow)
async def delete_endpoint(
    endpoint_id: EndpointId, expected: IfMatch, ctx: CurrentEndpointsContext
) -> None:
    """This also deletes its secrets and its delivery log. Notices stay in the inbox."""
    await endpoints.delete_endpoint(ctx.tx, endpoint_id, ctx.actor, expected)


@router.post("/{endpoint_id}/secret-rotation", summary="Replace the secret")
@declares(NotAllowedNow, etag=True)
async def rotate_secret(
    endpoint_id: EndpointId,
    expected: IfMatch,
    ctx: CurrentEndpointsContext,
    body: RotateSecret | None = None,
) -> IssuedSecretOut:
    """The new secret is shown only once. For 24 hours, webhooks are also signed with the old secret, unless `compromised`.

    At most two old secrets stay valid. The response is not stored, so a repeated request creates another secret.
    """
    rotated = await endpoints.rotate_secret(
        ctx.tx,
        endpoint_id,
        ctx.actor,
        ctx.keyring,
        expected,
        compromised=body is not None and body.compromised,
    )
    return ctx.issued(rotated)


@router.post(
    "/{endpoint_id}/test-event",
    status_code=202,
    summary="Send a test event",
    dependencies=[Depends(Quota(per_hour=60))],
)
@declares(EventTypeUnknown, NotAllowedNow)
async def send_test_event(
    endpoint_id: EndpointId, ctx: CurrentEndpointsContext, body: SendTestEvent | None = None
) -> TestEventOut:
    """The endpoint must be active. Its filters do not apply. The event has `test: true`, and its data is invented.

    Without a body, it is an event of the type `notifications.circular.issued.v1`.
    """
    type = body.type if body else CIRCULAR_ISSUED
    webhook_id = await endpoints.send_test_event(ctx.tx, endpoint_id, ctx.actor, type)
    return TestEventOut(
        webhook_id=webhook_id,
        type=type,
        deliveries_url=f"{ctx.url}/v1/webhook-endpoints/{endpoint_id}/deliveries",
    )


@router.post(
    "/{endpoint_id}/recovery",
    status_code=202,
    summary="Send all webhooks since an instant again",
    dependencies=[Depends(Quota(per_hour=10))],
)
@declares(NotAllowedNow, etag=True)
async def recover_endpoint(
    endpoint_id: EndpointId, body: RecoverEndpoint, expected: IfMatch, ctx: CurrentEndpointsContext
) -> EndpointOut:
    """Also those that wait for their next attempt, and those from when the endpoint was disabled, if they match its filters. They have the same `webhook-id` as before.

    `is_recovering` is true until all of them are in the delivery log. Messages are kept as long as the delivery log, whose period the operator sets (90 days by default).
    """
    return ctx.endpoint(
        await endpoints.recover_endpoint(ctx.tx, endpoint_id, ctx.actor, body.since, expected)
    )


@router.post("/{endpoint_id}/enabling", summary="Start another ownership check")
@declares(ChecksTooOften, NotAllowedNow, etag=True)
async def enable_endpoint(
    endpoint_id: EndpointId, expected: IfMatch, ctx: CurrentEndpointsContext
) -> EndpointOut:
    """For use after a failed check, or after the receiver answered 410. If it succeeds, waiting webhooks are delivered.

    Events from the time when the endpoint was `disabled` are not sent. Read them in the inbox and the member's history.
    """
    return ctx.endpoint(await endpoints.enable_endpoint(ctx.tx, endpoint_id, ctx.actor, expected))


@router.post(
    "/{endpoint_id}/confirmation",
    summary="Enter the code that was posted to the group",
    dependencies=[Depends(Quota(per_hour=30))],
)
@declares(GroupCodeWrong, NotAllowedNow, etag=True)
async def confirm_endpoint(
    endpoint_id: EndpointId, body: ConfirmEndpoint, expected: IfMatch, ctx: CurrentEndpointsContext
) -> EndpointOut:
    """For the robot of a group. Notices then arrive in the group."""
    return ctx.endpoint(
        await endpoints.confirm_endpoint(ctx.tx, endpoint_id, ctx.actor, expected, body.group_code)
    )


BOUNCE_BYTES = 1024 * 1024
FIRST = f"whm_{'0' * ID_DIGITS}"

WATCHERS = role(Role.OPERATOR, Role.SECRETARY, Role.REGISTRAR)
"""The secretary sends notices, the registrar asks members for another address, and the operator mends the mail server."""

deliveries_router = APIRouter(
    prefix="/v1", tags=["Read the webhook delivery log"], route_class=ServiceRoute
)

DeliveryId = Annotated[str, id_path("dlv")]


@deliveries_router.get(
    "/webhook-endpoints/{endpoint_id}/deliveries",
    dependencies=[Depends(OWNERS)],
    summary="An endpoint's deliveries, latest first",
)
async def list_deliveries(
    endpoint_id: EndpointId,
    ctx: CurrentEndpointsContext,
    pager: CurrentPager,
    status: Annotated[
        DeliveryStatus | None, Query(description="Only deliveries with this status.")
    ] = None,
) -> Page[DeliveryOut]:
    """Pending deliveries are kept while the endpoint is not active.

    Delivered and failed ones are deleted after the period that the operator has set (90 days by default).
    """
    page = await pager.page(
        ctx.db,
        delivery_log.log_of_endpoint(by_status=status is not None),
        lambda row: DeliveryOut.of(row, ctx.url),
        endpoint_id=endpoint_id,
        member_id=ctx.own_member,
        status=status,
    )
    if not page.items:  # 404 if there is no such endpoint
        await endpoints_store.get_endpoint(ctx.db, endpoint_id, ctx.own_member)
    return page


@deliveries_router.post(
    "/deliveries/{delivery_id}/redelivery",
    dependencies=[Depends(OWNERS)],
    status_code=202,
    summary="Send a webhook again",
)
async def redeliver(delivery_id: DeliveryId, ctx: CurrentEndpointsContext) -> DeliveryOut:
    """It has the same `webhook-id` as before. A webhook that waits for its next attempt is sent now, unless it is an ownership check."""
    (row, *_) = await delivery_log.get_attempts(ctx.tx, delivery_id, ctx.own_member)
    await recovery.deliver_again(ctx.tx, delivery_id, row.endpoint_id)
    (row, *_) = await delivery_log.get_attempts(ctx.tx, delivery_id, ctx.own_member)
    return DeliveryOut.of(row, ctx.url)


@deliveries_router.get(
    "/events", dependencies=[Depends(OWNERS)], summary="Read events instead of receiving them"
)
async def list_events(
    ctx: CurrentEndpointsContext,
    after: Annotated[
        str, Query(pattern=id_pattern("whm"), description="`next` of the previous response.")
    ] = FIRST,
    limit: Annotated[int, Query(ge=1, le=MOST)] = DEFAULT_LIMIT,
) -> EventsOut:
    """The bodies that webhooks have, for all events that concern your unit, oldest first.

    A system gets all events. A person gets only those whose `url` the mandate allows to read.

    They go back as far as the delivery log, whose period the operator sets (90 days by default). Ask again with `next` for later events. It stays the same while there are none.
    """
    rows = await ctx.db.rows(
        recovery.EVENTS,
        member_id=ctx.own_member,
        subject=ctx.own_subject,
        after=after,
        before=await recovery.newest_complete(ctx.db),
        limit=limit,
    )
    messages = [from_row(Message, row) for row in rows]
    return EventsOut.of(messages, after, ctx.own_member, ctx.url)


@deliveries_router.get(
    "/receivers",
    dependencies=[Depends(WATCHERS)],
    summary="How deliveries succeed at each endpoint",
)
async def list_receivers(
    ctx: CurrentEndpointsContext,
    pager: CurrentPager,
    failing: Annotated[
        bool, Query(description="Only endpoints that are disabled or whose last attempt failed.")
    ] = False,
) -> Page[ReceiverOut]:
    """Webhook endpoints and contact addresses of all members, with their deliveries of the last seven days."""
    return await pager.page(ctx.db, delivery_log.receivers(only_failing=failing), ReceiverOut.of)


@deliveries_router.get(
    "/receivers/{endpoint_id}",
    dependencies=[Depends(WATCHERS)],
    summary="How deliveries succeed at one endpoint",
)
async def read_receiver(endpoint_id: EndpointId, ctx: CurrentEndpointsContext) -> ReceiverOut:
    """A webhook endpoint or the contact address of a member."""
    return ReceiverOut.of(await delivery_log.get_receiver(ctx.db, endpoint_id))


@deliveries_router.post(
    "/receivers/{endpoint_id}/enabling",
    dependencies=[Depends(WATCHERS)],
    summary="Send e-mail to a contact address again",
)
@declares(NotAllowedNow)
async def enable_receiver(endpoint_id: EndpointId, ctx: CurrentEndpointsContext) -> ReceiverOut:
    """For a contact address that was disabled, after the member or the mail server has mended the fault.

    Waiting e-mail is sent. The response is 404 for a webhook endpoint, which only its owner can enable.
    """
    await enable_address(ctx.tx, endpoint_id)
    return await read_receiver(endpoint_id, ctx)


@deliveries_router.post(
    "/receivers/bounces",
    dependencies=[Depends(role(Role.OPERATOR)), Depends(BodyRule(BOUNCE_BYTES, media_types=()))],
    status_code=204,
    summary="Report an e-mail that came back",
)
async def take_bounce(ctx: CurrentEndpointsContext, request: Request) -> None:
    """Let your mail server send its delivery reports here (RFC 3464).

    Addresses that do not exist are disabled, and the registrars hear of them. Other reasons are logged and count in the metric `mail_refused`.
    """
    await deliveries.take_bounce(ctx.tx, await request.body())


@deliveries_router.get(
    "/deliveries/{delivery_id}",
    dependencies=[Depends(OWNERS)],
    summary="A delivery with every attempt",
)
async def read_delivery(delivery_id: DeliveryId, ctx: CurrentEndpointsContext) -> DeliveryDetailOut:
    """The request body, and the result of each attempt.

    An attempt includes the start of the response, except for endpoints in private networks.
    """
    attempts = await delivery_log.get_attempts(ctx.db, delivery_id, ctx.own_member)
    return DeliveryDetailOut.detailed(attempts, ctx.keyring, ctx.url)


_SENT_AT = "2026-03-10T04:00:00Z"
_HEADERS: list[dict[str, Any]] = [
    {
        "name": name,
        "in": "header",
        "required": True,
        "description": description,
        "schema": {"type": "string"},
    }
    for name, description in (
        ("webhook-id", "The same for all attempts of a delivery. Ignore an id that you know."),
        ("webhook-timestamp", "The time of the attempt in Unix seconds."),
        ("webhook-signature", "Signatures according to the Standard Webhooks specification."),
    )
]


def _webhook(event_type: EventType) -> dict[str, Any]:
    schema = {name: part for name, part in event_type.schema.items() if name != "$schema"}
    data = {**event_type.example, "url": "https://gongyue.example/v1/inbox/ntc_1"}
    example = {"type": event_type.type, "timestamp": _SENT_AT, "data": data, "member_id": MEMBER_ID}
    return {
        "post": {
            "summary": event_type.meaning.en,
            "description": event_type.meaning.zh,
            "parameters": _HEADERS,
            "security": [],
            "requestBody": {
                "required": True,
                "content": {"application/json": {"schema": schema, "example": example}},
            },
            "responses": {
                "2XX": {"description": "Delivered. Other responses are retried."},
                "410": {"description": "The endpoint is disabled."},
            },
        }
    }


WEBHOOKS = {event_type.type: _webhook(event_type) for event_type in EVENT_TYPES.values()}
"""The path item of each webhook, by its type."""

event_types_router = APIRouter(
    prefix="/v1",
    tags=["Read the types of webhooks"],
    dependencies=[Depends(PUBLIC_ACCESS)],
    route_class=ServiceRoute,
)


@event_types_router.get("/event-types", summary="All types of webhooks")
async def list_event_types(ctx: CurrentContext) -> Page[EventTypeOut]:
    """Each type with its meaning, the JSON schema of its body and an example. All types are on one page."""
    types = [EventTypeOut.of(event_type, ctx.url) for event_type in EVENT_TYPES.values()]
    return Page(items=types, next_cursor=None)

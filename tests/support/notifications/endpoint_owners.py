"""Helpers for tests in which members own webhook endpoints on this machine and a deliverer is running."""

import asyncio
import json
from collections import Counter
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from datetime import timedelta
from typing import Any

from sqlalchemy import text

from deploy.demo.caller import Caller
from services.notifications.delivery.store.recovery import skip_waiting
from shared.contracts.base import Envelope, Event, envelope
from shared.db.wakeups import Topic
from shared.kernel.ids import new_id
from tests.support.eventually import eventually
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_delivery import deliverer
from tests.support.notifications.webhook_receiver import (
    Received,
    Receiver,
    Reply,
    echo_challenge,
    running_receiver,
)

VERIFICATION = "notifications.endpoint.verification_requested.v1"
CIRCULAR = "notifications.circular.issued.v1"

IDLE = """
SELECT NOT EXISTS (SELECT FROM webhook_messages WHERE NOT is_expanded)
   AND NOT EXISTS (
       SELECT FROM webhook_queues
       WHERE running <> '{}' OR due_at <= clock_timestamp() AND NOT (
           is_mail AND EXISTS (SELECT FROM mailbox_faults WHERE next_probe_at > procedure_now())))
"""
DUE_NOW = (
    "UPDATE mailbox_faults SET next_probe_at = procedure_now() WHERE next_probe_at IS NOT NULL",
    "UPDATE webhook_deliveries SET next_attempt_at = clock_timestamp() WHERE status = 'pending'",
    "UPDATE webhook_queues SET due_at = clock_timestamp(), held_until = NULL WHERE running = '{}'",
)


def webhook_body(request: Received) -> dict[str, Any]:
    """The JSON body of a webhook."""
    body: dict[str, Any] = json.loads(request.body)
    return body


def confirming_as_json(request: Received) -> Reply:
    """Like ``echo_challenge``, but return the challenge in a JSON object."""
    if webhook_body(request)["type"] == VERIFICATION:
        return Reply(
            200, json.dumps({"challenge": webhook_body(request)["data"]["challenge"]}).encode()
        )
    return Reply()


def answering(status: int) -> Callable[[Received], Reply]:
    """Return a receiver behavior that confirms ownership checks and responds to other requests with ``status``."""

    def behave(request: Received) -> Reply:
        return (
            echo_challenge(request)
            if webhook_body(request)["type"] == VERIFICATION
            else Reply(status)
        )

    return behave


class Owners:
    """Manages members' endpoints over the API, and reads the requests that their receivers got.

    Each path of ``receiver`` acts as a separate system.
    """

    def __init__(self, office: NotificationsOffice, receiver: Receiver) -> None:
        self.office = office
        self.receiver = receiver
        self._sequences: Counter[tuple[str, str]] = Counter()

    def of(self, unit: str) -> Caller:
        """An API client for the unit's representative."""
        return self.office.as_member(unit)

    async def register(self, unit: str, path: str = "hook", *event_types: str) -> dict[str, Any]:
        """Create an endpoint for the unit, which starts the ownership check. Return the response body."""
        body = {"target_url": self.receiver.url(path), "event_types": list(event_types)}
        made: dict[str, Any] = await self.of(unit).post("/v1/webhook-endpoints", body, expect=201)
        return made

    async def endpoint(self, unit: str, path: str = "hook", *event_types: str) -> dict[str, Any]:
        """Create an endpoint and wait until it is active. The result contains its secret."""
        made = await self.register(unit, path, *event_types)
        return made | await self.until(unit, made, status="active")

    async def get_endpoint(self, unit: str, endpoint: dict[str, Any]) -> dict[str, Any]:
        """The endpoint's current state."""
        seen: dict[str, Any] = await self.of(unit).get(path_of(endpoint))
        return seen

    async def until(self, unit: str, endpoint: dict[str, Any], **fields: Any) -> dict[str, Any]:
        """Wait until the endpoint has these ``fields``, and return it."""

        async def is_so() -> bool:
            seen = await self.get_endpoint(unit, endpoint)
            return {name: seen[name] for name in fields} == fields

        await eventually(is_so)
        return await self.get_endpoint(unit, endpoint)

    async def test_event(self, unit: str, endpoint: dict[str, Any]) -> str:
        """Send a test event and return its webhook id."""
        sent = await self.of(unit).post(
            f"{path_of(endpoint)}/test-event", {"type": CIRCULAR}, expect=202
        )
        return str(sent["webhook_id"])

    async def log(self, unit: str, endpoint: dict[str, Any], query: str = "") -> list[Any]:
        """The first page of the endpoint's deliveries."""
        page = await self.of(unit).get(f"{path_of(endpoint)}/deliveries{query}")
        return list(page["items"])

    def requests(self, path: str = "hook") -> list[Received]:
        """The requests received at a path, in order, without ownership checks."""
        return [
            request
            for request in self.receiver.by_path()[path]
            if webhook_body(request)["type"] != VERIFICATION
        ]

    def received_types(self, path: str = "hook") -> list[str]:
        """The event types of the requests received at a path, without ownership checks."""
        return [webhook_body(request)["type"] for request in self.requests(path)]

    def checks(self, path: str = "hook") -> list[Received]:
        """The ownership checks received at a path."""
        return [
            request
            for request in self.receiver.by_path()[path]
            if webhook_body(request)["type"] == VERIFICATION
        ]

    async def idle(self) -> None:
        """Wait until no delivery is due or in progress, except e-mails that wait for the next probe."""

        async def is_idle() -> bool:
            return bool(await self.office.scalar(IDLE))

        await eventually(is_idle)

    async def make_due(self) -> None:
        """Make all pending deliveries due now, and wait until they have been attempted."""
        async with self.office.database.begin() as tx:
            for statement in DUE_NOW:
                await tx.run(text(statement))
        self.office.database.wakeups.wake({Topic.DELIVERIES})
        await self.idle()

    async def wait(self, *hours: float) -> None:
        """Let each of these times pass, as the test clock does, and wait for the attempts that become due."""
        for time in hours:
            await self.idle()
            async with self.office.database.begin() as tx:
                await skip_waiting(tx, timedelta(hours=time))
        await self.idle()

    async def recover(self, unit: str, endpoint: dict[str, Any], since: str) -> None:
        """Request a recovery, and wait for the attempts that become due."""
        await self.of(unit).post(f"{path_of(endpoint)}/recovery", {"since": since}, expect=202)
        await self.until(unit, endpoint, is_recovering=False)
        await self.idle()

    async def publish_register_changes(self) -> None:
        """Publish the changes in the fake register that the roster does not have yet."""
        known: int = await self.office.scalar("SELECT watermark FROM roster_state")
        await self.announce(*self.office.register.changes[known:])

    async def announce(self, *events: Event) -> None:
        """Publish events with the next sequence numbers of their publishers and aggregates, and handle them."""
        envelopes = [self._next(event) for event in events]
        await consume_events(self.office.database, self.office.service.handlers, envelopes)

    def _next(self, event: Event) -> Envelope:
        series = event.type.partition(".")[0], event.aggregate_id
        self._sequences[series] += 1
        sequence, now = self._sequences[series], self.office.register.now
        return envelope(event, id=new_id("evt"), sequence=sequence, time=now)


@asynccontextmanager
async def owners_of(
    office: NotificationsOffice,
    behave: Callable[[Received], Reply] = echo_challenge,
    *,
    with_mail: bool = False,
) -> AsyncIterator[Owners]:
    """Run a deliverer and a receiver until the block ends. ``behave`` produces the receiver's responses."""
    async with running_receiver(behave) as receiver, delivering(office, with_mail=with_mail):
        yield Owners(office, receiver)


@asynccontextmanager
async def delivering(
    office: NotificationsOffice, *, with_mail: bool = False
) -> AsyncIterator[None]:
    """Run a deliverer until the block ends."""
    running = asyncio.create_task(deliverer(office, with_mail=with_mail).run())
    try:
        yield
    finally:
        running.cancel()
        await asyncio.gather(running, return_exceptions=True)


def path_of(resource: dict[str, Any]) -> str:
    """The path in the URL of an endpoint or a delivery."""
    return str(resource["url"]).removeprefix("http://suite.test")

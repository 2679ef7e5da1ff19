"""A change to an endpoint takes effect at once, even during a run of deliveries to it."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import pytest

from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import (
    VERIFICATION,
    Owners,
    delivering,
    path_of,
    webhook_body,
)
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_delivery import deliverer
from tests.support.notifications.webhook_receiver import (
    Received,
    Reply,
    echo_challenge,
    running_receiver,
)
from tests.support.notifications.webhook_secrets import rotate_secret, verifies

pytestmark = pytest.mark.slow

CIRCULARS = 8
ANSWERS_AFTER = 0.4
"""The receiver's response delay, in seconds.

A deliverer reloads an endpoint's settings more often, so at most one request after a change uses the old settings.
"""


def slow(request: Received) -> Reply:
    """Confirm ownership checks at once, and delay the response to all other requests."""
    return (
        echo_challenge(request)
        if webhook_body(request)["type"] == VERIFICATION
        else Reply(after=ANSWERS_AFTER)
    )


async def endpoint_with_a_backlog(owners: Owners, unit: str) -> dict[str, Any]:
    async with delivering(owners.office):
        endpoint = await owners.endpoint(unit)
    # No deliverer runs now: on a busy machine, it would drain the queue as it fills.
    for _ in range(CIRCULARS):
        await owners.office.issue()
    return endpoint


@asynccontextmanager
async def slow_run(
    office: NotificationsOffice, unit: str
) -> AsyncIterator[tuple[Owners, dict[str, Any]]]:
    """Start a run of deliveries, and enter the block while the second request is open."""
    async with running_receiver(slow) as receiver:
        owners = Owners(office, receiver)
        made = await endpoint_with_a_backlog(owners, unit)
        async with delivering(office):
            await until_requested(owners, 2)
            yield owners, made


async def until_requested(owners: Owners, count: int) -> None:
    async def is_requested() -> bool:
        return len(owners.requests()) >= count

    await eventually(is_requested)


def since(owners: Owners, at: float) -> list[Received]:
    """The requests received at the default path after ``at``."""
    return [request for request in owners.requests() if request.at > at]


@pytest.mark.parametrize("compromised", [False, True])
async def test_a_new_secret_signs_the_rest_of_a_run(
    office: NotificationsOffice, *, compromised: bool
) -> None:
    unit = await office.add_member()
    async with slow_run(office, unit) as (owners, made):
        new = (await rotate_secret(owners, unit, made, compromised=compromised))["secret"]
        rotated_at = asyncio.get_running_loop().time()
        await owners.idle()
        later = since(owners, rotated_at)
        assert len(owners.requests()) == CIRCULARS
        assert len(later) >= CIRCULARS // 2
        assert sum(not verifies(new, request) for request in later) <= 1
        assert sum(verifies(made["secret"], request) for request in later) <= (
            1 if compromised else len(later)
        )


async def test_the_rest_of_a_run_goes_to_the_new_address(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with slow_run(office, unit) as (owners, made):
        change = {"target_url": owners.receiver.url("new")}
        await owners.of(unit).request("PATCH", path_of(made), change, expect=200)
        moved_at = asyncio.get_running_loop().time()
        await owners.until(unit, made, status="active")
        await owners.idle()
        assert len(since(owners, moved_at)) <= 1
        webhook_ids = [request.webhook_id for request in owners.requests() + owners.requests("new")]
        assert len(webhook_ids) == len(set(webhook_ids)) == CIRCULARS


async def test_a_deleted_endpoint_does_not_get_the_rest_of_a_run(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with slow_run(office, unit) as (owners, made):
        await owners.of(unit).request("DELETE", path_of(made), expect=204)
        deleted_at = asyncio.get_running_loop().time()

        # A full run to another endpoint takes longer than the rest of the first run would.
        other = await owners.endpoint(unit, "other")
        for _ in range(CIRCULARS):
            await owners.test_event(unit, other)

        async def has_arrived() -> bool:
            return len(owners.received_types("other")) == CIRCULARS

        await eventually(has_arrived)
        assert len(since(owners, deleted_at)) <= 1, "one request may still use the old settings"


async def assert_the_sent_requests_are_recorded_as_delivered(office: NotificationsOffice) -> None:
    """These are the ownership check and two webhooks."""
    count = "SELECT count(*) FROM webhook_deliveries WHERE status = 'delivered' AND attempts = 1"
    assert await office.scalar(count) == 1 + 2


async def assert_the_lease_is_released(office: NotificationsOffice) -> None:
    """Another deliverer can then send the remaining webhooks at once."""
    assert await office.scalar("SELECT running FROM webhook_queues") == []


async def test_a_stopping_deliverer_finishes_its_open_request_and_leaves_the_rest_to_others(
    office: NotificationsOffice,
) -> None:
    async with running_receiver(slow) as receiver:
        owners = Owners(office, receiver)
        await endpoint_with_a_backlog(owners, await office.add_member())
        running = asyncio.create_task(deliverer(office).run())
        await until_requested(owners, 2)

        running.cancel()
        await asyncio.wait([running])

    assert len(owners.requests()) == 2
    await assert_the_sent_requests_are_recorded_as_delivered(office)
    await assert_the_lease_is_released(office)

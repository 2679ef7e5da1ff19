"""Delivery never stops silently: each message arrives, or its member is told."""

import json
from random import Random

import pytest

from shared.contracts.notifications import DeliveriesGivenUp, EndpointCheckFailed, EndpointDisabled
from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
    answering,
    owners_of,
    path_of,
    webhook_body,
)
from tests.support.notifications.webhook_receiver import Reply, echo_challenge

ALL_RETRIES = (0.01, 0.11, 0.61, 2.41, 6.01, 12.01, 16.81, 24.01, 28.81)
"""The longest delay before each retry, in hours. They add up to 91 hours."""

WEEK = 7 * 24
LONG_AGO = "2020-01-01T00:00:00Z"


async def published(office, event_class):
    async with office.database.read() as db:
        rows = await db.rows(
            "SELECT body FROM outgoing_events WHERE type = :type", type=event_class.type
        )
    return [event_class.model_validate(json.loads(row.body)["data"]) for row in rows]


def failing_at(path, status):
    return lambda request: Reply(status) if request.path == path else echo_challenge(request)


def numbers_of(requests):
    return [webhook_body(request)["data"]["number"] for request in requests]


async def give_up_two_circulars(owners, member):
    """Let an endpoint fail until all retries are used, and return it. The member's other endpoint works."""
    endpoint = await owners.endpoint(member)
    await owners.endpoint(member, "working")
    owners.receiver.behave = failing_at("hook", 500)

    await owners.office.issue()
    await owners.office.issue()
    await owners.wait(*ALL_RETRIES)
    return endpoint


@pytest.mark.slow
async def test_an_outage_of_four_days_is_reported_once_with_the_way_to_resend(office):
    member = await office.add_member()
    async with owners_of(office) as owners:
        await give_up_two_circulars(owners, member)

        (warning,) = await published(office, DeliveriesGivenUp)
        await owners.announce(warning)
        await owners.idle()

        notice = (await office.inbox(member))[0]
        assert "Resend messages" in str(await owners.of(member).get(path_of(notice)))
        assert warning.type in owners.received_types("working")


@pytest.mark.slow
async def test_an_active_endpoint_counts_its_given_up_messages_until_a_recovery_resends_them(
    office,
):
    member = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await give_up_two_circulars(owners, member)
        await owners.announce(*await published(office, DeliveriesGivenUp))
        await owners.idle()
        seen = await owners.get_endpoint(member, endpoint)
        assert seen["status"] == "active"
        assert seen["given_up_count"] == 2

        owners.receiver.behave = echo_challenge
        await owners.recover(member, endpoint, seen["given_up_since"])

        # Each circular had ten failed attempts, and is resent once.
        assert owners.received_types() == [CIRCULAR] * 22
        assert (await owners.get_endpoint(member, endpoint))["given_up_count"] == 0


@pytest.mark.slow
async def test_a_former_member_is_told_that_its_last_webhook_was_given_up(office):
    member = await office.add_member()
    async with owners_of(office, answering(410)) as owners:
        await owners.endpoint(member)
        office.register.end(member)
        await owners.publish_register_changes()
        await owners.idle()

    (warning,) = await published(office, DeliveriesGivenUp)
    await owners.announce(warning)
    assert not warning.can_resend
    assert [notice["kind"] for notice in await office.inbox(member)] == [warning.type]


async def fail_until_all_retries_are_used(owners):
    await owners.idle()
    for _ in ALL_RETRIES:
        await owners.make_due()


@pytest.mark.slow
async def test_failures_that_lose_no_real_message_cause_no_warning(office):
    """One endpoint fails a test event. Another, which was never active, fails its ownership check."""
    member = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(member)
        owners.receiver.behave = lambda _: Reply(500)
        new_endpoint = await owners.register(member, "new")
        await owners.test_event(member, endpoint)
        await fail_until_all_retries_are_used(owners)

    assert len(await owners.log(member, endpoint, "?status=failed")) == 1, "the test event failed"
    assert (await owners.get_endpoint(member, endpoint))["given_up_count"] == 0
    assert await published(office, DeliveriesGivenUp) == []

    assert (await owners.get_endpoint(member, new_endpoint))["ownership_check"] == "failed"
    assert await published(office, EndpointCheckFailed) == []


async def store_the_outage_as_before_the_upgrade(office):
    """An earlier release did not record the latest failure, so the retry time is counted from zero again."""
    await office.execute("UPDATE webhook_queues SET failed_at = NULL, reported_at = NULL")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("is_upgraded", "hours_until_disabled"),
    [
        pytest.param(False, 5, id="91 hours before the week and 25 after it count"),
        pytest.param(True, 96, id="only the 25 hours since an upgrade count"),
    ],
)
async def test_a_quiet_week_neither_counts_as_failure_nor_ends_the_outage(
    office, is_upgraded, hours_until_disabled
):
    """An endpoint is disabled after 120 hours of retries. A week in which no retry is waiting adds nothing."""
    member = await office.add_member()
    async with owners_of(office, answering(500)) as owners:
        endpoint = await owners.endpoint(member)
        await office.issue()
        await owners.wait(*ALL_RETRIES, WEEK)
        if is_upgraded:
            await store_the_outage_as_before_the_upgrade(office)

        await office.issue()
        await owners.wait(1, 24)
        assert (await owners.get_endpoint(member, endpoint))["status"] == "active"
        assert len(await published(office, DeliveriesGivenUp)) == 1, "it is still the same outage"

        await owners.wait(hours_until_disabled)
        assert (await owners.get_endpoint(member, endpoint))["status"] == "disabled"


@pytest.mark.slow
async def test_a_mistyped_url_is_reported_once(office):
    member = await office.add_member()
    async with owners_of(office, failing_at("typo", 404)) as owners:
        path = path_of(await owners.endpoint(member))

        async def fail_check():
            await owners.idle()
            await owners.make_due()
            await owners.make_due()
            assert (await owners.of(member).get(path))["ownership_check"] == "failed"

        change = {"target_url": owners.receiver.url("typo")}
        await owners.of(member).request("PATCH", path, change, expect=200)
        await fail_check()
        await owners.of(member).post(f"{path}/enabling")
        await fail_check()

    (warning,) = await published(office, EndpointCheckFailed)
    await owners.announce(warning)
    assert [notice["kind"] for notice in await office.inbox(member)] == [warning.type]


@pytest.mark.slow
async def test_a_recovery_right_after_enabling_waits_for_the_check(office):
    member = await office.add_member()
    async with owners_of(office, answering(500)) as owners:
        endpoint = await owners.endpoint(member)
        circulars = [await office.issue(), await office.issue()]
        await owners.wait(WEEK)  # the failures disable the endpoint
        circulars.append(await office.issue())

        owners.receiver.behave = lambda _: Reply(503)  # the ownership check fails too
        owners.receiver.received.clear()
        await owners.of(member).post(f"{path_of(endpoint)}/enabling")
        await owners.recover(member, endpoint, LONG_AGO)
        assert owners.requests() == []

        owners.receiver.behave = echo_challenge
        await owners.of(member).post(f"{path_of(endpoint)}/enabling")
        await owners.idle()

    assert numbers_of(owners.requests()) == [circular["number"] for circular in circulars]


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed", [1, *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(2, 12))]
)
async def test_every_message_is_delivered_or_reported_after_random_outages(office, seed):
    """The member does what its notices say, and nothing else. It must then have every circular."""
    random = Random(seed)
    member = await office.add_member()
    issued = set()
    accepted = []

    def accept(request):
        if webhook_body(request)["type"] == CIRCULAR:
            accepted.append(request)
        return echo_challenge(request)

    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(member)
        for _ in range(4):
            await office.execute("DELETE FROM outgoing_events")  # forget earlier warnings
            issued |= await random_outage(owners, random)
            warnings = await published(office, DeliveriesGivenUp)
            assert len(warnings) <= 1, "an outage is reported at most once"

            owners.receiver.behave = accept
            await owners.wait(30)  # longer than any retry delay
            assert not warnings or set(numbers_of(accepted)) != issued, "a false alarm"

            if await published(office, EndpointDisabled):
                await owners.of(member).post(f"{path_of(endpoint)}/enabling")
                await owners.recover(member, endpoint, LONG_AGO)
            elif warnings:
                await owners.recover(member, endpoint, warnings[0].since.isoformat())
            assert set(numbers_of(accepted)) == issued


async def random_outage(owners, random):
    """Let the receiver fail for a random time, and return the numbers of the circulars issued meanwhile."""
    failure = random.choice([Reply(500), Reply(302), Reply(cut=True), Reply(429, retry_after="9")])
    owners.receiver.behave = lambda _: failure

    numbers = {(await owners.office.issue())["number"]}
    for hours in (*ALL_RETRIES, 10, WEEK)[: random.randint(6, 11)]:
        if random.random() < 0.2:
            numbers.add((await owners.office.issue())["number"])
        await owners.wait(hours)
    return numbers


@pytest.mark.slow
async def test_an_endpoint_does_not_count_the_given_up_messages_of_another(office):
    member, other_member = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        unaffected = await owners.endpoint(other_member, "unaffected")

        await give_up_two_circulars(owners, member)

        seen = await owners.get_endpoint(other_member, unaffected)
        assert (seen["given_up_count"], seen["given_up_since"]) == (0, None)

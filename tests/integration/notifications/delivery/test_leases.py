"""Leases on endpoints: what happens when a deliverer is killed, or reports late or twice."""

from datetime import timedelta
from typing import Any

import pytest

from services.notifications.delivery.store.deliveries import (
    AttemptResult,
    DeliveryRun,
    LeasedDelivery,
    RunReport,
    lease_runs,
)
from services.notifications.delivery.store.messages import expand_messages
from services.notifications.delivery.usecases.deliveries import evaluate_attempt, record_reports
from services.notifications.notices.domain.attempt import AttemptResponse
from shared.db.wakeups import Topic
from tests.support.notifications.endpoint_owners import CIRCULAR, owners_of, path_of
from tests.support.notifications.endpoints import create_endpoints, expire_leases
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.wrong_clock import shift_timestamps

pytestmark = pytest.mark.slow

CIRCULARS = 6


async def endpoint_with_pending_deliveries(
    office: NotificationsOffice, unit: str
) -> dict[str, Any]:
    """Create an endpoint with several pending deliveries, while no deliverer runs."""
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
    await queue_circulars(office)
    return made


async def queue_circulars(office: NotificationsOffice) -> None:
    for _ in range(CIRCULARS):
        await office.issue()
    async with office.database.begin() as tx:
        while await expand_messages(tx):
            pass


async def lease(office: NotificationsOffice) -> DeliveryRun:
    """Lease the only endpoint and return its run."""
    async with office.database.begin() as tx:
        (run,) = await lease_runs(tx, settings_of(office).keyring, limit=10, slow=False)
    return run


def attempt(
    office: NotificationsOffice, run: DeliveryRun, taken: LeasedDelivery, answer: AttemptResponse
) -> AttemptResult:
    """Build the result of an attempt that got ``answer`` with no delay."""
    return evaluate_attempt(
        taken,
        answer,
        settings_of(office).keyring,
        started_at=run.taken_at,
        duration=timedelta(0),
        lot=0,
    )


async def report(office: NotificationsOffice, *reports: RunReport) -> None:
    """Record reports about runs."""
    async with office.database.begin() as tx:
        await record_reports(tx, reports)


async def attempts(
    office: NotificationsOffice, unit: str, made: dict[str, Any]
) -> list[list[tuple[int, str]]]:
    """The attempts (number, outcome) at each delivery of a circular, in the order of the circulars."""
    api = office.as_member(unit)
    page = await api.get(f"{path_of(made)}/deliveries")
    whole = [await api.get(path_of(e)) for e in reversed(page["items"]) if e["type"] == CIRCULAR]
    return [[(a["number"], a["outcome"]) for a in entry["attempts"]] for entry in whole]


@pytest.mark.parametrize("is_killed", [False, True])
async def test_webhooks_are_not_delayed_after_the_clock_is_set_back(
    office: NotificationsOffice, is_killed: bool
) -> None:
    """The same applies to the lease of a killed deliverer. As in production, there is no test clock."""
    await office.execute("DELETE FROM test_clock")
    office.register.now = await office.scalar("SELECT procedure_now()")
    await endpoint_with_pending_deliveries(office, await office.add_member())
    if is_killed:
        await lease(office)
    await shift_timestamps(office.database)
    async with office.database.begin() as tx:
        assert not await lease_runs(tx, settings_of(office).keyring, limit=10, slow=False)
    assert await office.run_timer("hurry_webhooks") == 1
    assert len((await lease(office)).deliveries) == CIRCULARS
    assert await office.run_timer("hurry_webhooks") == 0, "the new lease is valid"


async def abandon_a_run_during_the_third_delivery(office: NotificationsOffice) -> None:
    """A deliverer reports a 204 and a 500, is killed, and its lease expires."""
    run = await lease(office)
    first, second = (
        attempt(office, run, delivery, AttemptResponse.of(status))
        for delivery, status in zip(run.deliveries, (204, 500), strict=False)
    )
    await report(office, RunReport(run, [first]), RunReport(run, [second]))
    await expire_leases(office.database)


async def test_after_an_expired_lease_only_the_started_delivery_is_interrupted(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    endpoint = await endpoint_with_pending_deliveries(office, unit)
    await abandon_a_run_during_the_third_delivery(office)

    await lease(office)

    reported = [[(1, "delivered")], [(1, "refused")]]
    assert await attempts(office, unit, endpoint) == [*reported, [(1, "interrupted")], [], [], []]


async def test_the_next_run_repeats_an_interrupted_delivery_without_counting_a_failure(
    office: NotificationsOffice,
) -> None:
    urls = {await office.add_member(): "http://hooks.unit.example/"}
    await create_endpoints(office.database, settings_of(office).keyring, urls)
    await queue_circulars(office)
    await abandon_a_run_during_the_third_delivery(office)

    interrupted, *untried = (await lease(office)).deliveries

    assert (interrupted.number, interrupted.failures) == (2, 0)
    assert [(delivery.number, delivery.failures) for delivery in untried] == [(1, 0)] * 3


async def test_a_repeated_report_is_recorded_once(office: NotificationsOffice) -> None:
    """A deliverer repeats a report if the connection breaks during the commit."""
    unit = await office.add_member()
    made = await endpoint_with_pending_deliveries(office, unit)
    run = await lease(office)
    refused = attempt(office, run, run.deliveries[0], AttemptResponse.of(500))
    for _ in range(2):
        await report(office, RunReport(run, [refused]))
    assert (await attempts(office, unit, made))[0] == [(1, "refused")]
    failures = "SELECT failures FROM webhook_deliveries WHERE id = :id"
    assert await office.scalar(failures, id=run.deliveries[0].id) == 1


async def test_a_report_for_a_lost_lease_is_discarded(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    made = await endpoint_with_pending_deliveries(office, unit)
    lost = await lease(office)
    await expire_leases(office.database)
    await lease(office)
    gone = attempt(office, lost, lost.deliveries[0], AttemptResponse.of(410))
    await report(office, RunReport(lost, [gone], is_over=True))
    assert (await attempts(office, unit, made))[:2] == [[(1, "interrupted")], []]
    assert (await office.as_member(unit).get(path_of(made)))["status"] == "active"
    assert await office.scalar("SELECT running <> '{}' FROM webhook_queues")


async def test_a_410_from_the_former_url_does_not_disable_the_endpoint(
    office: NotificationsOffice,
) -> None:
    """The delivery goes to the new URL, like all pending ones."""
    unit = await office.add_member()
    endpoint = await endpoint_with_pending_deliveries(office, unit)
    run = await lease(office)
    async with owners_of(office) as owners:
        change = {"target_url": owners.receiver.url("new")}
        await owners.of(unit).request("PATCH", path_of(endpoint), change, expect=200)

        gone = attempt(office, run, run.deliveries[0], AttemptResponse.of(410))
        await report(office, RunReport(run, [gone], is_over=True))

        moved = await owners.until(unit, endpoint, status="active")
        assert moved["target_url"] == change["target_url"]
        assert moved["disabled_reason"] is None
        await owners.idle()
        assert owners.received_types("new") == [CIRCULAR] * CIRCULARS
    assert (await attempts(office, unit, endpoint))[0] == [(1, "gone"), (2, "delivered")]


async def test_a_worker_does_not_sleep_after_a_full_batch_of_postponed_deliveries(office):
    await endpoint_with_pending_deliveries(office, await office.add_member())
    await office.execute(
        "UPDATE webhook_deliveries SET next_attempt_at = now() + interval '8 hours' WHERE status = 'pending'"
    )

    for goes_on in (True, False):
        async with office.database.begin() as tx:
            assert await lease_runs(tx, settings_of(office).keyring, limit=1, slow=False) == []
            assert (Topic.DELIVERIES in tx.wakes) == goes_on

"""Retries of failed deliveries follow the published schedule and the receiver's ``Retry-After``."""

from datetime import datetime, timedelta
from typing import Any

import pytest

from services.notifications.delivery.store.deliveries import RunReport, lease_runs
from services.notifications.delivery.store.messages import expand_messages
from services.notifications.delivery.usecases.deliveries import evaluate_attempt, record_reports
from services.notifications.notices.domain.attempt import JITTER, RETRY_SCHEDULE, AttemptResponse
from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
    Owners,
    answering,
    owners_of,
    path_of,
)
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.notifications.webhook_receiver import Received, Reply, echo_challenge

pytestmark = pytest.mark.slow

HOUR = timedelta(hours=1)
DUE = "SELECT due_at FROM webhook_queues"
"""When a deliverer will next send to the endpoint. NULL if no delivery is waiting."""

NOW = "SELECT clock_timestamp()"


def asking_to_wait(status: int) -> Reply:
    """Return a response with a ``Retry-After`` of one hour."""
    return Reply(status, retry_after="3600")


async def instant(office: NotificationsOffice, statement: str) -> datetime:
    found: datetime = await office.scalar(statement)
    return found


async def end_of_last_attempt(owners: Owners, unit: str, entry: dict[str, Any]) -> datetime:
    """The end of the last attempt at a delivery, less one millisecond because the duration is rounded."""
    whole = await owners.of(unit).get(path_of(entry))
    attempt = whole["attempts"][-1]
    began = datetime.fromisoformat(attempt["started_at"])
    return began + timedelta(milliseconds=attempt["duration_ms"] - 1)


async def test_each_failure_schedules_the_next_attempt_until_the_schedule_ends(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        owners.receiver.behave = answering(500)
        await office.issue()
        await owners.idle()

        for tried, pause in enumerate(RETRY_SCHEDULE, start=1):
            (entry, _) = await owners.log(unit, endpoint)
            assert (entry["status"], entry["tried"]) == ("pending", tried)
            due = datetime.fromisoformat(entry["next_attempt_at"])
            ended = await end_of_last_attempt(owners, unit, entry)
            assert ended + pause * (1 - JITTER) <= due
            assert due <= await instant(office, NOW) + pause * (1 + JITTER)
            # The deliverer uses the time that the log shows.
            assert await instant(office, DUE) == due
            await owners.make_due()

        (entry, _) = await owners.log(unit, endpoint)
        assert (entry["status"], entry["tried"]) == ("failed", len(RETRY_SCHEDULE) + 1)
        assert await office.scalar(DUE) is None, "no further attempt is scheduled"
        assert len(owners.requests()) == len(RETRY_SCHEDULE) + 1


@pytest.mark.parametrize("status", [429, 503])
async def test_retry_after_delays_all_deliveries_to_the_endpoint(
    office: NotificationsOffice, status: int
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit)
        owners.receiver.behave = answering(500)
        for _ in range(3):
            await office.issue()
            await owners.idle()

        owners.receiver.behave = lambda _: asking_to_wait(status)
        asked = await instant(office, NOW)
        await owners.make_due()
        owners.receiver.behave = echo_challenge
        for _ in range(2):
            await office.issue()
            await owners.idle()

        # Three first attempts, and the retry that got the Retry-After. Other retries and new circulars wait.
        assert owners.received_types() == [CIRCULAR] * 4
        assert await instant(office, DUE) >= asked + HOUR

        await owners.make_due()
        # All five circulars are sent after the pause.
        assert owners.received_types() == [CIRCULAR] * 9


async def test_retry_after_from_the_former_url_does_not_delay_the_new_one(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()

    def behave(request: Received) -> Reply:
        return asking_to_wait(503) if request.path == "old" else echo_challenge(request)

    async with owners_of(office) as owners:
        made = await owners.endpoint(unit, "old")
        owners.receiver.behave = behave
        await office.issue()
        await owners.idle()

        change = {"target_url": owners.receiver.url("new")}
        await owners.of(unit).request("PATCH", path_of(made), change, expect=200)
        await owners.until(unit, made, status="active")
        await office.issue()
        await owners.idle()

        assert owners.received_types("new") == [CIRCULAR] * 2, "also the one that waited"
        assert owners.received_types("old") == [CIRCULAR]


async def assert_the_endpoint_is_not_paused(office: NotificationsOffice) -> None:
    assert await office.scalar("SELECT held_until FROM webhook_queues") is None


async def test_a_late_retry_after_from_the_former_url_is_ignored(
    office: NotificationsOffice,
) -> None:
    """The response arrives after the endpoint's URL was changed."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "old")
    await office.issue()
    keyring = settings_of(office).keyring
    async with office.database.begin() as tx:
        await expand_messages(tx)
        (run,) = await lease_runs(tx, keyring, limit=10, slow=False)

    change = {"target_url": owners.receiver.url("new")}
    await owners.of(unit).request("PATCH", path_of(endpoint), change, expect=200)
    attempted = evaluate_attempt(
        run.deliveries[0],
        AttemptResponse.of(503, "3600"),
        keyring,
        started_at=run.taken_at,
        duration=timedelta(0),
        lot=0,
    )
    async with office.database.begin() as tx:
        await record_reports(tx, [RunReport(run, [attempted], is_over=True, hold=attempted.hold)])

    assert attempted.hold == HOUR, "the former URL asked for a pause"
    await assert_the_endpoint_is_not_paused(office)

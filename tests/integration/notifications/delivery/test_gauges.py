"""The gauges behind the alerts on deliveries are raised only by what the operator can repair."""

import pytest

from services.notifications.delivery.store.gauges import GAUGES
from services.notifications.mail.usecases.emails import queue_urgent_email
from tests.support.notifications.endpoint_owners import answering, owners_of, path_of

pytestmark = pytest.mark.slow

AN_HOUR_PASSES = (
    "UPDATE webhook_deliveries SET next_attempt_at = now() - interval '1 hour' WHERE status = 'pending'",
    "UPDATE webhook_queues SET due_at = now() - interval '1 hour' WHERE due_at IS NOT NULL",
)
PAUSE_MAIL = """
    INSERT INTO mailbox_faults (id, fault, since, latest_at, next_probe_at)
    VALUES (1, 'login', procedure_now() - interval '1 hour', procedure_now(), procedure_now() + interval '1 hour')
"""


async def gauge(office, name):
    async with office.database.read() as db:
        return round(await db.value(GAUGES[name][1]), -2 if name.endswith("_seconds") else 0)


async def gauge_after(office, name, *statements):
    """Return a gauge's value after some changes, which no worker gets to see."""
    async with office.database.begin() as tx:
        for statement in statements:
            await tx.run(statement)
        value = await tx.value(GAUGES[name][1])
        await tx.rollback()
    return round(value, -2)


async def failing_webhook(office, *, is_stopped=False):
    unit = await office.add_member()
    async with owners_of(office, answering(500)) as owners:
        endpoint = await owners.endpoint(unit)
        await office.issue()
        await owners.idle()
        if is_stopped:
            await owners.of(unit).post(f"{path_of(endpoint)}/disabling")


async def test_a_due_retry_that_nobody_sends_is_late(office):
    await failing_webhook(office)

    assert await gauge_after(office, "deliveries_late_seconds", *AN_HOUR_PASSES) == 3600


async def test_a_stopped_webhook_is_neither_late_nor_disabled_after_failures(office):
    await failing_webhook(office, is_stopped=True)

    assert await gauge_after(office, "deliveries_late_seconds", *AN_HOUR_PASSES) == 0
    assert await gauge(office, "receivers_disabled") == 0


async def test_a_webhook_that_asked_for_a_pause_is_not_late(office):
    await failing_webhook(office)
    pause = "UPDATE webhook_queues SET due_at = now() + interval '1 day', held_until = now() + interval '1 day'"

    assert await gauge_after(office, "deliveries_late_seconds", *AN_HOUR_PASSES, pause) == 0


@pytest.mark.parametrize(("mailbox", "seconds"), [((), 3600), ((PAUSE_MAIL,), 0)])
async def test_a_contact_address_is_not_late_while_sending_is_paused(office, mailbox, seconds):
    await failing_webhook(office)
    as_mail = "UPDATE webhook_queues SET is_mail = true"

    late = await gauge_after(office, "deliveries_late_seconds", *AN_HOUR_PASSES, as_mail, *mailbox)

    assert late == seconds


async def test_an_urgent_email_is_late_only_from_when_it_was_queued(office):
    async with office.database.begin() as tx:
        await queue_urgent_email(tx, "evt_1", "li@unit.example", [("标题", "正文")], "/v1/")
    an_hour_passes = "UPDATE test_clock SET advance = advance + interval '1 hour'"

    assert await gauge(office, "emails_late_seconds") == 0
    assert await gauge_after(office, "emails_late_seconds", an_hour_passes) == 3600
    assert await gauge_after(office, "emails_late_seconds", an_hour_passes, PAUSE_MAIL) == 0


async def test_the_mailbox_alarm_has_a_gauge(office):
    assert await gauge(office, "mailbox_alarm_seconds") == 0
    assert await gauge_after(office, "mailbox_alarm_seconds", PAUSE_MAIL) == 3600


async def advance_the_test_clock(office):
    """In a trial, deliveries are created on the test clock, and attempted on the real one. The gauge compares both."""
    await office.execute("UPDATE test_clock SET advance = greatest(advance, interval '30 days')")


@pytest.mark.parametrize(("has_working_receiver", "expected"), [(False, 3), (True, 0)])
async def test_the_gauge_counts_unreachable_endpoints_only_while_no_endpoint_responds(
    office, has_working_receiver, expected
):
    """Three members are unreachable. Any response from a fourth, even a 500, shows that Gongyue's network works."""
    await advance_the_test_clock(office)
    async with owners_of(office) as owners:
        for _ in range(3):
            await owners.endpoint(await office.add_member())

    async with owners_of(office, answering(500)) as owners:  # the first receiver has stopped
        if has_working_receiver:
            await owners.endpoint(await office.add_member())
        await office.issue()
        await owners.idle()
        await owners.make_due()

        assert await gauge(office, "webhooks_unanswered") == expected

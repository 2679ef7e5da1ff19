"""The one loop that sends both queues: its limits, its cost, and what a crash can repeat."""

import asyncio

import pytest
from sqlalchemy import event

from services.notifications.mail.usecases.emails import queue_urgent_email
from services.notifications.mail.usecases.mail_queue import QueueName
from tests.support.eventually import eventually
from tests.support.notifications.hosted_mailbox import Provider
from tests.support.notifications.mailbox import mailbox
from tests.support.notifications.mailroom import Mailroom, in_both_queues

UNRECORDED = """
SELECT CAST(:received AS integer) - (SELECT count(*) FROM letters WHERE settled_at IS NOT NULL)
       - (SELECT count(*) FROM webhook_deliveries WHERE status = 'delivered')
"""


def send_both_queues(mailroom):
    return asyncio.gather(*(mailroom.send(queue) for queue in QueueName))


async def received(mailroom, count):
    """Wait until the server has ``count`` e-mails. ``eventually`` polls too rarely for that."""
    async with asyncio.timeout(60):
        while len(mailroom.box.received) < count:  # noqa: ASYNC110 - the server has no event for it
            await asyncio.sleep(0.001)


@pytest.mark.slow
@pytest.mark.parametrize("connections", [3, 20])
async def test_at_most_thirty_emails_go_out_while_recording_is_held_up(mailroom, connections):
    """A crash repeats the e-mails that were sent but not recorded, so their number is limited."""
    mailroom = Mailroom(mailroom.office, mailroom.box, mailroom.queue, connections)
    for queue in QueueName:
        await mailroom.add_members(100, queue)
    await mailroom.queue_circular()
    sending = send_both_queues(mailroom)
    await received(mailroom, 70)  # the batches have grown by now

    async with mailroom.office.database.begin() as tx:
        await tx.run("LOCK mail_recipients")  # blocks the recording of results
        await mailroom.office.wait_until_blocked()
        await asyncio.sleep(0.5)
        sent = len(mailroom.box.received)
        unrecorded = await tx.value(UNRECORDED, received=sent)
    await sending

    assert sent < 200, "the mailing was already over, so the test shows nothing"
    assert 0 < unrecorded <= 30
    assert len(mailroom.box.received) == 200


@in_both_queues
@pytest.mark.slow
async def test_an_email_of_a_circular_costs_at_most_three_statements(mailroom, monkeypatch):
    # On a busy machine, the batches would shrink as they do for a slow server.
    monkeypatch.setattr("services.notifications.mail.usecases.mailing.MAX_BATCH_AGE_SECONDS", 60)
    await mailroom.add_members(150)
    await mailroom.queue_circular()
    statements = []

    def count(*_):
        statements.append(None)

    engine = mailroom.office.database.engine.sync_engine
    kinds = ("begin", "before_cursor_execute", "commit")
    for kind in kinds:
        event.listen(engine, kind, count)
    try:
        await mailroom.send()
    finally:
        for kind in kinds:
            event.remove(engine, kind, count)

    assert len(mailroom.box.received) == 150
    assert len(statements) <= 3 * 150


@in_both_queues
@pytest.mark.slow
async def test_a_mailing_uses_all_connections_but_one(mailroom, queue):
    provider = Provider()
    async with mailbox(0.5, protocol=provider) as box:
        mailroom = Mailroom(mailroom.office, box, queue, connections=6)
        await mailroom.add_members(15)

        await mailroom.send_circular()
        mailroom.mailing.mailer.close()

    assert provider.most_at_a_time == 5


@pytest.mark.slow
async def test_the_queues_take_turns(mailroom):
    await mailroom.add_members(12, QueueName.PEOPLE)
    (contact,) = await mailroom.add_members(1, QueueName.CONTACTS)
    await mailroom.queue_circular()
    mailroom.box.seconds = 0.1

    await send_both_queues(mailroom)

    assert contact in [email["To"] for email in mailroom.box.received[:6]]


@pytest.mark.slow
async def test_an_urgent_email_overtakes_a_mailing_to_contact_addresses(mailroom):
    await mailroom.add_members(20)
    await mailroom.queue_circular()
    mailroom.box.seconds = 0.1
    sending = asyncio.create_task(mailroom.send())
    await received(mailroom, 2)

    async with mailroom.office.database.begin() as tx:
        await queue_urgent_email(tx, "urgent", "urgent@unit.example", [("紧急", "")], "/v1/")
    await mailroom.send(QueueName.PEOPLE)
    await sending

    assert mailroom.box.to("urgent@unit.example")
    assert mailroom.box.received[-1]["To"] != "urgent@unit.example"


async def test_an_address_keeps_its_place_for_a_second_email(mailroom):
    mailroom = Mailroom(mailroom.office, mailroom.box, mailroom.queue, connections=1)
    addresses = await mailroom.add_members(8)
    for _ in range(2):
        await mailroom.queue_circular()

    await mailroom.send()

    first_half = [email["To"] for email in mailroom.box.received[: len(addresses)]]
    assert len(set(first_half)) < len(addresses)


@pytest.mark.slow
async def test_a_hanging_email_holds_up_only_those_to_the_same_address(mailroom):
    mailroom.box.seconds = 60
    mailroom.box.slow_recipients = {"slow@unit.example"}
    async with mailroom.office.database.begin() as tx:
        for number, name in enumerate(["slow", "slow", "slow", "other"]):
            await queue_urgent_email(tx, str(number), f"{name}@unit.example", [("a", "b")], "/v1/")
    mailroom.mailing.grace_seconds = 0

    sending = asyncio.create_task(mailroom.send(QueueName.PEOPLE))
    await eventually(lambda: asyncio.sleep(0, mailroom.box.to("other@unit.example")), within=10)
    sending.cancel()
    await asyncio.gather(sending, return_exceptions=True)

    assert mailroom.box.attempts == 2


async def assert_the_interrupted_emails_stay_queued_and_lose_no_attempt(mailroom):
    assert await mailroom.unsent() == 4, "two in each queue"
    assert await mailroom.office.scalar("SELECT max(attempts) FROM letters") == 0


@pytest.mark.slow
async def test_stopping_gives_up_on_unconfirmed_emails_after_one_grace_period(mailroom):
    for queue in QueueName:
        await mailroom.add_members(2, queue)
    await mailroom.queue_circular()
    mailroom.box.seconds = 60
    mailroom.mailing.grace_seconds = 0.2
    tasks = [asyncio.create_task(mailroom.send(queue)) for queue in QueueName]
    await received(mailroom, 1)

    for task in tasks:  # one after the other, as the supervisor does
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
        assert mailroom.mailing.grace_seconds <= 0, "the first stop uses up the grace period"

    await assert_the_interrupted_emails_stay_queued_and_lose_no_attempt(mailroom)

"""Both queues follow the rule that decides whether a refusal is the recipient's fault or our mailbox's."""

import asyncio
from datetime import timedelta

import pytest

from services.notifications.delivery.store.recovery import hurry_webhooks
from services.notifications.mail.domain.blame import address_digest
from services.notifications.mail.outbound import MAX_ATTEMPT_SECONDS
from services.notifications.mail.store.emails import MAIL_LEASE
from services.notifications.mail.usecases.mail_queue import QueueName
from shared import mail, mail_pool
from shared.db.migration_runner import downgrade, upgrade
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.notifications.mailroom import Mailroom, in_both_queues

NON_EXISTENT = "550 A non-existent account is among the recipients"
WRONG_LOGIN = "553 5.7.1 This login may not use that sender"
ALLOWANCE = "450 Allowance used up for this hour"

MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)


@in_both_queues
@pytest.mark.parametrize(
    "words", [NON_EXISTENT, pytest.param("554 Rejected", marks=pytest.mark.slow)]
)
async def test_the_retries_of_five_dead_addresses_do_not_hold_up_the_next_circular(room, words):
    addresses = await room.add_members(20)
    dead = addresses[::4]
    room.box.data_refusals = dict.fromkeys(dead, words)
    await room.send_circular()

    await room.wait(MINUTE / 3)
    has_alarm = await room.has_alarm()
    await room.send_circular()

    assert not has_alarm
    assert room.copies([address for address in addresses if address not in dead]) == {2}


async def test_a_non_existent_account_is_recorded_for_the_registrars(room):
    (dead,) = await room.add_members(1)
    room.box.data_refusals[dead] = NON_EXISTENT

    await room.send_circular()

    assert await room.office.scalar("SELECT url FROM missing_contacts") == f"mailto:{dead}"


@in_both_queues
async def test_a_server_that_refuses_every_recipient_raises_the_alarm_until_it_accepts_one(room):
    addresses = await room.add_members(12)
    room.box.refusals = dict.fromkeys(addresses, WRONG_LOGIN)

    await room.send_circular()
    await room.wait(HOUR)
    alarm = await room.alarm()
    room.box.refusals.clear()
    await room.wait(10 * MINUTE)

    assert (alarm["is_refusing"], alarm["fault"], alarm["emails_waiting"]) == (True, "sender", 12)
    assert room.copies(addresses) == {1}
    assert not await room.has_alarm()


@in_both_queues
@pytest.mark.slow
@pytest.mark.parametrize("members", [2, 5])
async def test_no_email_is_given_up_however_long_every_recipient_is_refused(room, members):
    addresses = await room.add_members(members)
    await room.send_circular()
    room.box.refusals = dict.fromkeys(addresses, WRONG_LOGIN)
    await room.send_circular()

    for _ in range(11 * members):
        await room.wait(2 * DAY)
    room.box.refusals.clear()
    await room.wait(30 * MINUTE)

    assert room.copies(addresses) == {2}


@in_both_queues
@pytest.mark.slow
async def test_an_hourly_allowance_raises_the_alarm_each_time_it_is_used_up(room):
    addresses = await room.add_members(36)
    await room.queue_circular()

    alarms = []
    for hour in range(1, 5):
        room.box.limit = (10 * hour, ALLOWANCE)
        await room.wait(HOUR)
        alarms.append(await room.has_alarm())

    assert alarms == [True, True, True, False]
    assert room.copies(addresses) == {1}


async def test_a_small_association_gets_the_alarm_after_an_hour_and_sending_goes_on(room):
    addresses = await room.add_members(2)
    await room.send_circular()
    room.box.refusals = dict.fromkeys(addresses, WRONG_LOGIN)
    await room.send_circular()
    await room.wait(59 * MINUTE)
    assert not await room.has_alarm()

    await room.wait(MINUTE)
    has_alarm = await room.has_alarm()
    (newcomer,) = await room.add_members(1)
    await room.send_circular()

    assert has_alarm
    assert room.copies([newcomer]) == {1}


@pytest.mark.slow
async def test_an_accepted_sign_in_code_shows_that_the_mailbox_works(room):
    (address,) = await room.add_members(1)
    await room.send_circular()
    room.box.refusals[address] = "550 Rejected"
    await room.send_circular()

    sign_in = room.office.app.as_("sign-in", Role.OPERATOR)
    await sign_in.request("POST", "/v1/mailbox/reports", {}, expect=204)
    await room.wait(2 * HOUR)

    assert not await room.has_alarm()


@in_both_queues
async def test_the_probe_finds_a_working_address_behind_dead_ones_in_the_other_queue(room, queue):
    (other_queue,) = set(QueueName) - {queue}
    dead = await room.add_members(5)
    room.box.refusals = dict.fromkeys(dead, "550 Rejected")
    await room.send_circular()
    assert await room.has_alarm()

    working = await room.add_members(1, other_queue)
    await room.send_circular()
    await room.wait(MINUTE / 6)

    assert room.copies(working) == {1}
    assert not await room.has_alarm()


@pytest.mark.slow
async def test_a_confirmation_may_take_longer_than_the_other_answers(room, monkeypatch):
    monkeypatch.setattr(mail_pool, "TIMEOUT_SECONDS", 1)
    room = Mailroom(room.office, room.box, room.queue)
    room.box.seconds = 1.5
    addresses = await room.add_members(1)

    await room.send_circular()
    await room.wait(DAY)

    assert room.copies(addresses) == {1}


def test_the_wait_for_a_confirmation_is_two_minutes_or_more_and_the_lease_outlasts_it():
    assert 120 <= mail.ANSWER_SECONDS < MAX_ATTEMPT_SECONDS < MAIL_LEASE.total_seconds()


@in_both_queues
@pytest.mark.slow
async def test_a_server_that_never_confirms_gets_five_copies(room, monkeypatch):
    monkeypatch.setattr(mail, "ANSWER_SECONDS", 0.1)
    room.box.seconds = 1
    await room.add_members(1)

    await room.send_circular()
    for _ in range(6):
        await room.wait(2 * DAY)

    assert room.box.attempts == 5
    assert await room.unsent() == 0


async def test_the_repair_after_a_clock_change_leaves_the_lease_on_an_email_alone(room):
    await room.add_members(1)
    await room.queue_circular()
    room.box.seconds = 0.3
    sending = asyncio.create_task(room.send())
    await eventually(lambda: asyncio.sleep(0, room.box.received))

    async with room.office.database.begin() as tx:
        repaired = await hurry_webhooks(tx)
    await sending

    assert repaired == 0


async def test_the_history_of_an_address_is_deleted_with_the_address(room):
    await room.add_members(2)
    await room.add_members(2, QueueName.PEOPLE)
    await room.send_circular()
    await room.send(QueueName.PEOPLE)
    await room.office.execute("DELETE FROM webhook_endpoints WHERE url LIKE 'mailto:000@%'")
    await room.office.execute("DELETE FROM letters WHERE address LIKE '002@%'")

    assert await room.office.run_timer("forget_erased_addresses") == 2
    assert await room.office.scalar("SELECT count(*) FROM mail_recipients") == 2


@in_both_queues
@pytest.mark.slow
@pytest.mark.own_database
async def test_the_upgrade_learns_from_the_logs_which_addresses_work(room):
    working, dead = await room.add_members(2)
    room.box.refusals[dead] = "550 Rejected"
    await room.send_circular()
    await room.add_members(1)  # has never got an e-mail
    service = room.office.service
    url = service.settings.database_url.get_secret_value()

    await asyncio.to_thread(downgrade, url, service.migrations, "0046")
    await asyncio.to_thread(upgrade, url, service.migrations)

    history = await room.office.scalar(
        "SELECT json_object_agg(digest, json_build_array(standing, has_worked)) FROM mail_recipients"
    )
    assert history == {
        address_digest(working): ["clear", True],
        address_digest(dead): ["failed", False],
    }

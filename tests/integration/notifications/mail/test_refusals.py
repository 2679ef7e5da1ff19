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
@pytest.mark.slow
async def test_the_retries_of_five_dead_addresses_do_not_hold_up_the_next_circular(mailroom, words):
    addresses = await mailroom.add_members(20)
    dead = addresses[::4]
    mailroom.box.data_refusals = dict.fromkeys(dead, words)
    await mailroom.send_circular()

    await mailroom.wait(MINUTE / 3)
    has_alarm = await mailroom.has_alarm()
    await mailroom.send_circular()

    assert not has_alarm
    assert mailroom.copies([address for address in addresses if address not in dead]) == {2}


async def test_a_non_existent_account_is_recorded_for_the_registrars(mailroom):
    (dead,) = await mailroom.add_members(1)
    mailroom.box.data_refusals[dead] = NON_EXISTENT

    await mailroom.send_circular()

    assert await mailroom.office.scalar("SELECT url FROM missing_contacts") == f"mailto:{dead}"


@in_both_queues
async def test_a_server_that_refuses_every_recipient_raises_the_alarm_until_it_accepts_one(
    mailroom,
):
    addresses = await mailroom.add_members(12)
    mailroom.box.refusals = dict.fromkeys(addresses, WRONG_LOGIN)

    await mailroom.send_circular()
    await mailroom.wait(HOUR)
    alarm = await mailroom.alarm()
    mailroom.box.refusals.clear()
    await mailroom.wait(10 * MINUTE)

    assert (alarm["is_refusing"], alarm["fault"], alarm["emails_waiting"]) == (True, "sender", 12)
    assert mailroom.copies(addresses) == {1}
    assert not await mailroom.has_alarm()


@in_both_queues
@pytest.mark.slow
@pytest.mark.parametrize("members", [2, 5])
async def test_no_email_is_given_up_however_long_every_recipient_is_refused(mailroom, members):
    addresses = await mailroom.add_members(members)
    await mailroom.send_circular()
    mailroom.box.refusals = dict.fromkeys(addresses, WRONG_LOGIN)
    await mailroom.send_circular()

    for _ in range(11 * members):
        await mailroom.wait(2 * DAY)
    mailroom.box.refusals.clear()
    await mailroom.wait(30 * MINUTE)

    assert mailroom.copies(addresses) == {2}


@in_both_queues
@pytest.mark.slow
async def test_an_hourly_allowance_raises_the_alarm_each_time_it_is_used_up(mailroom):
    addresses = await mailroom.add_members(36)
    await mailroom.queue_circular()

    alarms = []
    for hour in range(1, 5):
        mailroom.box.limit = (10 * hour, ALLOWANCE)
        await mailroom.wait(HOUR)
        alarms.append(await mailroom.has_alarm())

    assert alarms == [True, True, True, False]
    assert mailroom.copies(addresses) == {1}


@in_both_queues
async def test_a_probe_repeats_a_greylisted_email(mailroom):
    addresses = await mailroom.add_members(20)
    mailroom.box.refusals = dict.fromkeys(addresses, "450 Greylisted")
    await mailroom.send_circular()
    tried = await mailroom.office.scalar("SELECT array_agg(digest) FROM mail_recipients")
    passed = [address for address in addresses if address_digest(address) in tried]
    for address in passed:
        del mailroom.box.refusals[address]

    await mailroom.wait(MINUTE)
    await mailroom.wait(MINUTE)

    assert 1 in mailroom.copies(passed)


async def test_a_small_association_gets_the_alarm_after_an_hour_and_sending_goes_on(mailroom):
    addresses = await mailroom.add_members(2)
    await mailroom.send_circular()
    mailroom.box.refusals = dict.fromkeys(addresses, WRONG_LOGIN)
    await mailroom.send_circular()
    await mailroom.wait(59 * MINUTE)
    assert not await mailroom.has_alarm()

    await mailroom.wait(MINUTE)
    has_alarm = await mailroom.has_alarm()
    (newcomer,) = await mailroom.add_members(1)
    await mailroom.send_circular()

    assert has_alarm
    assert mailroom.copies([newcomer]) == {1}


@pytest.mark.slow
async def test_an_accepted_sign_in_code_shows_that_the_mailbox_works(mailroom):
    (address,) = await mailroom.add_members(1)
    await mailroom.send_circular()
    mailroom.box.refusals[address] = "550 Rejected"
    await mailroom.send_circular()

    sign_in = mailroom.office.app.as_("sign-in", Role.OPERATOR)
    await sign_in.request("POST", "/v1/mailbox/reports", {}, expect=204)
    await mailroom.wait(2 * HOUR)

    assert not await mailroom.has_alarm()


@in_both_queues
@pytest.mark.slow
async def test_the_probe_finds_a_working_address_behind_dead_ones_in_the_other_queue(
    mailroom, queue
):
    (other_queue,) = set(QueueName) - {queue}
    dead = await mailroom.add_members(5)
    mailroom.box.refusals = dict.fromkeys(dead, "550 Rejected")
    await mailroom.send_circular()
    assert await mailroom.has_alarm()

    working = await mailroom.add_members(1, other_queue)
    await mailroom.send_circular()
    await mailroom.wait(MINUTE / 6)

    assert mailroom.copies(working) == {1}
    assert not await mailroom.has_alarm()


@pytest.mark.slow
async def test_a_confirmation_may_take_longer_than_the_other_answers(mailroom, monkeypatch):
    monkeypatch.setattr(mail_pool, "TIMEOUT_SECONDS", 1)
    mailroom = Mailroom(mailroom.office, mailroom.box, mailroom.queue)
    mailroom.box.seconds = 1.5
    addresses = await mailroom.add_members(1)

    await mailroom.send_circular()
    await mailroom.wait(DAY)

    assert mailroom.copies(addresses) == {1}


def test_the_wait_for_a_confirmation_is_two_minutes_or_more_and_the_lease_outlasts_it():
    assert 120 <= mail.ANSWER_SECONDS < MAX_ATTEMPT_SECONDS < MAIL_LEASE.total_seconds()


@in_both_queues
@pytest.mark.slow
async def test_a_server_that_never_confirms_gets_five_copies(mailroom, monkeypatch):
    monkeypatch.setattr(mail, "ANSWER_SECONDS", 0.1)
    mailroom.box.seconds = 1
    await mailroom.add_members(1)

    await mailroom.send_circular()
    for _ in range(6):
        await mailroom.wait(2 * DAY)

    assert mailroom.box.attempts == 5
    assert await mailroom.unsent() == 0


@pytest.mark.slow
async def test_the_repair_after_a_clock_change_leaves_the_lease_on_an_email_alone(mailroom):
    await mailroom.add_members(1)
    await mailroom.queue_circular()
    mailroom.box.seconds = 0.3
    sending = asyncio.create_task(mailroom.send())
    await eventually(lambda: asyncio.sleep(0, mailroom.box.received))

    async with mailroom.office.database.begin() as tx:
        repaired = await hurry_webhooks(tx)
    await sending

    assert repaired == 0


async def test_the_history_of_an_address_is_deleted_with_the_address(mailroom):
    await mailroom.add_members(2)
    await mailroom.add_members(2, QueueName.PEOPLE)
    await mailroom.send_circular()
    await mailroom.send(QueueName.PEOPLE)
    await mailroom.office.execute("DELETE FROM webhook_endpoints WHERE url LIKE 'mailto:000@%'")
    await mailroom.office.execute("DELETE FROM letters WHERE address LIKE '002@%'")

    assert await mailroom.office.run_timer("forget_erased_addresses") == 2
    assert await mailroom.office.scalar("SELECT count(*) FROM mail_recipients") == 2


@in_both_queues
@pytest.mark.slow
@pytest.mark.own_database
async def test_the_upgrade_learns_from_the_logs_which_addresses_work(mailroom):
    """Otherwise the next refusals of dead addresses would count against our own mailbox."""
    working, dead = await mailroom.add_members(2)
    mailroom.box.refusals[dead] = "550 Rejected"
    await mailroom.send_circular()
    await mailroom.add_members(1)  # has never got an e-mail
    service = mailroom.office.service
    url = service.settings.database_url.get_secret_value()

    await asyncio.to_thread(downgrade, url, service.migrations, "0046")
    await asyncio.to_thread(upgrade, url, service.migrations)

    history = await mailroom.office.scalar(
        "SELECT json_object_agg(digest, json_build_array(standing, has_worked)) FROM mail_recipients"
    )
    assert history == {
        address_digest(working): ["clear", True],
        address_digest(dead): ["failed", False],
    }

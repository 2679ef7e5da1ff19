"""Circulars through a real SMTP server that misbehaves at random, with the delays shortened to seconds."""

import asyncio
import random
from collections import Counter
from datetime import timedelta

import pytest

from services.notifications.mail.domain import blame
from services.notifications.mail.usecases.mail_queue import QueueName
from shared import mail
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.notifications.mailroom import Mailroom

pytestmark = pytest.mark.slow

AT_RCPT = ["550 5.1.1 No such user", "550 Requested action not taken", "450 Try again later"]
AFTER_DATA = ["550 A non-existent account is among the recipients", "554 Rejected"]
WRONG_LOGIN = "553 5.7.1 This login may not use that sender"
ALLOWANCE = "450 Allowance used up"


class MisbehavingServer(Mailbox):
    """Confirms some e-mails late, and others never. ``recipients`` lists all attempts."""

    def __init__(self, seconds):
        super().__init__(seconds)
        self.random = random.Random(121)
        self.recipients = []
        self.unconfirmed = Counter()

    async def handle_RCPT(self, server, session, envelope, address, options):
        self.recipients.append(address)
        return await super().handle_RCPT(server, session, envelope, address, options)

    async def handle_DATA(self, server, session, envelope):
        reply = await super().handle_DATA(server, session, envelope)
        lot = self.random.random() if reply.startswith("250") else 1
        if lot < 0.04:
            self.unconfirmed[self.received[-1]["Message-ID"]] += 1
            if lot < 0.02:
                server.transport.close()
            await asyncio.sleep(2 * mail.ANSWER_SECONDS)
        elif lot < 0.1:
            await asyncio.sleep(0.3)
        return reply


@pytest.fixture(autouse=True)
def short_delays(monkeypatch):
    monkeypatch.setattr(blame, "RETRY_SCHEDULE", [timedelta(seconds=0.3)] * 9)
    monkeypatch.setattr(blame, "FIRST_PROBE_AFTER", timedelta(seconds=0.1))
    monkeypatch.setattr(blame, "MAX_PROBE_DELAY", timedelta(seconds=0.2))
    monkeypatch.setattr(mail, "ANSWER_SECONDS", 2)


async def send_until(mailroom, is_done):
    async with asyncio.timeout(120):
        while not is_done():
            await asyncio.gather(*(mailroom.send(queue) for queue in QueueName))
            await asyncio.sleep(0.02)


async def send_until_all_have(mailroom, working, circulars):
    def have_them():
        received = [
            {email["Message-ID"] for email in mailroom.box.to(address)} for address in working
        ]
        return all(len(ids) == circulars for ids in received)

    await send_until(mailroom, have_them)


async def refuse_everybody(mailroom, *, after, reply, attempts):
    """Issue a circular, accept ``after`` e-mails, and then refuse this many attempts."""
    box = mailroom.box
    box.limit = (len(box.received) + after, reply)
    await mailroom.queue_circular()
    await send_until(mailroom, lambda: len(box.received) >= box.limit[0])

    enough = len(box.recipients) + attempts
    await send_until(mailroom, lambda: len(box.recipients) >= enough)


def assert_only_unconfirmed_emails_were_repeated(box):
    copies = Counter(email["Message-ID"] for email in box.received)
    assert box.unconfirmed, "the server confirmed every e-mail, so the test shows nothing"
    assert all(count <= 1 + box.unconfirmed[id] for id, count in copies.items())


async def assert_only_dead_addresses_were_disabled(office, dead):
    disabled = "SELECT ARRAY(SELECT substr(url, 8) FROM webhook_endpoints WHERE status <> 'active')"
    assert set(await office.scalar(disabled)) <= set(dead)


async def add_working_and_dead_addresses(mailroom):
    """Add 32 addresses to the two queues. The server refuses four at RCPT, and four after DATA."""
    box = mailroom.box
    addresses = [
        *await mailroom.add_members(16),
        *await mailroom.add_members(16, QueueName.PEOPLE),
    ]
    dead = box.random.sample(addresses, 8)
    box.refusals = {address: box.random.choice(AT_RCPT) for address in dead[:4]}
    box.data_refusals = {address: box.random.choice(AFTER_DATA) for address in dead[4:]}
    return [address for address in addresses if address not in dead], dead


async def assert_an_outage_raises_the_alarm(mailroom, *, after, reply):
    await refuse_everybody(mailroom, after=after, reply=reply, attempts=15)
    assert await mailroom.has_alarm()


async def assert_sending_resumes_within_two_probes(mailroom, working, dead, *, circulars):
    box = mailroom.box
    repaired_at = len(box.recipients)
    box.limit = None
    await send_until_all_have(mailroom, working, circulars)

    first_two_probes = set(box.recipients[repaired_at : repaired_at + 2])
    assert not first_two_probes <= set(dead), "dead addresses cost at most one probe"


async def test_sending_recovers_from_two_outages_without_lost_emails_or_needless_copies(office):
    """Dead addresses and lost confirmations must not hide an outage, prolong it, or harm a working address.

    The checks share one run of about ten seconds, because each outage builds on the addresses' earlier refusals.
    """
    await office.go_to_office_hours()
    async with mailbox(handler=MisbehavingServer) as box:
        mailroom = Mailroom(office, box, QueueName.CONTACTS)
        working, dead = await add_working_and_dead_addresses(mailroom)
        await mailroom.queue_circular()
        await send_until_all_have(mailroom, working, circulars=1)

        await assert_an_outage_raises_the_alarm(mailroom, after=0, reply=WRONG_LOGIN)
        await assert_sending_resumes_within_two_probes(mailroom, working, dead, circulars=2)
        await assert_an_outage_raises_the_alarm(mailroom, after=6, reply=ALLOWANCE)
        await assert_sending_resumes_within_two_probes(mailroom, working, dead, circulars=3)
        mailroom.mailing.mailer.close()

    assert_only_unconfirmed_emails_were_repeated(box)
    await assert_only_dead_addresses_were_disabled(office, dead)

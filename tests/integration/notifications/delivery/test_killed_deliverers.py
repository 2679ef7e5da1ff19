"""Every endpoint gets its webhook at least once and always with the same id, although delivering processes are
killed.
"""

import asyncio
import contextlib
import os
import random
import sys
from collections import Counter
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from datetime import timedelta

import pytest
from sqlalchemy import text

from services.notifications.endpoints.domain.signing import webhook_id
from services.notifications.endpoints.store import save_contacts
from shared.mail_pool import DEFAULT_CONNECTIONS
from tests.support.eventually import eventually
from tests.support.notifications.endpoints import expire_leases, make_retries_due
from tests.support.notifications.mailbox import mailbox
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_delivery import (
    WEBHOOK_KEYS,
    count_pending,
    members_with_endpoints,
)
from tests.support.notifications.webhook_receiver import Received, Reply, running_receiver

pytestmark = pytest.mark.slow

LONGEST_RUN = timedelta(seconds=8)
"""The age at which a lease must belong to a killed process. Each run has one delivery, which takes at most a second."""

MISSED = text(
    """
    WITH endpoint AS (UPDATE webhook_endpoints SET recovering_after = 'whm_0')
    INSERT INTO webhook_messages (id, type, data, link, is_test, created_at, member_id, is_expanded)
    SELECT 'whm_0' || lpad(CAST(n AS text), 31, '0'), 'membership.member.acceded.v1', '{}', '/', false, procedure_now(),
           :member_id, true
    FROM generate_series(1, CAST(:count AS integer)) AS n
    """
)


class Unreliable:
    """Receivers that fail one in five first requests, and sometimes close the connection after processing a request.

    ``worked`` counts the requests that each receiver processed, ``effects`` the same without repeated webhook ids.
    """

    def __init__(self) -> None:
        self._draw = random.Random(15)
        self._seen: set[str] = set()
        self._done: set[tuple[str, str]] = set()
        self.worked: Counter[str] = Counter()
        self.effects: Counter[str] = Counter()
        self.failed = self.hung_up = 0

    def __call__(self, request: Received) -> Reply:
        is_first = request.path not in self._seen
        self._seen.add(request.path)
        if is_first and self._draw.random() < 0.2:
            self.failed += 1
            return Reply(500, after=self._draw.uniform(0.5, 1))
        self._work(request)
        if self._draw.random() < 0.01:
            self.hung_up += 1
            return Reply(cut=True, after=0.5)
        return Reply(after=self._draw.uniform(0.5, 1))

    def _work(self, request: Received) -> None:
        self.worked[request.path] += 1
        key = (request.path, request.webhook_id)
        if key not in self._done:
            self._done.add(key)
            self.effects[request.path] += 1


@asynccontextmanager
async def delivering_processes(
    office: NotificationsOffice, count: int, module: str, smtp_url: str = ""
) -> AsyncIterator[list[DeliveringProcess]]:
    """Run ``count`` delivering processes until the block ends."""
    processes = [DeliveringProcess(office, module, smtp_url) for _ in range(count)]
    for process in processes:
        await process.start()
    try:
        yield processes
    finally:
        for process in processes:
            await process.kill()


class DeliveringProcess:
    """A process that runs ``python -m <module> --parts workers``."""

    def __init__(self, office: NotificationsOffice, module: str, smtp_url: str) -> None:
        self._module = module
        self._process: asyncio.subprocess.Process | None = None
        self._environment = {
            "PATH": os.environ["PATH"],  # noqa: TID251 - a child process needs the search path
            "NOTIFICATIONS_DATABASE_URL": office.service.settings.database_url.get_secret_value(),
            "NOTIFICATIONS_WEBHOOK_KEYS": WEBHOOK_KEYS,
            "NOTIFICATIONS_WEBHOOK_PLAIN_HTTP": "true",
            "NOTIFICATIONS_WEBHOOK_PORTS": "[]",
            "NOTIFICATIONS_WEBHOOK_NETWORKS": '["127.0.0.0/8"]',
            "NOTIFICATIONS_SMTP_URL": smtp_url,
            "NOTIFICATIONS_MAIL_FROM": "notices@gongyue.example",
            "GONGYUE_TEST_CLOCK": "true",
            "GONGYUE_PUBLIC_URL": "http://suite.test",
        }

    async def start(self) -> None:
        """Start the process."""
        self._process = await asyncio.create_subprocess_exec(
            sys.executable,
            *("-m", self._module, "--parts", "workers", "--port", "0"),
            env=self._environment,
            stdout=asyncio.subprocess.DEVNULL,
            stderr=asyncio.subprocess.DEVNULL,
        )

    async def kill(self) -> None:
        """Kill the process with SIGKILL."""
        assert self._process is not None
        with contextlib.suppress(ProcessLookupError):
            self._process.kill()
        await self._process.wait()


async def deliver_while_killed(
    office: NotificationsOffice,
    received: Sequence[object],
    *,
    kills: int,
    module: str = "services.notifications",
    smtp_url: str = "",
) -> None:
    """Deliver with two processes. ``kills`` times, kill one of them while it works and start it again."""
    rng = random.Random(8)
    async with delivering_processes(office, 2, module, smtp_url) as processes:
        for _ in range(kills):
            await _wait_for_hundred(office, received)
            victim = rng.choice(processes)
            await victim.kill()
            await victim.start()

        async def is_done() -> bool:
            await expire_leases(office.database, older_than=LONGEST_RUN)
            await make_retries_due(office.database)
            return await count_pending(office.database) == 0

        await eventually(is_done, within=300)


async def _wait_for_hundred(office: NotificationsOffice, received: Sequence[object]) -> None:
    enough = len(received) + 100

    async def has_come() -> bool:
        await expire_leases(office.database, older_than=LONGEST_RUN)
        return len(received) >= enough

    await eventually(has_come, within=60)


async def check_every_endpoint_gets_its_webhook(
    office: NotificationsOffice, count: int, *, kills: int
) -> None:
    systems = Unreliable()
    async with running_receiver(systems) as receiver:
        keys = await members_with_endpoints(office, count, receiver)
        circular = await office.issue()
        await deliver_while_killed(office, receiver.received, kills=kills)

    async with office.database.begin() as tx:
        delivered = await tx.value(
            text("SELECT count(*) FROM webhook_deliveries WHERE status = 'delivered'")
        )
        interrupted = await tx.value(
            text("SELECT count(*) FROM webhook_attempts WHERE outcome = 'interrupted'")
        )
    by_unit = receiver.by_path()
    assert delivered == count
    assert by_unit.keys() == keys.keys()
    assert {unit: len({r.webhook_id for r in by_unit[unit]}) for unit in by_unit} == dict.fromkeys(
        keys, 1
    )
    assert len({requests[0].webhook_id for requests in by_unit.values()}) == count
    assert all(r.is_signed_with(keys[unit]) for unit in by_unit for r in by_unit[unit])
    assert systems.effects == dict.fromkeys(keys, 1)
    assert max(receiver.most_open.values()) == 1
    assert circular["number"] in by_unit[next(iter(keys))][0].body.decode()
    assert interrupted, "no attempt was interrupted: the processes were killed too late"
    assert 0.13 < systems.failed / count < 0.27
    assert 0 < systems.hung_up / systems.worked.total() < 0.03
    assert max(systems.worked.values()) > 1, (
        "no receiver got a webhook twice: the test shows nothing about the ids"
    )


async def test_every_endpoint_gets_its_webhook_although_deliverers_are_killed(
    office: NotificationsOffice,
) -> None:
    await check_every_endpoint_gets_its_webhook(office, 1_000, kills=2)


async def mail_while_killed(
    office: NotificationsOffice, count: int, *, kills: int, module: str = "services.notifications"
) -> Counter[str]:
    """Send a circular to ``count`` contact addresses. Returns the number of e-mails by address."""
    await office.go_to_office_hours()
    units = [office.register.accede() for _ in range(count)]
    await office.sync_roster()
    async with office.database.begin() as tx:
        await save_contacts(tx, {unit: f"{unit}@unit.example" for unit in units})
    async with mailbox(seconds=0.3) as box:
        # A kill then interrupts some e-mails before the server has them, and others before it has confirmed them.
        box.slow_recipients = {f"{unit}@unit.example" for unit in units[::2]}
        await office.issue()
        await deliver_while_killed(
            office, box.received, kills=kills, module=module, smtp_url=box.url
        )
    by_address = {email["To"]: set[str]() for email in box.received}
    for email in box.received:
        by_address[email["To"]].add(email["Message-ID"])
    assert {len(ids) for ids in by_address.values()} == {1}, (
        "an e-mail was repeated with another id"
    )
    return Counter(email["To"] for email in box.received)


@pytest.mark.soak
async def test_every_address_gets_its_email_although_deliverers_are_killed(
    office: NotificationsOffice,
) -> None:
    """Only e-mails that were in flight when a process was killed may arrive twice."""
    received = await mail_while_killed(office, 300, kills=1)
    assert len(received) == 300
    assert received.total() <= 300 + 2 * DEFAULT_CONNECTIONS


@pytest.mark.soak
async def test_recording_deliveries_before_sending_them_loses_webhooks(
    office: NotificationsOffice,
) -> None:
    """Negative control: a broken build marks deliveries as delivered first, and never retries those that fail."""
    systems = Unreliable()
    async with running_receiver(systems) as receiver:
        keys = await members_with_endpoints(office, 300, receiver)
        await office.issue()

        await deliver_while_killed(
            office,
            receiver.received,
            kills=1,
            module="tests.support.notifications.hasty_deliverers",
        )

    assert keys.keys() - systems.effects.keys(), (
        "the broken build lost no webhook: the control shows nothing"
    )


@pytest.mark.soak
async def test_recording_emails_before_sending_them_loses_some(office: NotificationsOffice) -> None:
    """Negative control: e-mails that were about to be sent when the process was killed never arrive."""
    received = await mail_while_killed(
        office, 300, kills=1, module="tests.support.notifications.hasty_deliverers"
    )
    assert len(received) < 300


@pytest.mark.soak
@pytest.mark.timeout(1800)
async def test_ten_thousand_endpoints_get_their_webhook_although_deliverers_are_killed(
    office: NotificationsOffice,
) -> None:
    await check_every_endpoint_gets_its_webhook(office, 10_000, kills=8)


@pytest.mark.soak
async def test_missed_messages_arrive_in_order_although_the_recovery_is_killed(
    office: NotificationsOffice,
) -> None:
    """The endpoint missed 2,000 messages while it was disabled. Each chunk of 1,000 is one transaction."""
    # The delay keeps the recovery running until the kills.
    async with running_receiver(lambda _: Reply(after=0.01)) as receiver:
        (unit,) = await members_with_endpoints(office, 1, receiver)
        async with office.database.begin() as tx:
            await tx.run(MISSED, member_id=unit, count=2_000)
        await deliver_while_killed(office, receiver.received, kills=5)
    expected = [webhook_id(f"whm_0{n:031}", unit) for n in range(1, 2_001)]
    assert list(dict.fromkeys(request.webhook_id for request in receiver.received)) == expected

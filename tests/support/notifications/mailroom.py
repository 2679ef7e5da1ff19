"""Sends circulars step by step, to members' contact addresses or to their representatives."""

from collections.abc import AsyncIterator
from datetime import timedelta
from typing import Any

import pytest
import pytest_asyncio

from services.notifications.delivery.store.messages import expand_messages
from services.notifications.endpoints.store import save_contacts
from services.notifications.mail.store.mailbox import count_unsent_emails
from services.notifications.mail.usecases.mail_queue import QueueName
from services.notifications.mail.usecases.mailbox_alarm import watch_mailbox
from shared.contracts.base import Event, envelope
from shared.kernel.actor import Scope, Subject
from shared.kernel.ids import new_id
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.contact_emails import mailing_for
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import ISSUER, SUITE

WITH_ADDRESSES = SUITE.model_copy(update={"subject_claim": "email"})

TIME_PASSES = (
    "UPDATE test_clock SET advance = advance + :time",
    # Deliveries use the system time, so their times move back instead.
    "UPDATE webhook_queues SET due_at = due_at - CAST(:time AS interval)",
    "UPDATE webhook_deliveries SET next_attempt_at = next_attempt_at - CAST(:time AS interval)",
)


class Mailroom:
    """A sending loop and its mail server. ``queue`` is the one that the members use, unless another is named.

    ``units`` has the id of each address's member.
    """

    def __init__(
        self, office: NotificationsOffice, box: Mailbox, queue: QueueName, connections: int = 3
    ) -> None:
        self.office = office
        self.box = box
        self.queue = queue
        self.mailing = mailing_for(office, box, connections)
        self.units: dict[str, str] = {}
        self._members = 0

    async def add_members(self, count: int, queue: QueueName | None = None) -> list[str]:
        """Add members with one address each, and return the addresses."""
        addresses = [f"{self._members + number:03}@unit.example" for number in range(count)]
        self._members += count
        contacts = {}
        for address in addresses:
            unit = self.office.register.accede()
            self.units[address] = unit
            if (queue or self.queue) is QueueName.PEOPLE:
                self.office.register.appoint(unit, Subject(ISSUER, address), Scope.ALL)
            else:
                contacts[unit] = address

        await self.office.sync_roster()
        async with self.office.database.begin() as tx:
            await save_contacts(tx, contacts)
        return addresses

    async def queue_circular(self, **changes: Any) -> dict[str, Any]:
        circular = await self.office.issue(**changes)
        await self.queue_emails()
        return circular

    async def queue_notice(self, event: Event) -> None:
        received = envelope(event, id=new_id("evt"), sequence=1, time=self.office.register.now)
        await consume_events(self.office.database, self.office.service.handlers, [received])
        await self.queue_emails()

    async def queue_emails(self) -> None:
        async with self.office.database.begin() as tx:
            await expand_messages(tx, with_mail=True, issuer=WITH_ADDRESSES.trusted_issuer)

    async def send(self, queue: QueueName | None = None) -> int:
        """Send what is due."""
        return await self.mailing.send_due(self.office.database, queue or self.queue)

    async def send_circular(self) -> None:
        await self.queue_circular()
        await self.send()

    async def wait(self, time: timedelta) -> None:
        """Let ``time`` pass, run the timer that watches the mailbox, and send what has become due."""
        for statement in TIME_PASSES:
            await self.office.execute(statement, time=time)
        await watch_mailbox(self.office.database, self.mailing.mailer, self.mailing.sender)
        await self.send()

    async def alarm(self) -> dict:
        return await self.office.secretary.get("/v1/mailbox")

    async def has_alarm(self) -> bool:
        return (await self.alarm())["is_refusing"]

    async def unsent(self) -> int:
        async with self.office.database.read() as db:
            return await count_unsent_emails(db)

    def copies(self, addresses: list[str]) -> set[int]:
        """Return the numbers of e-mails that the addresses have received, without repetitions."""
        return {len(self.box.to(address)) for address in addresses}


in_both_queues = pytest.mark.parametrize("queue", QueueName, ids=lambda queue: queue.name.lower())


@pytest.fixture
def queue() -> QueueName:
    return QueueName.CONTACTS


@pytest_asyncio.fixture(loop_scope="session")
async def mailroom(office: NotificationsOffice, queue: QueueName) -> AsyncIterator[Mailroom]:
    """A mailroom during office hours."""
    await office.go_to_office_hours()
    async with mailbox() as box:
        mailroom = Mailroom(office, box, queue)
        yield mailroom
        mailroom.mailing.mailer.close()

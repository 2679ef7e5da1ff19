"""E-mail reaches the right contact addresses, in whichever order a backlog of events is handled."""

from datetime import timedelta

import pytest

from services.notifications.delivery.store.messages import expand_messages
from shared.contracts.amendments import InterpretationIssued, ProposalOpened
from shared.contracts.base import envelope
from shared.contracts.membership import Contact, ContactsAnnounced
from shared.contracts.membership_deletions import DataDeleted
from shared.kernel.ids import new_id
from shared.messaging.handler import MAX_EVENTS_PER_AGGREGATE, EventDispatcher
from shared.messaging.ingestor import Ingestor
from tests.support.notifications.notice_events import example_event

ADDRESS = "a@unit.example"


class Backlog:
    """The service's event inbox, and the single steps of its workers."""

    def __init__(self, office):
        self.office = office
        self.register = office.register
        self.dispatcher = EventDispatcher(office.database, office.service.handlers)
        self._contact_events = 0
        self._changes = 0

    def contact(self, unit, address=ADDRESS):
        self._contact_events += 1
        event = ContactsAnnounced(
            contacts_id="con_1", contacts=[Contact(member_id=unit, email=address)]
        )
        return self.wrap(event, self._contact_events)

    def changes(self):
        """Return the register changes since the last call."""
        changes = self.register.changes[self._changes :]
        self._changes = self.register.version
        return self.register.to_envelopes(changes)

    def wrap(self, event, sequence=1):
        return envelope(event, id=new_id("evt"), sequence=sequence, time=self.register.now)

    def next_minute(self):
        self.register.now += timedelta(minutes=1)

    async def receive(self, *events):
        ingestor = Ingestor(self.office.database, self.dispatcher)
        await ingestor.ingest([event.to_json() for event in events])

    async def handle(self, *events):
        """Receive the events, and handle one batch."""
        await self.receive(*events)
        await self.dispatcher.handle_waiting()

    async def queue_emails(self):
        while True:
            async with self.office.database.begin() as tx:
                if not await expand_messages(tx, with_mail=True):
                    return

    async def queued_emails(self):
        await self.queue_emails()
        return await self.office.scalar("SELECT count(*) FROM webhook_deliveries")

    def deletion_of_last_contact(self, unit):
        event = DataDeleted(
            deletion_id=new_id("del"),
            application_ids=[],
            representative_ids=[],
            former_contacts=[],
            last_contacts=[unit],
        )
        return self.wrap(event)

    async def handle_promptly(self, event):
        """Receive an event and handle it at once, whatever else waits in the event inbox."""
        await Ingestor(self.office.database, self.dispatcher).deliver([event.to_json()])

    async def version_of_notice(self):
        return await self.office.scalar("SELECT max(register_version) FROM notices")

    async def contact_status(self):
        return await self.office.scalar("SELECT status FROM webhook_endpoints")


@pytest.fixture
def backlog(office):
    return Backlog(office)


async def test_a_notice_waits_for_more_addresses_than_one_batch_has(backlog):
    units = [backlog.register.accede() for _ in range(MAX_EVENTS_PER_AGGREGATE + 5)]
    changes = backlog.changes()
    contacts = [backlog.contact(unit, f"{unit}@unit.example") for unit in units]
    await backlog.handle(*changes, *contacts, backlog.wrap(example_event(ProposalOpened)))
    await backlog.queue_emails()

    await backlog.handle()

    assert await backlog.queued_emails() == len(units)


async def test_a_circular_waits_for_an_address_in_the_event_inbox(backlog):
    await backlog.receive(backlog.contact(await backlog.office.add_member()))
    await backlog.office.issue()
    await backlog.queue_emails()

    await backlog.handle()

    assert await backlog.queued_emails() == 1


@pytest.mark.parametrize(
    "trouble",
    [
        "UPDATE incoming_events SET attempts = 1",
        "UPDATE incoming_events SET status = 'dead'",
        "DELETE FROM incoming_events",
    ],
    ids=["failed", "dead", "lost"],
)
async def test_a_stuck_address_and_those_behind_it_hold_no_notice_back(backlog, trouble):
    unit = await backlog.office.add_member()
    await backlog.handle(backlog.contact(unit))
    await backlog.receive(backlog.contact(unit), backlog.contact(unit))
    await backlog.office.execute(f"{trouble} WHERE sequence = 2")

    await backlog.office.issue()

    assert await backlog.queued_emails() == 1


async def test_addresses_behind_an_event_that_fails_when_repeated_hold_no_notice_back(backlog):
    """An operator can retry a refused event, and an upgrade repeats those of unknown types."""
    unit = await backlog.office.add_member()
    await backlog.handle(backlog.contact(unit))
    await backlog.office.execute(
        "UPDATE incoming_events SET status = 'pending', attempts = 1 WHERE aggregate_id = 'con_1'"
    )
    await backlog.receive(backlog.contact(unit))

    await backlog.office.issue()

    assert await backlog.queued_emails() == 1


async def test_a_notice_to_all_waits_for_an_accession_in_the_event_inbox(backlog):
    backlog.register.accede()
    await backlog.handle(*backlog.changes())
    backlog.register.accede()
    await backlog.receive(*backlog.changes())

    await backlog.handle_promptly(backlog.wrap(example_event(InterpretationIssued)))
    await backlog.handle()

    assert await backlog.version_of_notice() == backlog.register.version


@pytest.mark.parametrize(
    "trouble",
    [
        "UPDATE incoming_events SET attempts = 1",
        "UPDATE incoming_events SET status = 'dead'",
        "DELETE FROM incoming_events",
    ],
    ids=["failed", "dead", "lost"],
)
async def test_a_stuck_accession_and_the_changes_after_it_hold_no_notice_back(backlog, trouble):
    backlog.register.accede()
    await backlog.handle(*backlog.changes())
    stuck = backlog.register.accede()
    backlog.register.end(stuck)
    await backlog.receive(*backlog.changes())
    await backlog.office.execute(f"{trouble} WHERE aggregate_id = '{stuck}' AND sequence = 1")

    await backlog.handle_promptly(backlog.wrap(example_event(InterpretationIssued)))

    assert await backlog.version_of_notice() == 1


async def test_a_notice_to_all_does_not_wait_for_accessions_that_follow_a_gap(backlog):
    backlog.register.accede()
    await backlog.handle(*backlog.changes())
    backlog.register.accede()
    backlog.changes()  # lost
    backlog.register.accede()

    await backlog.handle(*backlog.changes(), backlog.wrap(example_event(InterpretationIssued)))

    assert await backlog.version_of_notice() == 1


async def test_a_notice_does_not_wait_for_later_events(backlog):
    unit = await backlog.office.add_member()
    await backlog.handle(backlog.contact(unit))
    await backlog.office.issue()

    await backlog.receive(backlog.contact(unit))

    assert await backlog.queued_emails() == 1


async def test_an_address_that_the_exit_overtakes_becomes_the_last_contact(backlog):
    unit = backlog.register.accede()
    contact = backlog.contact(unit)
    backlog.next_minute()
    backlog.register.end(unit)
    await backlog.handle(*backlog.changes())

    await backlog.handle(contact)

    assert await backlog.contact_status() == "retired"


async def test_the_address_of_a_readmission_survives_the_exit_that_it_overtakes(backlog):
    unit = backlog.register.accede()
    await backlog.handle(*backlog.changes(), backlog.contact(unit))
    backlog.register.end(unit)
    backlog.next_minute()
    backlog.register.accede(unit)
    await backlog.handle(backlog.contact(unit))

    await backlog.handle(*backlog.changes())

    assert await backlog.contact_status() == "active"


async def test_an_address_that_overtakes_its_readmission_becomes_active(backlog):
    unit = backlog.register.accede()
    backlog.register.end(unit)
    await backlog.handle(*backlog.changes())
    backlog.register.accede(unit)
    await backlog.handle(backlog.contact(unit))

    await backlog.handle(*backlog.changes())

    assert await backlog.contact_status() == "active"


async def test_a_readmission_without_an_address_leaves_the_old_one_retired(backlog):
    unit = backlog.register.accede()
    await backlog.handle(*backlog.changes(), backlog.contact(unit))
    backlog.register.end(unit)
    backlog.next_minute()
    backlog.register.accede(unit)

    await backlog.handle(*backlog.changes())

    assert await backlog.contact_status() == "retired"


@pytest.mark.parametrize("is_overtaken", [True, False])
async def test_deleting_a_last_contact_spares_the_address_of_a_later_return(backlog, is_overtaken):
    unit = backlog.register.accede()
    backlog.register.end(unit)
    await backlog.handle(*backlog.changes(), backlog.contact(unit, "old@unit.example"))
    deletion = backlog.deletion_of_last_contact(unit)
    backlog.next_minute()
    backlog.register.accede(unit)
    await backlog.receive(*backlog.changes(), backlog.contact(unit))
    if is_overtaken:
        await backlog.handle()

    await backlog.handle_promptly(deletion)
    await backlog.handle()

    active = "SELECT max(url) FROM webhook_endpoints WHERE status = 'active'"
    assert await backlog.office.scalar(active) == f"mailto:{ADDRESS}"
    stored = "SELECT count(*) FROM incoming_events WHERE body LIKE '%old@%'"
    assert await backlog.office.scalar(stored) == 0

"""A member whose representatives have different scopes and receive e-mail."""

from collections.abc import AsyncIterator
from datetime import timedelta
from functools import partial

import pytest_asyncio

from shared.contracts.amendments import ProposalOpened
from shared.contracts.base import Event, envelope
from shared.contracts.cases import MatterUpdated
from shared.contracts.membership import Contact, ContactsAnnounced, MandateKind, MemberRecordChanged
from shared.kernel.actor import Scope
from shared.kernel.ids import new_id
from shared.kernel.time_limits import morning_of
from tests.support.eventually import eventually
from tests.support.messaging.event_pipeline import consume_events
from tests.support.messaging.supervised import supervised
from tests.support.notifications.endpoint_owners import IDLE
from tests.support.notifications.mail_fixtures import subject_for
from tests.support.notifications.mailbox import Mailbox
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice

SCOPES = {
    "boss": [Scope.ALL],
    "lawyer": [Scope.CASES],
    "clerk": [Scope.CIRCULARS],
    "voter": [Scope.VOTE],
    "both": [Scope.VOTE, Scope.CASES],
}
CASE_EVENT = MatterUpdated.type
BALLOT_EVENT = ProposalOpened.type
RECORD_EVENT = MemberRecordChanged.type


class RepresentedUnit:
    """A member whose representatives sign in by e-mail, with helpers to inspect their inboxes and e-mails."""

    def __init__(self, office: NotificationsOffice, box: Mailbox) -> None:
        self.office, self.box, self.register = office, box, office.register
        self.id = self.register.accede()
        self.mandates = {
            name: self.register.appoint(self.id, subject_for(f"{name}@unit.example"), *scopes)
            for name, scopes in SCOPES.items()
        }
        system = subject_for("system@unit.example")
        self.register.appoint(self.id, system, Scope.CIRCULARS, kind=MandateKind.MACHINE)
        # A near neighbour: the voter handles the cases of another member, which opens none of this one's.
        self.register.appoint(
            self.register.accede(), subject_for("voter@unit.example"), Scope.CASES
        )
        self._told, self._sequences = 0, dict[str, int]()

    async def deliver_events(self, *events: Event) -> None:
        """Deliver ``events`` to the service, followed by the new register changes."""
        changes, self._told = self.register.changes[self._told :], self.register.version
        for event in (*events, *changes):
            sequence = self._sequences[event.aggregate_id] = (
                self._sequences.get(event.aggregate_id, 0) + 1
            )
            made = envelope(event, id=new_id("evt"), sequence=sequence, time=self.register.now)
            await consume_events(self.office.database, self.office.service.handlers, [made])

    async def set_contact(self, address: str) -> None:
        contacts = [Contact(member_id=self.id, email=address)]
        await self.deliver_events(ContactsAnnounced(contacts_id="con_1", contacts=contacts))

    async def issue_all_kinds(self) -> None:
        await self.office.issue()
        await self.deliver_events(
            *(
                example_event(t, self.id)
                for t in (MatterUpdated, ProposalOpened, MemberRecordChanged)
            )
        )

    async def inbox(self, name: str) -> dict[str, str]:
        """Return the kinds of the notices in a representative's inbox, by notice id."""
        page = await self.office.app.as_(f"{name}@unit.example", member=self.id).get("/v1/inbox")
        return {item["id"]: item["kind"] for item in page["items"]}

    async def wait_until_idle(self) -> None:
        """Wait until no delivery is due or in progress."""
        await eventually(lambda: self.office.scalar(IDLE))

    async def mail(self) -> dict[str, list[str]]:
        """Send the e-mails that are due. Return the kinds of all notices received by e-mail, by recipient."""
        await self.wait_until_idle()
        await self.office.run_timer("send_letters")
        kinds, found = await self.inbox("system"), dict[str, list[str]]()
        for email in self.box.received:
            text, _ = (part.get_content() for part in email.iter_parts())
            if kind := kinds.get(text.partition("/zh/inbox/")[2].partition("?")[0]):
                found.setdefault(str(email["To"]).partition("@")[0].lower(), []).append(kind)
        return {name: sorted(some) for name, some in found.items()}

    async def advance_to_night(self) -> None:
        async with self.office.database.begin() as tx:
            two = morning_of(tx.today + timedelta(days=1), tx.zone) - timedelta(hours=7)
        await self.office.set_clock(two)


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice, mail_server: Mailbox) -> AsyncIterator[RepresentedUnit]:
    """A member during office hours, with the service's workers running. The appointment e-mails are already sent."""
    await office.go_to_office_hours()
    unit = RepresentedUnit(office, mail_server)
    await unit.deliver_events()
    await office.run_timer("send_letters")
    mail_server.received.clear()
    async with supervised(*(partial(w.run, office.database) for w in office.service.workers)):
        yield unit

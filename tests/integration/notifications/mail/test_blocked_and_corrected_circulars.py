"""E-mails never contain a blocked text, and a correction reaches every recipient of the original."""

from collections.abc import AsyncIterator
from email.message import EmailMessage
from typing import Any

import pytest
import pytest_asyncio
from pydantic import SecretStr

from services.notifications.service import notifications
from shared.contracts.base import Envelope
from shared.contracts.membership import BulletinPublished
from shared.kernel.actor import Role, Subject
from shared.service.declaration import Service
from tests.support.membership.register import SECTORS
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.circulars import to_members, to_sector
from tests.support.notifications.contact_emails import SENDER, delivering_mail, set_contact_address
from tests.support.notifications.endpoint_owners import Owners
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import ISSUER, SUITE

MISTAKE = "The day was wrong."


@pytest_asyncio.fixture(loop_scope="session")
async def mail_server() -> AsyncIterator[Mailbox]:
    async with mailbox() as box:
        yield box


@pytest.fixture
def service(service: Service, mail_server: Mailbox) -> Service:
    """The notifications service with a mail server for e-mails that go to no endpoint."""
    mail = {"smtp_url": SecretStr(mail_server.url), "mail_from": SENDER}
    settings: Any = service.settings.model_copy(update=mail)
    return notifications(settings, SUITE)


def text_of(email: EmailMessage) -> str:
    return str(next(email.iter_parts()).get_content())


async def handle_own_events(office: NotificationsOffice) -> None:
    """Handle the service's own events, and send the queued e-mails."""
    async with office.database.begin() as tx:
        rows = await tx.rows("SELECT body FROM outgoing_events ORDER BY sequence")
    own = [Envelope.model_validate_json(row.body) for row in rows]
    await consume_events(office.database, office.service.handlers, own)
    await office.run_timer("send_letters")


async def leave(owners: Owners, unit: str) -> None:
    owners.office.register.end(unit)
    await owners.publish_register_changes()


async def correct(office: NotificationsOffice, wrong: dict[str, Any]) -> None:
    await office.act(
        await office.act(wrong, "/correction", {"mistake": MISTAKE}, expect=201), "/issue"
    )
    await handle_own_events(office)


@pytest.mark.slow
async def test_a_retried_email_omits_text_that_was_blocked_in_the_meantime(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        await set_contact_address(owners, "a@unit.example")
        box.refusals["a@unit.example"] = "452 4.2.2 Mailbox full"
        wrong = await office.issue(body={"zh": "工资表"})
        await owners.idle()
        waits = await office.act(wrong, "/blocking", {"reasons": "误发。"}, expect=202)
        await office.app.as_("registrar", Role.REGISTRAR).approve(waits)
        box.refusals.clear()
        await owners.make_due()
        (email,) = box.received
        assert "已撤回" in text_of(email)
        assert "工资表" not in text_of(email)


async def correct_after_two_recipients_left_the_sector(owners: Owners) -> tuple[str, str]:
    """Issue a circular to a sector of three members, and correct it after one has changed sector and one has left.

    Return those two members. A member of another sector, which was no recipient, leaves as well.
    """
    office = owners.office
    stays, moves, leaves = [office.register.accede(None, SECTORS[0]) for _ in range(3)]
    other = office.register.accede(None, SECTORS[1])
    office.register.appoint(moves, Subject(ISSUER, f"rep of {moves}"))
    await owners.publish_register_changes()
    for unit in (stays, moves, leaves, other):
        await set_contact_address(owners, f"{unit}@unit.example", unit)

    original = await office.issue(audience=to_sector(SECTORS[0]))
    office.register.change_particulars(moves, SECTORS[1])
    await leave(owners, leaves)
    await leave(owners, other)

    await correct(office, original)
    return moves, leaves


@pytest.mark.slow
async def test_a_correction_is_emailed_to_a_former_member_only_if_it_got_the_original(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    async with delivering_mail(office) as (owners, _):
        _, leaves = await correct_after_two_recipients_left_the_sector(owners)

        (email,) = mail_server.received  # current members' e-mails go to another mail server
        assert email["To"] == f"{leaves}@unit.example"
        assert MISTAKE in text_of(email)


@pytest.mark.slow
async def test_recipients_that_changed_sector_or_left_get_a_notice_of_a_correction(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, _):
        moves, leaves = await correct_after_two_recipients_left_the_sector(owners)

        latest, _original = await office.inbox(moves)
        notice = await office.as_member(moves).get(f"/v1/inbox/{latest['id']}")
        assert MISTAKE in notice["body"]["en"]
        addressees = (await office.secretary.get(f"/v1/notices/{latest['id']}/addressees"))["items"]
        assert {addressee["member_id"] for addressee in addressees} == {moves, leaves}


@pytest.mark.slow
async def test_a_circular_to_one_unit_is_corrected_after_it_has_left(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    async with delivering_mail(office) as (owners, _):
        unit = await set_contact_address(owners, "a@unit.example")
        wrong = await office.issue(audience=to_members(unit))
        await leave(owners, unit)
        await correct(office, wrong)
        assert [MISTAKE in text_of(email) for email in mail_server.to("a@unit.example")] == [True]


@pytest.mark.slow
async def test_a_bulletin_erratum_reaches_former_members_that_got_the_original(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    async with delivering_mail(office) as (owners, _):
        await set_contact_address(owners, "stays@unit.example")
        unit = await set_contact_address(owners, "left@unit.example")
        await owners.announce(example_event(BulletinPublished, number=1, erratum_of=None))
        await leave(owners, unit)
        await owners.announce(example_event(BulletinPublished, number=2, erratum_of=None))
        for number, wrong in ((3, 2), (4, 1)):
            await owners.announce(example_event(BulletinPublished, number=number, erratum_of=wrong))
        await office.run_timer("send_letters")
        (email,) = mail_server.received
        assert email["To"] == "left@unit.example"
        assert "/zh/bulletins/4" in text_of(email)


@pytest.mark.slow
async def test_a_former_member_that_muted_bulletins_only_in_its_inbox_is_emailed_an_erratum(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    async with delivering_mail(office) as (owners, _):
        unit = await set_contact_address(owners, "left@unit.example")
        await owners.of(unit).put("/v1/inbox/muted", {"inbox": ["register"], "email": []})
        await owners.announce(example_event(BulletinPublished, number=1, erratum_of=None))
        await leave(owners, unit)

        await owners.announce(example_event(BulletinPublished, number=2, erratum_of=1))
        await office.run_timer("send_letters")

        assert [email["To"] for email in mail_server.received] == ["left@unit.example"]

"""Applicants get e-mail at the address in their application, although they are not members."""

from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta

import pytest
import pytest_asyncio
from pydantic import SecretStr

from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.contracts.base import Envelope, envelope
from shared.contracts.membership import (
    ApplicationAdvanced,
    ApprovalRevoked,
    Contact,
    ContactsAnnounced,
)
from shared.contracts.notifications import ApplicantUnreachable
from shared.kernel.ids import min_id_at, new_id
from shared.service.declaration import Service
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.bounces import report_bounce
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import SUITE

ADDRESS = "liaison@unit.example"


@pytest_asyncio.fixture(loop_scope="session")
async def mail_server() -> AsyncIterator[Mailbox]:
    async with mailbox() as box:
        yield box


@pytest.fixture
def service(service: Service, mail_server: Mailbox) -> Service:
    """The notifications service with a mail server."""
    settings = NotificationsSettings(
        database_url=service.settings.database_url,
        smtp_url=SecretStr(mail_server.url),
        mail_from="Association <office@association.example>",
    )
    return notifications(settings, SUITE)


async def deliver_application_event(
    office: NotificationsOffice, id: str | None = None, **changes: str
) -> Envelope:
    """Deliver an ``ApplicationAdvanced`` event during office hours and return its envelope. ``id`` is the event's
    id.
    """
    await office.go_to_office_hours()
    async with office.database.begin() as tx:
        now = tx.now
    event = example_event(ApplicationAdvanced, email=ADDRESS, **changes)
    made = envelope(event, id=id or new_id("evt"), sequence=1, time=now)
    await consume_events(office.database, office.service.handlers, [made])
    return made


@pytest.mark.slow
async def test_an_applicant_gets_one_email_with_a_link_to_the_application(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    event = await deliver_application_event(office, stage="returned")
    await consume_events(office.database, office.service.handlers, [event])
    assert await office.run_timer("send_letters") == 1
    (email,) = mail_server.to(ADDRESS)
    assert str(email["Subject"]).startswith("加入申请：")
    text, _ = (part.get_content() for part in email.iter_parts())
    assert "has been returned" in text
    assert f"{SUITE.public_url}/zh/applications/{event.data['application_id']}" in text


@pytest.mark.slow
async def test_an_email_has_the_name_and_signature_of_the_association(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    await office.secretary.put("/v1/association", {"name_zh": "云川协会", "telephone": "123"})
    await deliver_application_event(office, stage="approved")
    await office.run_timer("send_letters")
    (email,) = mail_server.to(ADDRESS)
    assert email["From"] == "云川协会 <office@association.example>"
    assert all("电话：123" in part.get_content() for part in email.iter_parts())


@pytest.mark.slow
async def test_a_rejected_email_is_retried(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    mail_server.refusals[ADDRESS] = "452 4.2.2 Mailbox full"
    await deliver_application_event(office, stage="approved")
    assert await office.run_timer("send_letters") == 1
    assert await office.scalar("SELECT due_at > procedure_now() FROM letters")
    assert "full" in await office.scalar("SELECT refusal FROM letters")
    mail_server.refusals.clear()
    await office.go_to_office_hours(2)
    assert await office.run_timer("send_letters") == 1
    assert len(mail_server.to(ADDRESS)) == 1
    assert await office.scalar("SELECT due_at IS NULL AND refusal IS NULL FROM letters")


async def retry_now(office: NotificationsOffice) -> None:
    """Skip the retry delay of the queued e-mail, and try to send it."""
    assert await office.scalar("UPDATE letters SET due_at = procedure_now() RETURNING true")
    await office.run_timer("send_letters")


async def assert_failed_logins_use_none_of_the_ten_attempts(office: NotificationsOffice) -> None:
    for _ in range(12):
        await retry_now(office)
        assert await office.scalar("SELECT due_at < procedure_now() + '3 hours' FROM letters")


async def assert_the_alert_blames_the_password(office: NotificationsOffice) -> None:
    await office.run_timer("watch_mailbox")
    assert await office.scalar("SELECT fault FROM mailbox_faults") == "password"


async def assert_there_is_no_alert(office: NotificationsOffice) -> None:
    assert await office.scalar("SELECT count(*) FROM mailbox_faults") == 0


async def assert_the_email_survives_a_temporary_rejection(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    """The rejection concerns one address, so it raises no alert."""
    mail_server.refusals = {ADDRESS: "450 Greylisted"}
    await retry_now(office)
    await assert_there_is_no_alert(office)

    mail_server.refusals = {}
    await retry_now(office)
    assert len(mail_server.to(ADDRESS)) == 1


async def test_an_smtp_auth_failure_raises_an_alert_until_it_is_fixed_and_loses_no_email(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    mail_server.refusals["office@association.example"] = "530 5.7.0 Authentication required"
    await deliver_application_event(office, stage="approved")

    await assert_failed_logins_use_none_of_the_ten_attempts(office)
    await assert_the_alert_blames_the_password(office)

    mail_server.refusals = {}  # the login works again
    await office.run_timer("watch_mailbox")

    await assert_there_is_no_alert(office)
    await assert_the_email_survives_a_temporary_rejection(office, mail_server)


async def test_registrars_are_notified_if_an_applicants_address_does_not_exist(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    mail_server.refusals[ADDRESS] = "550 5.1.1 No such mailbox"
    event = await deliver_application_event(office, stage="approved")
    assert await office.run_timer("send_letters") == 1
    assert await unreachable_applications(office) == [event.data["application_id"]]
    assert await office.run_timer("send_letters") == 0


@pytest.mark.slow
async def test_registrars_are_notified_if_an_email_is_rejected_for_three_days(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    mail_server.refusals[ADDRESS] = "550 User not found"
    event = await deliver_application_event(office, stage="approved")
    await office.run_timer("send_letters")
    assert await unreachable_applications(office) == []
    await office.scalar("UPDATE letters SET attempts = 9 RETURNING 1")
    await office.go_to_office_hours(2)
    assert await office.run_timer("send_letters") == 1
    assert await unreachable_applications(office) == [event.data["application_id"]]


@pytest.mark.parametrize("answer", ["550 5.1.1 Unknown", "550 User not found"])
@pytest.mark.slow
async def test_registrars_are_notified_once_if_an_email_bounces(
    office: NotificationsOffice, mail_server: Mailbox, answer: str
) -> None:
    event = await deliver_application_event(office, stage="approved")
    await office.run_timer("send_letters")
    for _ in range(2):
        await report_bounce(office, ADDRESS.upper(), answer)
    assert await unreachable_applications(office) == [event.data["application_id"]]


async def unreachable_applications(office: NotificationsOffice) -> list[str]:
    """Return the ids of the applications that were reported to the registrars as unreachable by e-mail."""
    found = await office.scalar(
        "SELECT json_agg(aggregate_id ORDER BY position) FROM outgoing_events WHERE type = :type",
        type=ApplicantUnreachable.type,
    )
    return list(found or [])


@pytest.mark.slow
async def test_old_emails_are_deleted(office: NotificationsOffice) -> None:
    await deliver_application_event(office, stage="approved")
    await office.run_timer("send_letters")
    assert await office.run_timer("delete_old_letters") == 0
    await office.set_clock_offset(timedelta(days=100))
    assert await office.run_timer("delete_old_letters") == 1
    assert await office.scalar("SELECT count(*) FROM letters") == 0


@pytest.mark.slow
async def test_an_old_event_sends_no_email(office: NotificationsOffice) -> None:
    """After an upgrade, the previous release's events are handled again, and their e-mail records may already be
    deleted.
    """
    await deliver_application_event(
        office, min_id_at("evt", datetime(2020, 1, 1, tzinfo=UTC)), stage="approved"
    )
    assert await office.scalar("SELECT count(*) FROM letters") == 0


@pytest.mark.slow
async def test_members_get_no_notice_of_an_application(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    await deliver_application_event(office, stage="refused")
    assert await office.inbox(unit) == []


async def announce_contact_addresses(office: NotificationsOffice, *addresses: str) -> None:
    """Announce these contact addresses for a new member, one after the other."""
    await office.go_to_office_hours()
    unit = await office.add_member()
    for sequence, address in enumerate(addresses, start=1):
        contact = Contact(member_id=unit, email=address)
        event = ContactsAnnounced(contacts_id="con_1", contacts=[contact])
        async with office.database.begin() as tx:
            announced = envelope(event, id=new_id("evt"), sequence=sequence, time=tx.now)
        await consume_events(office.database, office.service.handlers, [announced])


async def test_a_replaced_contact_address_is_told_once_and_does_not_learn_the_new_one(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    await announce_contact_addresses(
        office, "old@unit.example", "new@unit.example", "new@unit.example"
    )

    assert await office.run_timer("send_letters") == 1, "repeating an address replaces nothing"

    (email,) = mail_server.received
    assert email["To"] == "old@unit.example"
    text, _ = (part.get_content() for part in email.iter_parts())
    assert "no longer be sent to this address" in text
    assert "new@unit.example" not in text


@pytest.mark.slow
async def test_an_applicant_is_told_of_a_mistaken_approval(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    await office.go_to_office_hours()
    event = example_event(ApprovalRevoked, email=ADDRESS)
    now = await office.scalar("SELECT procedure_now()")
    sent = envelope(event, id=new_id("evt"), sequence=1, time=now)
    await consume_events(office.database, office.service.handlers, [sent])
    await office.run_timer("send_letters")

    (email,) = mail_server.to(ADDRESS)
    text, _ = (part.get_content() for part in email.iter_parts())
    assert "误批准" in text
    assert "approved by mistake" in text
    assert f"/zh/applications/{event.application_id}" in text

"""Read status is tracked per officer, and the morning e-mail follows changes of role and address."""

from datetime import timedelta

import pytest

from deploy.demo.caller import Caller
from shared.contracts.amendments import AmendmentsActAdvanced
from shared.contracts.base import envelope
from shared.contracts.cases import (
    AccountReminded,
    ColleagueSteppedIn,
    OutsiderAwaited,
    ReporterAddressed,
)
from shared.contracts.membership_officers import OfficerChanged
from shared.kernel.actor import Role
from shared.kernel.ids import min_id_at, new_id
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.mail_fixtures import mail_server, service
from tests.support.notifications.mailbox import Mailbox
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.officer_emails import morning_email_recipients, notify_officers
from tests.support.staff import set_officer
from tests.support.suite import ISSUER

__all__ = ["mail_server", "service"]

LI, WANG, ZHAO, NEW = (f"{name}@association.example" for name in ("li", "wang", "zhao", "new"))


async def unread(caller: Caller) -> int:
    listed = len(await caller.list_all("/v1/inbox?unread=true"))
    assert (await caller.get("/v1/inbox/counts"))["unread"] == listed
    return listed


async def assert_a_notice_read_under_the_first_releases_stays_read(
    office: NotificationsOffice, li: Caller
) -> None:
    """The first releases store the read status per role."""
    await notify_officers(office, Role.CASE_OFFICER)
    await office.execute(
        "INSERT INTO notice_readings (notice_id, member_id, read_at)"
        " SELECT id, role, issued_at FROM notices"
    )

    (old,) = await li.list_all("/v1/inbox")
    assert (await li.post(f"/v1/inbox/{old['id']}/read"))["read_at"] == old["issued_at"]


async def assert_marking_all_as_read_does_not_affect_a_colleague(
    office: NotificationsOffice, mail_server: Mailbox, li: Caller, wang: Caller
) -> None:
    for _ in range(2):
        await notify_officers(office, Role.CASE_OFFICER)

    await li.post("/v1/inbox/read")

    assert (await unread(li), await unread(wang)) == (0, 1), "only the latest reminder is unread"
    assert await morning_email_recipients(office, mail_server, 1) == [WANG]


async def assert_reading_the_latest_reminder_leaves_nothing_unread(wang: Caller) -> None:
    listed = await wang.list_all("/v1/inbox")
    assert [notice["read_at"] is None for notice in listed] == [True, False, False]

    await wang.post(f"/v1/inbox/{listed[0]['id']}/read")
    assert await unread(wang) == 0


async def test_each_officer_has_their_own_read_status(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    for sub in (LI, WANG):
        await set_officer(office, sub, Role.CASE_OFFICER)
    li, wang = (office.app.as_(sub, Role.CASE_OFFICER) for sub in (LI, WANG))

    await assert_a_notice_read_under_the_first_releases_stays_read(office, li)
    await assert_marking_all_as_read_does_not_affect_a_colleague(office, mail_server, li, wang)
    await assert_reading_the_latest_reminder_leaves_nothing_unread(wang)


async def assert_a_retried_email_follows_role_and_address_changes(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    await notify_officers(office, Role.CASE_OFFICER)
    mail_server.refusals.update(dict.fromkeys((LI, WANG, ZHAO), "450 4.2.0 Greylisted"))
    assert await morning_email_recipients(office, mail_server, 1) == []
    mail_server.refusals.clear()

    await set_officer(office, LI)  # has left
    await set_officer(office, WANG, Role.MEDIATOR)
    await set_officer(office, ZHAO, Role.CASE_OFFICER, account=NEW)

    assert await morning_email_recipients(office, mail_server, 2) == [NEW]


async def assert_an_opt_out_survives_a_change_of_roles(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    await office.app.as_(ZHAO, Role.CASE_OFFICER).request("DELETE", "/v1/inbox/email", expect=204)
    await set_officer(office, ZHAO, Role.CASE_OFFICER, Role.MEDIATOR, account=NEW)

    for role in (Role.CASE_OFFICER, Role.MEDIATOR):
        await notify_officers(office, role)

    assert await morning_email_recipients(office, mail_server, 3) == [WANG]


async def test_morning_email_follows_role_and_address_changes_and_respects_opt_out(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    for sub in (LI, WANG, ZHAO):
        await set_officer(office, sub, Role.CASE_OFFICER)

    await assert_a_retried_email_follows_role_and_address_changes(office, mail_server)
    await assert_an_opt_out_survives_a_change_of_roles(office, mail_server)


async def test_an_external_decision_maker_is_emailed_unless_dismissed_first(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    for sub in (LI, WANG):
        await set_officer(office, sub, case=new_id("cas"))
        call = example_event(OutsiderAwaited, email=sub)
        message = envelope(call, id=new_id("evt"), sequence=1, time=office.register.now)
        await consume_events(office.database, office.service.handlers, [message])
    await set_officer(office, WANG)
    assert await morning_email_recipients(office, mail_server, 1) == [LI]


@pytest.mark.parametrize("kind", ["disputes", "violation-cases"])
async def test_an_officer_who_has_left_gets_no_queued_email_about_a_matter(
    office: NotificationsOffice, mail_server: Mailbox, kind: str
) -> None:
    for sub in (LI, WANG):
        await set_officer(office, sub, Role.CASE_OFFICER, Role.MEDIATOR)
        event = example_event(ColleagueSteppedIn, email=sub, kind=kind)
        message = envelope(event, id=new_id("evt"), sequence=1, time=office.register.now)
        await consume_events(office.database, office.service.handlers, [message])

    await set_officer(office, WANG)

    assert await morning_email_recipients(office, mail_server, 1) == [LI]


async def test_a_reminder_for_an_account_goes_to_the_address_that_its_officer_has_entered(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    await office.app.as_("7c1f0b52", Role.CASE_OFFICER).put("/v1/inbox/email", {"email": LI})

    for sub in ("7c1f0b52", "has no address"):
        event = AccountReminded(turn_id=new_id("trn"), issuer=ISSUER, sub=sub)
        message = envelope(event, id=new_id("evt"), sequence=1, time=office.register.now)
        await consume_events(office.database, office.service.handlers, [message])

    assert await morning_email_recipients(office, mail_server, 1) == [LI]


async def test_an_authority_who_has_left_gets_no_queued_email_about_a_request(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    for sub in (LI, WANG):
        await set_officer(office, sub, Role.AUTHORITY)
    event = example_event(AmendmentsActAdvanced, role="authority")
    message = envelope(event, id=new_id("evt"), sequence=1, time=office.register.now)
    await consume_events(office.database, office.service.handlers, [message])

    await set_officer(office, WANG)

    assert await morning_email_recipients(office, mail_server, 1) == [LI]


async def test_a_reporter_who_is_not_an_officer_gets_an_email(
    office: NotificationsOffice, mail_server: Mailbox
) -> None:
    event = example_event(ReporterAddressed, email=NEW)
    message = envelope(event, id=new_id("evt"), sequence=1, time=office.register.now)
    await consume_events(office.database, office.service.handlers, [message])
    assert await morning_email_recipients(office, mail_server, 1) == [NEW]


@pytest.mark.slow
@pytest.mark.parametrize(("days_ago", "emails"), [(29, 1), (31, 0)])
async def test_a_staff_change_is_emailed_only_if_its_event_is_at_most_thirty_days_old(
    office: NotificationsOffice, mail_server: Mailbox, days_ago: int, emails: int
) -> None:
    added = OfficerChanged(
        officer_id=new_id("ofc"),
        subject_issuer=ISSUER,
        subject_sub=NEW,
        name="New",
        account=NEW,
        roles=[Role.SECRETARY],
        only_case=None,
        changed_in="page",
        version=1,
    )
    # Event ids carry the system time.
    published_at = await office.scalar("SELECT now()") - timedelta(days=days_ago)
    message = envelope(added, id=min_id_at("evt", published_at), sequence=1, time=published_at)

    await consume_events(office.database, office.service.handlers, [message])
    await office.run_timer("send_letters")

    assert len(mail_server.to(NEW)) == emails

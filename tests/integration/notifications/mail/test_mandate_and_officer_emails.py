"""E-mails to representatives about their mandates, and to officers about unread notices."""

import asyncio
from collections.abc import AsyncIterator
from datetime import timedelta
from urllib.parse import urlsplit

import pytest
from pydantic import SecretStr

from services.notifications.delivery.usecases.issuing import give_notice_of_announcement
from services.notifications.endpoints.store import machine_now
from services.notifications.mail.usecases.mandate_emails import NEWS
from services.notifications.notices.wording import announcement_of
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.contracts.cases import WorkWaits
from shared.contracts.membership import MandateKind
from shared.contracts.notifications import RepresentativeUnreachable
from shared.db.migrations import downgrade, upgrade
from shared.db.roster_changes import start_over
from shared.kernel.actor import Role, Scope, Subject
from shared.kernel.ids import new_id
from shared.kernel.terms import civil_day, morning_of
from shared.service import Service
from tests.integration.notifications.conftest import Office
from tests.integration.notifications.mail.test_contact_emails import BOUNCE, at, mailing
from tests.support.announcements import announced
from tests.support.eventually import eventually
from tests.support.mailbox import Mailbox, mailbox
from tests.support.parts import hear
from tests.support.suite import ISSUER, SUITE

pytestmark = pytest.mark.slow


@pytest.fixture
async def box() -> AsyncIterator[Mailbox]:
    async with mailbox() as box:
        yield box


@pytest.fixture
def service(service: Service, box: Mailbox) -> Service:
    """The notifications service with a mail server, with e-mail addresses as user ids."""
    settings = NotificationsSettings(
        database_url=service.settings.database_url,
        smtp_url=SecretStr(box.url),
        mail_from="Association <office@association.example>",
    )
    return notifications(settings, SUITE.model_copy(update={"subject_claim": "email"}))


def named(address: str) -> Subject:
    return Subject(ISSUER, address)


async def send(office: Office) -> int:
    """Deliver all register changes, including those already handled, and send the e-mails that are due."""
    changes = office.register.announced(office.register.changes)
    await hear(office.database, office.service.handlers, changes)
    return await office.run_timer("send_letters")


async def test_who_is_appointed_by_address_gets_one_email(office: Office, box: Mailbox) -> None:
    unit = office.register.accede()
    office.register.appoint(unit, named("zhang@unit.example"))
    office.register.appoint(unit, named("li@unit.example"), Scope.VOTE, Scope.CIRCULARS)
    office.register.appoint(unit, named("no address"))
    office.register.appoint(unit, Subject("https://other.example", "wang@unit.example"))
    machine = named("machine@unit.example")
    office.register.appoint(unit, machine, Scope.CIRCULARS, kind=MandateKind.MACHINE)
    assert await send(office) == 2
    (email,) = box.to("zhang@unit.example")
    assert str(email["Subject"]).startswith("您可以代表")
    text, html = (part.get_content() for part in email.iter_parts())
    for words in ("office@association.example", SUITE.public_url, "in all matters", "一切事项"):
        assert words in text
        assert words in html
    (email,) = box.to("li@unit.example")
    text, _ = (part.get_content() for part in email.iter_parts())
    assert ": vote, read and acknowledge circulars." in text
    assert "：投票、阅读和确认通函。" in text

    async with office.database.begin() as tx:
        await start_over(tx)
    assert await send(office) == 0, "the register arrives again"
    assert len(box.received) == 2


async def test_a_replay_to_an_empty_database_sends_no_email(office: Office, box: Mailbox) -> None:
    office.register.now -= NEWS + timedelta(minutes=1)
    office.register.appoint(office.register.accede(), named("zhang@unit.example"))
    assert (await send(office), box.received) == (0, [])


async def test_who_has_lost_the_mandate_meanwhile_gets_no_email(
    office: Office, box: Mailbox
) -> None:
    unit = office.register.accede()
    office.register.appoint(unit, named("zhang@unit.example"))
    office.register.end(unit)
    assert (await send(office), box.received) == (1, [])


async def test_an_email_is_tried_again_unless_the_address_does_not_exist(
    office: Office, box: Mailbox
) -> None:
    box.refusals["full@unit.example"] = "452 4.2.2 Mailbox full"
    box.refusals["gone@unit.example"] = "550 5.1.1 No such mailbox"
    unit = office.register.accede()
    office.register.appoint(unit, named("full@unit.example"))
    office.register.appoint(unit, named("gone@unit.example"))
    assert await send(office) == 2
    box.refusals.clear()
    await office.advance(timedelta(minutes=1))
    assert await office.run_timer("send_letters") == 1
    assert [email["To"] for email in box.received] == ["full@unit.example"]
    assert await failures(office) == 1


async def test_the_registrars_hear_of_an_address_that_was_refused_for_three_days(
    office: Office, box: Mailbox
) -> None:
    box.refusals["a@unit.example"] = "550 User not found"
    office.register.appoint(office.register.accede(), named("a@unit.example"))
    assert (await send(office), await failures(office)) == (1, 0)
    await office.scalar("UPDATE letters SET attempts = 9 RETURNING 1")
    await office.advance(timedelta(days=1))
    assert (await office.run_timer("send_letters"), await failures(office)) == (1, 1)


async def test_a_mail_server_that_hangs_on_them_delays_no_notice(
    office: Office, box: Mailbox
) -> None:
    async with mailing(office) as (owners, notices):
        unit = await at(owners, "office@unit.example")
        for number in range(20):
            office.register.appoint(unit, named(f"{number}@unit.example"))
        box.seconds = 60
        sending = asyncio.create_task(send(office))
        await eventually(lambda: asyncio.sleep(0, box.received))
        await office.issue()
        await owners.idle()
        assert (len(notices.received), len(box.received)) == (1, 1)
        sending.cancel()
        await asyncio.gather(sending, return_exceptions=True)


async def test_the_registrars_hear_of_an_address_whose_email_comes_back(
    office: Office, box: Mailbox
) -> None:
    office.register.appoint(office.register.accede(), named("a@unit.example"))
    await send(office)
    operator = office.app.as_("operator", Role.OPERATOR)
    for _ in range(2):
        await operator.ask("POST", "/v1/receivers/bounces", content=BOUNCE, expect=204)
    assert (len(box.received), await failures(office)) == (1, 1)


async def failures(office: Office) -> int:
    """Count the ``RepresentativeUnreachable`` events, which notify the registrars."""
    statement = "SELECT count(*) FROM outgoing_events WHERE type = :type"
    found: int = await office.scalar(statement, type=RepresentativeUnreachable.type)
    return found


async def tell_officers(office: Office, role: Role) -> None:
    """Put a notice into the inbox of a role."""
    async with office.database.begin() as tx:
        event = announced(WorkWaits, role=role)
        announcement = announcement_of(event, tx.zone)
        await give_notice_of_announcement(tx, announcement, new_id("evt"), "")


async def emails_of_the_morning(office: Office, box: Mailbox, days: int) -> list[str]:
    """Advance to 9:30 a.m., ``days`` days from today, run the timers twice, and return the e-mails' recipients."""
    async with office.database.begin() as tx:
        now = await machine_now(tx)
        day = civil_day(now, tx.zone) + timedelta(days=days)
        half_past = morning_of(day, tx.zone) + timedelta(minutes=30)
    box.received.clear()
    await office.advance(half_past - now)
    for _ in range(2):
        await office.run_timer("write_to_officers")
        await office.run_timer("send_letters")
    return [str(email["To"]) for email in box.received]


async def test_officers_hear_in_the_morning_that_a_notice_waits(
    office: Office, box: Mailbox
) -> None:
    li = office.app.as_("li", Role.CASE_OFFICER)
    wang = office.app.as_("wang", Role.MEDIATOR, Role.REGISTRAR)
    address = "li@association.example"
    await li.ask("PUT", "/v1/inbox/email", {"email": address}, expect=200)
    await wang.ask("PUT", "/v1/inbox/email", {"email": "wang@association.example"}, expect=200)
    assert await emails_of_the_morning(office, box, 1) == []
    await tell_officers(office, Role.CASE_OFFICER)
    assert await emails_of_the_morning(office, box, 1) == [], "at most one look a day"
    assert await emails_of_the_morning(office, box, 2) == [address]
    (email,) = box.received
    text, _ = (part.get_content() for part in email.iter_parts())
    assert "unread notices" in text
    assert await emails_of_the_morning(office, box, 3) == [], "told once"

    await tell_officers(office, Role.CASE_OFFICER)
    (notice, *_) = (await li.get("/v1/inbox?unread=true"))["items"]
    await li.post(f"/v1/inbox/{notice['id']}/read")
    assert await emails_of_the_morning(office, box, 4) == [], "read before"

    await tell_officers(office, Role.CASE_OFFICER)
    box.refusals[address] = "450 4.2.0 Greylisted"
    assert await emails_of_the_morning(office, box, 5) == []
    assert (await li.get("/v1/inbox/email"))["refusal"] == "4.2.0 Greylisted"
    box.refusals.clear()
    assert await emails_of_the_morning(office, box, 6) == [address]

    link = urlsplit(str(box.received[0]["List-Unsubscribe"]).strip("<>")).path
    assert all(link in part.get_content() for part in box.received[0].iter_parts())
    await office.app.public.ask("POST", link, expect=204)
    assert (await li.get("/v1/inbox/email"))["email"] is None
    await tell_officers(office, Role.CASE_OFFICER)
    assert await emails_of_the_morning(office, box, 7) == []


async def test_whose_mandate_was_ended_hears_of_it(office: Office, box: Mailbox) -> None:
    await office.go_to_office_hours()
    async with office.database.begin() as tx:
        office.register.now = tx.now
    unit = office.register.accede()
    mandate = office.register.appoint(unit, named("zhang@unit.example"))
    assert await send(office) == 1
    office.register.remove(unit, mandate)
    changes = office.register.announced(office.register.changes[-1:])
    await hear(office.database, office.service.handlers, changes)
    await office.go_to_office_hours(2)
    assert await office.run_timer("send_letters") == 1
    _, email = box.to("zhang@unit.example")
    assert str(email["Subject"]).startswith("您不再代表")


async def test_who_becomes_the_legal_representative_is_not_told_of_an_end(
    office: Office, box: Mailbox
) -> None:
    """The new mandate replaces the same person's previous mandate."""
    await office.go_to_office_hours()
    async with office.database.begin() as tx:
        office.register.now = tx.now
    unit = office.register.accede()
    mandate = office.register.appoint(unit, named("zhang@unit.example"), Scope.VOTE)
    assert await send(office) == 1
    office.register.remove(unit, mandate)
    office.register.appoint(unit, named("zhang@unit.example"))
    for change in office.register.announced(office.register.changes[-2:]):
        await hear(office.database, office.service.handlers, [change])
    await office.go_to_office_hours(2)
    assert await office.run_timer("send_letters") == 1
    assert [str(email["Subject"])[:5] for email in box.received] == ["您可以代表", "您可以代表"]


async def test_email_that_waits_at_the_upgrade_leaves_once(office: Office, box: Mailbox) -> None:
    """Before the upgrade, one e-mail was sent, one is being sent, and one was being sent by a process that died."""
    url, unit = office.service.settings.database_url.get_secret_value(), office.register.accede()
    ids = {
        name: office.register.appoint(unit, named(f"{name}@unit.example"))
        for name in ("a", "waits", "leased", "died")
    }
    await office.tell()
    ids["early"] = office.register.appoint(unit, named("early@unit.example"))  # not on the roster
    await asyncio.to_thread(downgrade, url, office.service.migrations, "0017")
    for name, minutes in {"a": None, "waits": 0, "leased": 5, "died": 5, "early": 0}.items():
        await office.execute(
            "INSERT INTO mandate_emails (representative_id, due_at)"
            " VALUES (:id, now() + make_interval(mins => :minutes))",
            id=ids[name],
            minutes=minutes,
        )
    await office.execute(
        "INSERT INTO letters (id, address, texts, link, due_at)"
        """ VALUES ('evt_1', 'applicant@unit.example', '[["题", "文"]]', '/v1/', now())"""
    )
    await asyncio.to_thread(upgrade, url, office.service.migrations)

    async def reached() -> list[str]:
        await office.run_timer("take_over_mandate_emails")
        await office.run_timer("send_letters")
        return sorted(str(email["To"]).partition("@")[0] for email in box.received)

    assert await reached() == ["applicant", "waits"]
    settle = "UPDATE mandate_emails SET due_at = NULL WHERE representative_id = :id"
    await office.execute(settle, id=ids["leased"])
    await send(office)
    await office.advance(timedelta(minutes=6))
    for _ in range(2):
        assert await reached() == ["applicant", "died", "early", "waits"]
    assert await office.scalar("SELECT count(due_at) FROM mandate_emails") == 0, "for the way back"
    operator = office.app.as_("operator", Role.OPERATOR)
    await operator.ask("POST", "/v1/receivers/bounces", content=BOUNCE, expect=204)
    assert await failures(office) == 1


async def test_a_letter_that_waits_does_not_go_to_an_officer_who_has_unsubscribed(
    office: Office, box: Mailbox
) -> None:
    li, address = office.app.as_("li", Role.CASE_OFFICER), "li@association.example"
    await li.ask("PUT", "/v1/inbox/email", {"email": address}, expect=200)
    await tell_officers(office, Role.CASE_OFFICER)
    box.refusals[address] = "450 4.2.0 Greylisted"
    assert await emails_of_the_morning(office, box, 1) == []
    box.refusals.clear()
    await li.ask("DELETE", "/v1/inbox/email", expect=204)
    assert await emails_of_the_morning(office, box, 2) == []

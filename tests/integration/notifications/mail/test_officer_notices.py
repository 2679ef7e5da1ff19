"""Read status is tracked per officer, and the morning e-mail follows changes of role and address."""

from deploy.demo.caller import Caller
from shared.contracts.base import envelope
from shared.contracts.cases import OutsiderAwaited, ReporterAddressed
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.integration.notifications.conftest import Office
from tests.integration.notifications.mail.test_mandate_and_officer_emails import (
    box,
    emails_of_the_morning,
    service,
    tell_officers,
)
from tests.support.announcements import announced
from tests.support.mailbox import Mailbox
from tests.support.parts import hear
from tests.support.staff import enter_officer

__all__ = ["box", "service"]

LI, WANG, ZHAO, NEW = (f"{name}@association.example" for name in ("li", "wang", "zhao", "new"))


async def unread(caller: Caller) -> int:
    listed = len(await caller.pages("/v1/inbox?unread=true"))
    assert (await caller.get("/v1/inbox/counts"))["unread"] == listed
    return listed


async def test_who_marks_all_as_read_hides_nothing_from_colleagues(
    office: Office, box: Mailbox
) -> None:
    for sub in (LI, WANG):
        await enter_officer(office, sub, Role.CASE_OFFICER)
    li, wang = (office.app.as_(sub, Role.CASE_OFFICER) for sub in (LI, WANG))
    await tell_officers(office, Role.CASE_OFFICER)
    await office.execute(
        "INSERT INTO notice_readings (notice_id, member_id, read_at)"
        " SELECT id, role, issued_at FROM notices"
    )  # The first releases store the read status per role.
    (old,) = await li.pages("/v1/inbox")
    assert (await li.post(f"/v1/inbox/{old['id']}/read"))["read_at"] == old["issued_at"]
    for _ in range(2):
        await tell_officers(office, Role.CASE_OFFICER)
    await li.post("/v1/inbox/read")
    assert (await unread(li), await unread(wang)) == (0, 2)
    assert await emails_of_the_morning(office, box, 1) == [WANG]
    await wang.post(f"/v1/inbox/{(await wang.pages('/v1/inbox'))[0]['id']}/read")
    assert await unread(wang) == 1


async def test_the_email_follows_roles_and_addresses_and_stays_off_if_it_was_switched_off(
    office: Office, box: Mailbox
) -> None:
    for sub in (LI, WANG, ZHAO):
        await enter_officer(office, sub, Role.CASE_OFFICER)
    await tell_officers(office, Role.CASE_OFFICER)
    box.refusals.update(dict.fromkeys((LI, WANG, ZHAO), "450 4.2.0 Greylisted"))
    assert await emails_of_the_morning(office, box, 1) == []
    box.refusals.clear()
    await enter_officer(office, LI)
    await enter_officer(office, WANG, Role.MEDIATOR)
    await enter_officer(office, ZHAO, Role.CASE_OFFICER, account=NEW)
    assert await emails_of_the_morning(office, box, 2) == [NEW], "three letters had waited"

    await office.app.as_(ZHAO, Role.CASE_OFFICER).ask("DELETE", "/v1/inbox/email", expect=204)
    await enter_officer(office, ZHAO, Role.CASE_OFFICER, Role.MEDIATOR, account=NEW)
    for role in (Role.CASE_OFFICER, Role.MEDIATOR):
        await tell_officers(office, role)
    assert await emails_of_the_morning(office, box, 3) == [WANG]


async def test_a_person_from_outside_is_called_by_email_unless_dismissed_before_it_leaves(
    office: Office, box: Mailbox
) -> None:
    for sub in (LI, WANG):
        await enter_officer(office, sub, case=new_id("cas"))
        call = announced(OutsiderAwaited, email=sub)
        news = envelope(call, id=new_id("evt"), sequence=1, time=office.register.now)
        await hear(office.database, office.service.handlers, [news])
    await enter_officer(office, WANG)
    assert await emails_of_the_morning(office, box, 1) == [LI]


async def test_a_person_who_reported_and_is_no_officer_gets_an_email(
    office: Office, box: Mailbox
) -> None:
    told = announced(ReporterAddressed, email=NEW)
    news = envelope(told, id=new_id("evt"), sequence=1, time=office.register.now)
    await hear(office.database, office.service.handlers, [news])
    assert await emails_of_the_morning(office, box, 1) == [NEW]

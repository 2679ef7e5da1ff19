"""E-mails never contain a blocked text, and a correction reaches every recipient of the original."""

from collections.abc import AsyncIterator
from email.message import EmailMessage
from typing import Any

import pytest
from pydantic import SecretStr

from services.notifications.service import notifications
from shared.contracts.base import Envelope
from shared.contracts.membership import BulletinPublished
from shared.kernel.actor import Role, Subject
from shared.service import Service
from tests.integration.notifications.conftest import Office, to_members, to_sector
from tests.integration.notifications.delivery.owners import Owners
from tests.integration.notifications.mail.test_contact_emails import SENDER, at, mailing
from tests.support.announcements import announced
from tests.support.mailbox import Mailbox, mailbox
from tests.support.parts import hear
from tests.support.register import SECTORS
from tests.support.suite import ISSUER, SUITE

pytestmark = pytest.mark.slow

WRONG = "The day was wrong."


@pytest.fixture
async def letters() -> AsyncIterator[Mailbox]:
    async with mailbox() as box:
        yield box


@pytest.fixture
def service(service: Service, letters: Mailbox) -> Service:
    """The notifications service with a mail server for e-mails that go to no endpoint."""
    mail = {"smtp_url": SecretStr(letters.url), "mail_from": SENDER}
    settings: Any = service.settings.model_copy(update=mail)
    return notifications(settings, SUITE)


def text_of(email: EmailMessage) -> str:
    return str(next(email.iter_parts()).get_content())


async def told(office: Office) -> None:
    """Handle the service's own events, and send the queued e-mails."""
    async with office.database.begin() as tx:
        rows = await tx.rows("SELECT body FROM outgoing_events ORDER BY sequence")
    own = [Envelope.model_validate_json(row.body) for row in rows]
    await hear(office.database, office.service.handlers, own)
    await office.run_timer("send_letters")


async def leave(owners: Owners, unit: str) -> None:
    owners.office.register.end(unit)
    await owners.register_says()


async def correct(office: Office, wrong: dict[str, Any]) -> None:
    await office.act(
        await office.act(wrong, "/correction", {"mistake": WRONG}, expect=201), "/issue"
    )
    await told(office)


async def test_an_email_that_waits_for_another_attempt_loses_a_blocked_text(office: Office) -> None:
    async with mailing(office) as (owners, box):
        await at(owners, "a@unit.example")
        box.refusals["a@unit.example"] = "452 4.2.2 Mailbox full"
        wrong = await office.issue(body={"zh": "工资表"})
        await owners.idle()
        waits = await office.act(wrong, "/blocking", {"reasons": "误发。"}, expect=202)
        await office.app.as_("registrar", Role.REGISTRAR).agree(waits)
        box.refusals.clear()
        await owners.make_due()
        (email,) = box.received
        assert "已被屏蔽" in text_of(email)
        assert "工资表" not in text_of(email)


async def test_a_correction_reaches_who_changed_sector_or_left(
    office: Office, letters: Mailbox
) -> None:
    async with mailing(office) as (owners, _):
        stays, moves, leaves = [office.register.accede(None, SECTORS[0]) for _ in range(3)]
        other = office.register.accede(None, SECTORS[1])
        office.register.appoint(moves, Subject(ISSUER, f"rep of {moves}"))
        await owners.register_says()
        for unit in (stays, moves, leaves, other):
            await at(owners, f"{unit}@unit.example", unit)
        wrong = await office.issue(audience=to_sector(SECTORS[0]))
        office.register.change_particulars(moves, SECTORS[1])
        await leave(owners, leaves)
        await leave(owners, other)
        await correct(office, wrong)

        (letter,) = letters.received
        assert letter["To"] == f"{leaves}@unit.example"
        assert WRONG in text_of(letter)
        news, _ = await office.inbox(moves)
        assert WRONG in (await office.as_member(moves).get(f"/v1/inbox/{news['id']}"))["body"]["en"]
        got = (await office.secretary.get(f"/v1/notices/{news['id']}/addressees"))["items"]
        assert {one["member_id"] for one in got} == {moves, leaves}


async def test_a_circular_to_one_unit_is_corrected_after_it_has_left(
    office: Office, letters: Mailbox
) -> None:
    async with mailing(office) as (owners, _):
        unit = await at(owners, "a@unit.example")
        wrong = await office.issue(audience=to_members(unit))
        await leave(owners, unit)
        await correct(office, wrong)
        assert [WRONG in text_of(email) for email in letters.to("a@unit.example")] == [True]


async def test_an_erratum_to_a_bulletin_reaches_who_has_left(
    office: Office, letters: Mailbox
) -> None:
    async with mailing(office) as (owners, _):
        await at(owners, "stays@unit.example")
        unit = await at(owners, "left@unit.example")
        await owners.announce(announced(BulletinPublished, number=1, erratum_of=None))
        await leave(owners, unit)
        await owners.announce(announced(BulletinPublished, number=2, erratum_of=None))
        for number, wrong in ((3, 2), (4, 1)):
            await owners.announce(announced(BulletinPublished, number=number, erratum_of=wrong))
        await office.run_timer("send_letters")
        (letter,) = letters.received
        assert letter["To"] == "left@unit.example"
        assert "/zh/bulletins/4" in text_of(letter)

"""The lifetime of muted categories, and acknowledgement deadlines in e-mails."""

from datetime import date
from urllib.parse import urlsplit

import pytest

from services.notifications.mail.usecases.mail_queue import QueueName
from shared.contracts.membership import BulletinPublished
from tests.support.notifications.contact_emails import delivering_mail, set_contact_address
from tests.support.notifications.endpoint_owners import Owners
from tests.support.notifications.mailbox import Mailbox
from tests.support.notifications.mailroom import in_both_queues
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import Receiver, echo_challenge

MUTED = "/v1/inbox/muted"
ONE_CLICK = {"List-Unsubscribe": "One-Click"}


async def unsubscribe_from_bulletins(owners: Owners, box: Mailbox) -> tuple[str, str]:
    """Let ``former@unit.example`` unsubscribe by the link in a bulletin. Return its unit and the link."""
    unit = await set_contact_address(owners, "former@unit.example")
    await owners.announce(example_event(BulletinPublished, number=1))
    await owners.idle()

    link = urlsplit(box.received[0]["List-Unsubscribe"].strip("<>")).path
    await owners.office.app.http.post(link, data=ONE_CLICK)
    return unit, link


@pytest.mark.slow
async def test_an_unsubscription_survives_a_change_of_letter_case_in_the_address(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        unit, _ = await unsubscribe_from_bulletins(owners, box)

        await set_contact_address(owners, "Former@unit.example", unit)

        assert (await owners.of(unit).get(MUTED))["email"] == ["register"]


@pytest.mark.slow
async def test_a_former_contact_cannot_unsubscribe_its_successor_before_or_after_the_change(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        unit, link = await unsubscribe_from_bulletins(owners, box)
        await set_contact_address(owners, "next@unit.example", unit)
        assert (await office.app.http.post(link, data=ONE_CLICK)).status_code == 204

        await owners.announce(example_event(BulletinPublished, number=2))
        await owners.idle()

        assert len(box.to("next@unit.example")) == 1


async def count_muted(office: NotificationsOffice) -> int:
    """Count the muted categories of both channels."""
    return int(await office.scalar("SELECT count(*) FROM muted_categories"))


async def test_a_units_muted_categories_last_as_long_as_its_membership(
    office: NotificationsOffice,
) -> None:
    owners = Owners(office, Receiver(echo_challenge))  # nothing is sent, so no server runs
    unit = await set_contact_address(owners, "a@unit.example")
    await owners.of(unit).put(MUTED, {"inbox": ["proposal"], "email": ["register"]})

    await set_contact_address(owners, "next@unit.example", unit)
    office.register.end(unit)
    office.register.reinstate(unit)
    await owners.publish_register_changes()
    assert await count_muted(office) == 2, "kept after a new address and a reversed ending"

    office.register.end(unit)
    office.register.accede(unit)
    await owners.publish_register_changes()
    assert await count_muted(office) == 0, "a new membership starts with nothing muted"


@pytest.mark.slow
async def test_text_and_html_parts_state_the_acknowledgement_deadline(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        unit = await set_contact_address(owners, "a@unit.example")
        await office.issue(acknowledgement_required=True)
        await owners.idle()
        (notice,) = await owners.of(unit).list_all("/v1/inbox")
        day = date.fromisoformat(notice["acknowledge_by"]["on"])
        for part in ("plain", "html"):
            text = box.received[0].get_body((part,)).get_content()
            assert f"{day.year}年{day.month}月{day.day}日前（含当日）确认收悉" in text
            assert f"confirm receipt by {day.day} {day:%B %Y}" in text


@in_both_queues
async def test_an_unsubscription_stops_the_emails_that_are_already_queued(mailroom):
    leaving, staying = await mailroom.add_members(2)
    await mailroom.queue_notice(example_event(BulletinPublished, number=1))
    await mailroom.send()
    await mailroom.queue_notice(example_event(BulletinPublished, number=2))
    await mailroom.queue_circular()

    link = urlsplit(mailroom.box.to(leaving)[0]["List-Unsubscribe"].strip("<>")).path
    await mailroom.office.app.http.post(link, data=ONE_CLICK)
    await mailroom.send()

    assert (len(mailroom.box.to(leaving)), len(mailroom.box.to(staying))) == (2, 3)
    assert await mailroom.unsent() == 0


@pytest.mark.parametrize(("channel", "emails"), [("email", 0), ("inbox", 1)])
@pytest.mark.parametrize("queue", [QueueName.PEOPLE])
async def test_only_muting_email_stops_a_representatives_queued_email(mailroom, channel, emails):
    (address,) = await mailroom.add_members(1)
    await mailroom.queue_notice(example_event(BulletinPublished))

    member = mailroom.office.app.as_(address, member=mailroom.units[address])
    await member.put(MUTED, {"inbox": [], "email": [], channel: ["register"]})
    await mailroom.send()

    assert len(mailroom.box.received) == emails

"""The lifetime of muted categories, and acknowledgement deadlines in e-mails."""

from datetime import date
from urllib.parse import urlsplit

import pytest

from shared.contracts.membership import BulletinPublished
from tests.support.notifications.contact_emails import delivering_mail, set_contact_address
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice

MUTED = "/v1/inbox/muted"
ONE_CLICK = {"List-Unsubscribe": "One-Click"}


@pytest.mark.slow
async def test_an_unsubscription_does_not_carry_over_to_a_new_contact_address(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        unit = await set_contact_address(owners, "former@unit.example")
        await owners.announce(example_event(BulletinPublished, number=1))
        await owners.idle()
        link = urlsplit(box.received[0]["List-Unsubscribe"].strip("<>")).path
        await office.app.http.post(link, data=ONE_CLICK)

        await set_contact_address(owners, "Former@unit.example", unit)
        assert (await owners.of(unit).get(MUTED))["email"] == ["register"], "only the case differs"

        await set_contact_address(owners, "next@unit.example", unit)
        # The link in the former contact's e-mail still answers, but mutes nothing.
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
    async with delivering_mail(office) as (owners, _):
        unit = await set_contact_address(owners, "a@unit.example")
        muted = {"inbox": ["proposal"], "email": ["register"]}
        await owners.of(unit).put(MUTED, muted)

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

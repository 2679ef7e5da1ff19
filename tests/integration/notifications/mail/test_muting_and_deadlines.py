"""The lifetime of muted categories, and acknowledgement deadlines in e-mails."""

from datetime import date
from urllib.parse import urlsplit

import pytest

from shared.contracts.membership import BulletinPublished
from tests.integration.notifications.conftest import Office
from tests.integration.notifications.mail.test_contact_emails import at, mailing
from tests.support.announcements import announced

pytestmark = pytest.mark.slow

MUTED = "/v1/inbox/muted"
ONE_CLICK = {"List-Unsubscribe": "One-Click"}


async def test_the_next_contact_gets_what_the_former_one_unsubscribed_from(office: Office) -> None:
    async with mailing(office) as (owners, box):
        unit = await at(owners, "former@unit.example")
        await owners.announce(announced(BulletinPublished, number=1))
        await owners.idle()
        link = urlsplit(box.received[0]["List-Unsubscribe"].strip("<>")).path
        await office.app.http.post(link, data=ONE_CLICK)
        await at(owners, "Former@unit.example", unit)
        assert (await owners.of(unit).get(MUTED))["email"] == ["register"], "the same person"

        await at(owners, "next@unit.example", unit)
        assert (await office.app.http.post(link, data=ONE_CLICK)).status_code == 204
        await owners.announce(announced(BulletinPublished, number=2))
        await owners.idle()
        assert len(box.to("next@unit.example")) == 1


async def test_what_the_unit_has_muted_lasts_as_long_as_its_membership(office: Office) -> None:
    async with mailing(office) as (owners, _):
        unit, muted = (
            await at(owners, "a@unit.example"),
            {"inbox": ["proposal"], "email": ["register"]},
        )
        await owners.of(unit).put(MUTED, muted)
        await at(owners, "next@unit.example", unit)
        office.register.end(unit)
        office.register.reinstate(unit)
        await owners.register_says()
        query = "SELECT count(*) FROM muted_categories"
        assert await office.scalar(query) == 2, "a new address, and an ending that was reversed"
        office.register.end(unit)
        office.register.accede(unit)
        await owners.register_says()
        assert await office.scalar(query) == 0


async def test_both_parts_of_an_email_name_the_last_day_to_acknowledge(office: Office) -> None:
    async with mailing(office) as (owners, box):
        unit = await at(owners, "a@unit.example")
        await office.issue(acknowledgement_required=True)
        await owners.idle()
        (notice,) = await owners.of(unit).pages("/v1/inbox")
        day = date.fromisoformat(notice["acknowledge_by"]["on"])
        for part in ("plain", "html"):
            text = box.received[0].get_body((part,)).get_content()
            assert f"{day.year}年{day.month}月{day.day}日确认收悉" in text
            assert f"acknowledge receipt by {day.day} {day:%B %Y}" in text

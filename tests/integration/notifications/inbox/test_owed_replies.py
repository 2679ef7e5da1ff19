"""The inbox's list and counts say that a reply is owed, also after an acknowledgement."""

import pytest_asyncio

from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.office import NotificationsOffice


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def form(office: NotificationsOffice, unit: str) -> ReplyForm:
    return await ReplyForm.issue(office, "姓名")


async def unanswered(office: NotificationsOffice, unit: str) -> int:
    return int((await office.as_member(unit).get("/v1/inbox/counts"))["unanswered"])


async def test_the_list_offers_the_reply(office, unit, form):
    (listed,) = await office.inbox(unit)

    assert "reply" in listed["allowed_actions"]
    assert listed["is_reply_owed"]


async def test_an_acknowledgement_leaves_the_reply_owed(office, unit, form):
    await office.as_member(unit).post(f"/v1/inbox/{form.notice_id}/acknowledgement")

    (listed,) = await office.inbox(unit, "?outstanding=true")
    assert (listed["allowed_actions"], listed["is_reply_owed"]) == (["reply"], True)
    assert await unanswered(office, unit) == 1


async def test_an_owed_reply_is_overdue_after_the_deadline(office, unit, form):
    await office.as_member(unit).post(f"/v1/inbox/{form.notice_id}/acknowledgement")

    await office.go_to_office_hours(days=40)

    (listed,) = await office.inbox(unit)
    assert (listed["is_overdue"], listed["allowed_actions"]) == (True, ["reply"])


async def test_nothing_is_owed_after_the_reply(office, unit, form):
    await form.reply(unit, {"姓名": "王敏"})

    (listed,) = await office.inbox(unit)
    assert not listed["is_reply_owed"]
    assert await office.inbox(unit, "?outstanding=true") == []
    assert await unanswered(office, unit) == 0


async def test_a_circular_without_a_slip_asks_for_no_reply(office, unit):
    await office.issue(acknowledgement_required=True)

    (listed,) = await office.inbox(unit, "?outstanding=true")
    assert (listed["allowed_actions"], listed["is_reply_owed"]) == (
        ["read", "acknowledgement"],
        False,
    )
    assert await unanswered(office, unit) == 0

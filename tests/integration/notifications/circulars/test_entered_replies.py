"""A reply that the office enters is marked in the delivery record, and is no reading."""

from typing import Any

import pytest_asyncio

from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.office import NotificationsOffice

ANSWER = {"姓名": "王敏"}


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def form(office: NotificationsOffice, unit: str) -> ReplyForm:
    return await ReplyForm.issue(office, "姓名")


async def receipt_of(form: ReplyForm) -> dict[str, Any]:
    (receipt,) = await form.office.secretary.list_all(f"{form.path}/receipts")
    return receipt


async def test_an_entered_reply_is_marked_and_is_no_reading(form: ReplyForm, unit: str) -> None:
    await form.enter(unit, ANSWER)

    receipt = await receipt_of(form)
    assert receipt["read_at"] is None
    assert receipt["acknowledged_at"] is not None
    assert receipt["acknowledged_by_office"]


async def test_the_members_own_reply_is_a_reading(form: ReplyForm, unit: str) -> None:
    await form.reply(unit, ANSWER)

    receipt = await receipt_of(form)
    assert (receipt["read_at"], receipt["acknowledged_by_office"]) == (
        receipt["acknowledged_at"],
        False,
    )


async def test_a_reading_after_an_entered_reply_is_recorded(form: ReplyForm, unit: str) -> None:
    await form.enter(unit, ANSWER)
    assert "read" in (await form.notice_of(unit))["allowed_actions"]

    await form.office.as_member(unit).post(f"/v1/inbox/{form.notice_id}/read")

    receipt = await receipt_of(form)
    assert receipt["read_at"] > receipt["acknowledged_at"]


async def test_an_entered_reply_leaves_the_members_own_acknowledgement(
    form: ReplyForm, unit: str
) -> None:
    own = await form.office.as_member(unit).post(f"/v1/inbox/{form.notice_id}/acknowledgement")

    await form.enter(unit, ANSWER)

    (receipt,) = await form.office.secretary.list_all(f"/v1/notices/receipts?unit={unit}")
    assert (receipt["acknowledged_at"], receipt["replied_by_office"]) == (
        own["acknowledged_at"],
        True,
    )
    assert not (await receipt_of(form))["acknowledged_by_office"]


async def test_an_unchanged_reply_keeps_its_time_and_its_author(form: ReplyForm, unit: str) -> None:
    await form.reply(unit, ANSWER)
    first = (await form.notice_of(unit))["reply"]

    await form.enter(unit, ANSWER)

    assert (await form.notice_of(unit))["reply"] == first


async def test_an_entered_reply_that_the_member_sends_unchanged_becomes_its_own(form, unit):
    await form.enter(unit, ANSWER)
    entered = (await form.notice_of(unit))["reply"]

    await form.reply(unit, ANSWER)

    assert (await form.notice_of(unit))["reply"] == entered | {"by_office": False}


async def test_entering_a_carried_reply_unchanged_confirms_the_correction(
    form: ReplyForm, unit: str
) -> None:
    await form.reply(unit, ANSWER)
    correction = await form.correct()

    await correction.enter(unit, ANSWER)

    receipt = await receipt_of(correction)
    assert (receipt["acknowledged_by_office"], receipt["read_at"]) == (True, None)

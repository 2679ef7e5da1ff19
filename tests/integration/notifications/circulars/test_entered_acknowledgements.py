"""The secretary records a confirmation of receipt that came by phone or post, and removes a mistaken one."""

from typing import Any

import pytest
import pytest_asyncio

from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.office import NotificationsOffice


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def sent(office: NotificationsOffice, unit: str) -> ReplyForm:
    return await ReplyForm.issue(office, None, acknowledgement_required=True)


async def send(method: str, sent: ReplyForm, unit: str, expect: int = 204) -> Any:
    path = f"{sent.path}/acknowledgements/{unit}"
    return await sent.office.secretary.request(method, path, expect=expect)


async def acknowledge(sent: ReplyForm, unit: str) -> None:
    await sent.office.as_member(unit).post(f"/v1/inbox/{sent.notice_id}/acknowledgement")


async def outstanding(sent: ReplyForm) -> list[str]:
    receipts = await sent.office.secretary.list_all(f"{sent.path}/receipts?status=outstanding")
    return [receipt["member_id"] for receipt in receipts]


async def test_an_entered_confirmation_ends_the_reminders(sent, unit):
    await send("PUT", sent, unit)

    assert await outstanding(sent) == []


async def test_it_is_marked_everywhere_and_is_no_reading(office, sent, unit):
    await send("PUT", sent, unit)

    shown = [
        await sent.notice_of(unit),
        *await office.inbox(unit),
        *await office.secretary.list_all(f"{sent.path}/receipts"),
        *await office.secretary.list_all(f"/v1/notices/receipts?unit={unit}"),
    ]
    assert [(state["acknowledged_by_office"], state["read_at"]) for state in shown] == [
        (True, None)
    ] * 4


async def test_entering_it_again_keeps_the_first_time(sent, unit):
    await send("PUT", sent, unit)
    first = await sent.notice_of(unit)

    await send("PUT", sent, unit)

    assert await sent.notice_of(unit) == first


async def test_after_a_removal_the_member_is_asked_again(sent, unit):
    before = await sent.notice_of(unit)
    await send("PUT", sent, unit)

    await send("DELETE", sent, unit)

    assert await outstanding(sent) == [unit]
    assert await sent.notice_of(unit) == before


@pytest.mark.parametrize("is_entered_first", [False, True])
async def test_the_members_own_confirmation_cannot_be_removed(sent, unit, is_entered_first):
    if is_entered_first:
        await send("PUT", sent, unit)
    await acknowledge(sent, unit)
    await send("PUT", sent, unit)

    assert (await send("DELETE", sent, unit, 409)).json()["code"] == "acknowledged_by_member"


@pytest.mark.parametrize("method", ["PUT", "DELETE"])
async def test_a_reply_slip_needs_a_reply_instead(office, unit, method):
    sent = await ReplyForm.issue(office, "姓名")

    assert (await send(method, sent, unit, 409)).json()["code"] == "reply_required"


async def test_a_circular_for_information_takes_none(office, unit):
    sent = await ReplyForm.issue(office, None)

    assert (await send("PUT", sent, unit, 409)).json()["code"] == "no_acknowledgement_asked"


@pytest.mark.parametrize("replace", [ReplyForm.correct, ReplyForm.withdraw])
async def test_a_corrected_or_withdrawn_circular_takes_none(sent, unit, replace):
    await replace(sent)

    assert (await send("PUT", sent, unit, 409)).json()["code"] == "no_acknowledgement_asked"


async def test_a_member_that_is_no_addressee_is_not_found(office, sent):
    await send("PUT", sent, await office.add_member(), 404)

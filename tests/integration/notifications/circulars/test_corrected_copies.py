"""A correction also replaces the copies that were made for the members that its original missed."""

from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import if_match, path_of
from services.notifications.circulars.tables import missed_addressees
from shared.contracts.notifications import CircularCorrected
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.membership.register import SECTORS
from tests.support.notifications.circulars import a_circular, to_sector
from tests.support.notifications.office import NotificationsOffice

ANSWER = {"意见": "建议延长过渡期。"}


@pytest_asyncio.fixture(loop_scope="session")
async def original(office: NotificationsOffice) -> ReplyForm:
    await office.add_member(SECTORS[0])
    return await ReplyForm.issue(office, "意见", audience=to_sector(SECTORS[0]))


@pytest_asyncio.fixture(loop_scope="session")
async def missed(office: NotificationsOffice, original: ReplyForm) -> str:
    unit = await office.add_member(SECTORS[0])
    async with office.database.begin() as tx:
        await tx.add(missed_addressees, {"notice_id": original.notice_id, "member_id": unit})
    return unit


@pytest_asyncio.fixture(loop_scope="session")
async def draft(office: NotificationsOffice, original: ReplyForm, missed: str) -> Any:
    """The copy for the missed member, before it is issued."""
    return await office.secretary.post(f"{original.path}/supplement", expect=201)


@pytest_asyncio.fixture(loop_scope="session")
async def copy(office: NotificationsOffice, draft: Any) -> ReplyForm:
    return await ReplyForm.of(office, await office.act(draft, "/issue"))


async def draft_correction(form: ReplyForm, **changes: Any) -> Any:
    office = form.office
    draft = await office.act(form.circular, "/correction", expect=201)
    if not changes:
        return draft

    body = a_circular(**{"audience": to_sector(SECTORS[0])} | changes)
    response = await office.secretary.request(
        "PUT", f"{path_of(draft)}/draft", body, headers=if_match(draft), expect=200
    )
    return response.json()


async def correct(form: ReplyForm, **changes: Any) -> ReplyForm:
    issued = await form.office.act(await draft_correction(form, **changes), "/issue")
    return await ReplyForm.of(form.office, issued)


async def test_the_missed_member_owes_only_the_correction(office, original, copy, missed):
    correction = await correct(original)

    outstanding = await office.inbox(missed, "?outstanding=true")
    assert [notice["id"] for notice in outstanding] == [correction.notice_id]
    assert (await copy.notice_of(missed))["corrected_by"] == correction.circular["id"]


async def test_a_reply_to_the_copy_is_carried_over(original, copy, missed):
    await copy.reply(missed, ANSWER)

    correction = await correct(original)

    assert (await correction.notice_of(missed))["reply"]["answers"] == [ANSWER]


async def test_the_preview_counts_a_reply_to_the_copy(office, original, copy, missed):
    await copy.reply(missed, ANSWER)

    correction = await draft_correction(original, reply_slip="意见\n联系人")

    assert (await office.secretary.get(f"{path_of(correction)}/preview"))["answer_again"] == 1


async def test_a_missed_member_that_gets_no_correction_is_told(office, original, copy, missed):
    await correct(original, audience=to_sector(SECTORS[1]))

    assert len(await office.notices_of_kind(missed, CircularCorrected.type)) == 1


@pytest.mark.parametrize("is_scheduled", [False, True])
async def test_an_unsent_copy_is_discarded(office, original, draft, is_scheduled):
    if is_scheduled:
        await office.act(draft, "/scheduling", {"issue_at": "2100-01-01T00:00:00Z"})

    await correct(original)

    assert (await office.secretary.get(path_of(draft)))["status"] == "discarded"


async def test_a_correction_of_the_copy_is_replaced_too(original, copy, missed):
    second_copy = await correct(copy)

    correction = await correct(original)

    assert (await copy.notice_of(missed))["corrected_by"] == second_copy.circular["id"]
    assert (await second_copy.notice_of(missed))["corrected_by"] == correction.circular["id"]


async def test_the_preview_names_a_dropped_reply_to_the_copy(office, original, copy, missed):
    await copy.reply(missed, ANSWER)

    correction = await draft_correction(original, audience=to_sector(SECTORS[1]))

    (dropped,) = (await office.secretary.get(f"{path_of(correction)}/preview"))["dropped_replies"]
    assert dropped["member_id"] == missed

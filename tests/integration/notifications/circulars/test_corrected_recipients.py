"""A correction that goes to other members than its original: whose replies it drops, and what a withdrawal erases."""

from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.contracts.notifications import CircularBlocked
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.membership.register import SECTORS
from tests.support.notifications.circulars import to_members, to_sector
from tests.support.notifications.office import NotificationsOffice

ANSWER = {"姓名": "王敏"}


@pytest_asyncio.fixture(loop_scope="session")
async def units(office: NotificationsOffice) -> list[str]:
    return [await office.add_member(SECTORS[0]) for _ in range(2)]


async def answered(office: NotificationsOffice, units: list[str], audience: Any) -> ReplyForm:
    form = await ReplyForm.issue(office, "姓名", audience=audience)
    for unit in units:
        await form.reply(unit, ANSWER)
    return form


@pytest_asyncio.fixture(loop_scope="session")
async def original(office: NotificationsOffice, units: list[str]) -> ReplyForm:
    return await answered(office, units, to_members(*units))


async def dropped_by(original: ReplyForm, **changes: Any) -> list[str]:
    draft = await original.draft_correction(**changes)
    preview = await original.office.secretary.get(f"{path_of(draft)}/preview")
    return [member["member_id"] for member in preview["dropped_replies"]]


async def test_the_preview_names_a_member_that_is_no_longer_addressed(units, original):
    assert await dropped_by(original, audience=to_members(units[0])) == [units[1]]


async def test_the_preview_names_the_members_that_have_changed_sector_or_left(office, units):
    staying = await office.add_member(SECTORS[0])
    original = await answered(office, [*units, staying], to_sector(SECTORS[0]))
    office.register.change_particulars(units[0], SECTORS[1])
    await office.end_membership(units[1])

    assert await dropped_by(original, audience=to_sector(SECTORS[0])) == sorted(units)


async def test_a_named_member_that_has_left_keeps_its_reply(office, units, original):
    await office.end_membership(units[1])

    assert await dropped_by(original, audience=to_members(*units)) == []


@pytest.mark.parametrize("slip", [None, "意见"])
async def test_the_preview_names_the_replies_of_which_no_answer_is_left(units, original, slip):
    assert await dropped_by(original, audience=to_members(*units), reply_slip=slip) == sorted(units)


async def test_a_withdrawal_can_keep_the_correction_and_its_replies(units, original):
    correction = await original.correct(audience=to_members(units[0]))

    await original.withdraw(keep_correction=True)

    kept = await correction.notice_of(units[0])
    assert (kept["is_withdrawn"], kept["reply"]["answers"]) == (False, [ANSWER])
    assert (await original.notice_of(units[1]))["is_withdrawn"]


async def test_only_the_wrong_recipients_are_told_of_such_a_withdrawal(office, units, original):
    await original.correct(audience=to_members(units[0]))

    await original.withdraw(keep_correction=True)

    told = [await office.notices_of_kind(unit, CircularBlocked.type) for unit in units]
    assert [len(notices) for notices in told] == [0, 1]


async def test_a_withdrawal_otherwise_erases_the_correction_too(units, original):
    correction = await original.correct(audience=to_members(units[0]))

    await original.withdraw()

    assert (await correction.notice_of(units[0]))["is_withdrawn"]


async def test_the_withdrawal_of_a_file_can_keep_the_corrections_copy(office, units):
    draft = await office.draft(audience=to_members(*units))
    file = await office.secretary.post(
        f"{path_of(draft)}/documents", params={"title": "名单.pdf"}, content=b"%PDF-1.7", expect=201
    )
    original = await ReplyForm.of(office, await office.act(draft, "/issue"))
    correction = await original.correct(audience=to_members(units[0]))

    await original.withdraw(f"/documents/{file['id']}", keep_correction=True)

    files = [
        await office.secretary.get(f"{path_of(sent.circular)}/documents")
        for sent in (original, correction)
    ]
    assert [len(listed["items"]) for listed in files] == [0, 1]

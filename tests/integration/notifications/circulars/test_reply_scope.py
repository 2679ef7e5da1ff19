"""Replying, correcting and blocking affect only the replies of the members and the circular concerned."""

from io import BytesIO
from typing import Any
from zipfile import ZipFile

import pytest

from deploy.demo.caller import if_match, path_of
from shared.kernel.actor import Role
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.circulars import a_circular, to_members
from tests.support.notifications.office import NotificationsOffice

pytestmark = pytest.mark.slow

SLIP = "姓名"
ANSWER = {"姓名": "王敏"}


async def answers_of(form: ReplyForm, unit: str) -> list[dict[str, Any]] | None:
    notice = await form.office.as_member(unit).get(f"/v1/inbox/{form.notice_id}")
    return notice["reply"]["answers"] if notice["reply"] else None


async def issue_a_correction(form: ReplyForm, **changes: Any) -> ReplyForm:
    office = form.office
    original = await office.secretary.get(path_of(form.circular))
    draft = await office.act(original, "/correction", expect=201)
    if changes:
        edited = await office.secretary.request(
            "PUT",
            f"{path_of(draft)}/draft",
            a_circular(**changes),
            headers=if_match(draft),
            expect=200,
        )
        draft = edited.json()
    return await ReplyForm.of(office, await office.act(draft, "/issue"))


async def test_a_first_reply_does_not_conflict_with_the_reply_of_another_member(
    office: NotificationsOffice,
) -> None:
    early, late = await office.add_member(), await office.add_member()
    form = await ReplyForm.issue(office, SLIP)
    await form.reply(early, {"姓名": "李明"})

    body = {"answers": [ANSWER], "seen_answered_at": None}
    await office.as_member(late).request(
        "PUT", f"/v1/inbox/{form.notice_id}/reply", body, expect=200
    )

    assert await answers_of(form, late) == [ANSWER]


async def test_a_reply_cannot_include_a_file_that_another_member_uploaded(
    office: NotificationsOffice,
) -> None:
    uploader, other = await office.add_member(), await office.add_member()
    form = await ReplyForm.issue(office, "盖章件：文件")
    body = {"answers": [{"盖章件": await form.upload(uploader)}]}

    refused = await office.as_member(other).request(
        "PUT", f"/v1/inbox/{form.notice_id}/reply", body, expect=422
    )

    assert [error["code"] for error in refused.json()["errors"]] == ["not_a_file"]


async def test_a_correction_does_not_take_the_replies_to_another_circular(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    mistaken, other = await ReplyForm.issue(office, SLIP), await ReplyForm.issue(office, SLIP)
    await other.reply(unit, ANSWER)

    correction = await issue_a_correction(mistaken)

    assert await answers_of(other, unit) == [ANSWER]
    assert await answers_of(correction, unit) is None


async def test_a_file_stays_with_the_original_if_the_correction_omits_its_member(
    office: NotificationsOffice,
) -> None:
    addressed, omitted = await office.add_member(), await office.add_member()
    original = await ReplyForm.issue(
        office, "盖章件：文件", audience=to_members(addressed, omitted)
    )
    file_id = await original.upload(omitted)
    await original.reply(omitted, {"盖章件": file_id})

    await issue_a_correction(original, audience=to_members(addressed))

    archive = await office.secretary.request("GET", f"{original.path}/reply-files", expect=200)
    with ZipFile(BytesIO(archive.content)) as files:
        assert len(files.namelist()) == 1


async def test_blocking_a_circular_does_not_erase_the_replies_to_another(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    mistaken, other = await ReplyForm.issue(office, SLIP), await ReplyForm.issue(office, SLIP)
    await other.reply(unit, ANSWER)

    pending = await office.act(mistaken.circular, "/blocking", {"reasons": "误发。"}, expect=202)
    await office.app.as_("registrar", Role.REGISTRAR).approve(pending)

    assert await answers_of(other, unit) == [ANSWER]

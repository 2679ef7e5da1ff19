"""A question with several files, and the limit on a member's uploads."""

from datetime import timedelta

from services.notifications.circulars.domain.reply import MAX_REPLY_FILES
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.office import NotificationsOffice

SLIP = '{"text": "盖章件", "kind": "file", "max_answers": 10}'


async def test_a_changed_reply_keeps_the_files_that_it_names_and_deletes_the_others(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    form = await ReplyForm.issue(office, SLIP)
    blurred, kept = await form.upload(unit), await form.upload(unit)
    await form.reply(unit, {"盖章件": [blurred, kept]})

    sharp = await form.upload(unit)
    await form.reply(unit, {"盖章件": [sharp, kept]})

    assert (await form.notice_of(unit))["reply"]["answers"] == [{"盖章件": f"{sharp}\n{kept}"}]
    await office.secretary.get(f"/v1/inbox/reply-files/{blurred}", 404)


async def test_abandoned_uploads_make_room_after_an_hour(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    form = await ReplyForm.issue(office, SLIP)
    used = await form.upload(unit)
    await form.reply(unit, {"盖章件": used})
    for _ in range(MAX_REPLY_FILES - 1):
        await form.upload(unit)
    path = f"/v1/inbox/{form.notice_id}/reply/files?title=a.pdf"
    await office.as_member(unit).post(path, content=b"%PDF", expect=409)

    await office.set_clock_offset(timedelta(hours=2))

    await form.reply(unit, {"盖章件": [used, await form.upload(unit)]})

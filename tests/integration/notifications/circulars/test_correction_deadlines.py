"""A correction keeps the deadline of its original, even if that is today or has passed."""

from datetime import date, timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import if_match, path_of
from shared.kernel.time_limits import civil_day
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.circulars import a_circular
from tests.support.notifications.office import NotificationsOffice
from tests.support.postgres import ZONE
from tests.support.start_time import START

DAYS_TO_DEADLINE = 30
DUE_ON = civil_day(START, ZONE) + timedelta(days=DAYS_TO_DEADLINE)
ANSWER = {"姓名": "王敏"}


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def original(office: NotificationsOffice, unit: str) -> ReplyForm:
    return await ReplyForm.issue(office, "姓名", acknowledge_by=str(DUE_ON))


async def draft_correction(original: ReplyForm, due_on: date | None = None) -> dict[str, Any]:
    office = original.office
    draft = await office.act(original.circular, "/correction", expect=201)
    body = a_circular(acknowledge_by=due_on and str(due_on))
    edited = await office.secretary.request(
        "PUT", f"{path_of(draft)}/draft", body, headers=if_match(draft), expect=200
    )
    return dict(edited.json())


async def correct(original: ReplyForm, due_on: date | None = None) -> ReplyForm:
    office = original.office
    return await ReplyForm.of(
        office, await office.act(await draft_correction(original, due_on), "/issue")
    )


@pytest.mark.parametrize("day", [1, DAYS_TO_DEADLINE, DAYS_TO_DEADLINE + 3])
@pytest.mark.parametrize("entered", [None, DUE_ON], ids=["blank", "entered"])
async def test_a_correction_keeps_the_deadline(office, original, day, entered):
    await office.go_to_office_hours(day)

    correction = await correct(original, entered)

    assert correction.circular["due_on_as_issued"] == str(DUE_ON)


async def test_the_preview_has_the_deadline_that_the_default_gave_the_original(office, unit):
    original = await ReplyForm.issue(office, "姓名")
    await office.go_to_office_hours(3)

    draft = await draft_correction(original)

    preview = await office.secretary.get(f"{path_of(draft)}/preview")
    assert preview["acknowledge_by"]["on"] == original.circular["due_on_as_issued"]


async def test_a_correction_can_have_a_new_deadline(original):
    later = DUE_ON + timedelta(days=7)

    assert (await correct(original, later)).circular["due_on_as_issued"] == str(later)


async def test_another_past_deadline_is_refused(office, original):
    await office.go_to_office_hours(DAYS_TO_DEADLINE + 3)
    draft = await draft_correction(original, DUE_ON + timedelta(days=1))

    refused = await office.act(draft, "/issue", expect=422)

    assert refused["code"] == "acknowledge_by_too_early"


@pytest.mark.parametrize(
    ("day", "has_reminders"), [(1, True), (DAYS_TO_DEADLINE, False), (DAYS_TO_DEADLINE + 1, False)]
)
async def test_only_a_deadline_that_is_ahead_has_reminders(office, original, day, has_reminders):
    await office.go_to_office_hours(day)

    await correct(original)

    assert await office.scalar("SELECT count(remind_on) > 0 FROM circulars") is has_reminders


async def test_a_closed_reply_stays_closed_and_its_confirmation_is_not_overdue(
    office, unit, original
):
    await original.reply(unit, ANSWER)
    await office.go_to_office_hours(DAYS_TO_DEADLINE + 3)

    correction = await correct(original)

    notice = await correction.notice_of(unit)
    assert (notice["allowed_actions"], notice["is_overdue"]) == (["read", "acknowledgement"], False)
    agenda = await office.as_member(unit).get("/v1/notifications-agenda?overdue=true")
    assert [due["rule"] for due in agenda["items"]] == ["circular.late_correction"]


async def test_a_member_that_never_replied_stays_overdue(office, unit, original):
    await office.go_to_office_hours(DAYS_TO_DEADLINE + 3)

    correction = await correct(original)

    assert (await correction.notice_of(unit))["is_overdue"]

"""Questions and requests, on the pages."""

import pytest

from services.portal.views.circulars import forwarding
from services.portal.views.petitions import petitions
from tests.e2e.pages.coverage import covering
from tests.support.notifications.consultations import replied_consultation

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def ask_as_two_members(they):
    """Return the path of member A's petition."""
    for member, title in ("member-b", "建议举办数据合规培训"), ("member-a", "请统一备案接口"):
        await they.become(member)
        await they.open("/petitions")
        text = "各地要求不一，成员单位重复投入较大，请协会向主管部门反映。"
        await they.do("Contact the office", {"title": title, "text": text})
    await they.sees("The secretariat will answer")
    return they.path


async def pass_both_on_with_the_required_receipt(they):
    await they.become("secretary")
    await they.open("/petitions")
    await they.follow("请统一备案接口")
    await they.refused("Record that it was passed on", {"department": "市通信管理局"}, "Fill in")
    await they.do("Save", {"receipt": "收文第7号", "petitions": "建议举办"})
    await they.sees("Passed on to 市通信管理局")


async def answer(they):
    await they.do("Answer", {"text": "已转达，预计下月答复。"})
    await they.sees("Your answer has been sent.")
    await they.keep_snapshot("answered")


async def assert_a_correction_waits_for_approval(they):
    await they.do("Correct the answer", {"text": "已书面转达。"})
    assert "pending-acts" in they.path


async def assert_the_member_still_reads_the_first_answer(they, path):
    await they.become("member-a")
    await they.open(path)
    await they.sees("已转达，预计下月答复。")


async def enter_a_request_from_a_call(they, office):
    """Return the path of the petition."""
    member = await office.public().get(f"/v1/members/{office.units[0]}")
    await they.become("secretary")
    await they.open("/petitions")
    request = {
        "member_id": member["legal_name_zh"],
        "title": "请延长过渡期",
        "text": "来电反映：三个月不够。",
    }
    await they.do("Enter a member’s request", request)
    path = they.path

    await they.become("member-a")
    await they.open(path)
    await they.sees("Entered by the office")
    await they.keep_snapshot("entered")
    return path


async def mark_it_as_entered_in_error(they, path):
    await they.become("secretary")
    await they.open(path)
    await they.do("Mark as entered in error", {"reason": "应为另一家单位。"})
    await they.keep_snapshot("in error")

    await they.become("member-a")
    await they.open(path)
    await they.sees("The office entered this request in error")
    await they.keep_snapshot("in error")


async def test_every_page_and_form_of_a_petition_works_from_question_to_answer(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [petitions.router], screenshots) as they:
        path = await ask_as_two_members(they)
        await pass_both_on_with_the_required_receipt(they)
        await answer(they)

        await assert_a_correction_waits_for_approval(they)
        await assert_the_member_still_reads_the_first_answer(they, path)

        await mark_it_as_entered_in_error(they, await enter_a_request_from_a_call(they, office))


async def test_replies_are_recorded_as_passed_on_and_the_record_is_marked_in_error(
    browser, suite, office, screenshots
):
    path = (await replied_consultation(office)).removeprefix("/v1")
    async with covering(browser, suite, [forwarding.router], screenshots) as they:
        await they.become("secretary")
        await they.open(path)
        sending = {"department": "市通信管理局", "sent_on": "2001-01-01", "receipt": "收文第8号"}
        await they.refused(
            "Record that the replies were passed on", sending, "The date must be between"
        )
        await they.do("Save", {"sent_on": str(await they.today())})
        await they.keep_snapshot("passed on")
        await they.do("Mark as entered in error", {"reason": "日期登记有误。"})

        await they.become("member-a")
        await they.open(path)
        await they.sees("Proof of receipt: 收文第8号")
        await they.sees("日期登记有误。")
        await they.keep_snapshot("in error")

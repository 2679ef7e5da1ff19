"""Questions and requests, on the pages."""

import pytest

from services.portal.views.petitions import petitions
from tests.e2e.pages.coverage import covering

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


async def test_every_page_and_form_of_a_petition_works_from_question_to_answer(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [petitions.router], screenshots) as they:
        path = await ask_as_two_members(they)
        await pass_both_on_with_the_required_receipt(they)
        await answer(they)

        await assert_a_correction_waits_for_approval(they)
        await assert_the_member_still_reads_the_first_answer(they, path)

"""Multiple choice on the pages, and corrections of a reply slip that an earlier release read differently."""

import json
from io import BytesIO

import pytest
from openpyxl import load_workbook

from deploy.demo.caller import path_of
from shared.db.database import Database
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import ZONE
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

TEXT = {"title_zh": "年会通知", "body_zh": "请出席。", "category": "meeting", "response": "reply"}


@pytest.fixture
def office(suite):
    return PortalClient(suite, "li", Role.SECRETARY)


async def issue(office, draft):
    """Issue a draft, and return the circular and the id of its notice."""
    circular = await office.api.act(await office.api.get(path_of(draft)), "issue")
    (notice,) = (await office.api.get(f"/v1/notices?about_id={circular['id']}"))["items"]
    return circular, notice["id"]


async def draft_two_multiple_choices(office):
    """Build a question for the member, and one for each person whose text says （可多选）. Return the draft."""
    forums = {"text": "分论坛", "answer": "multiple", "choices": "数据/算法\r\n安全\r\n出海"}
    meals = {"text": "用餐（可多选）", "answer": "choice", "choices": "午餐/晚餐"}
    page = await office.submit("/circulars/new", {**TEXT, "add": "repeated"})
    fields = {f"questions-0-{name}": value for name, value in forums.items()}
    fields |= {f"repeated-0-{name}": value for name, value in meals.items()}
    saved = await office.send(HtmlForm(page), fields)
    return await office.api.get(f"/v1{saved.headers['location'][3:]}")


async def assert_the_preview_marks_a_multiple_choice_once(office, draft):
    paper = await office.text(page_of(draft), "zh")
    assert "分论坛（可多选） □ 数据/算法" in paper
    assert "（可多选）（可多选）" not in paper


async def assert_a_member_chooses_at_least_one_option_and_sees_its_choices(member, notice):
    assert HtmlForm(await member.submit(f"/inbox/{notice}")).invalid == {"q0"}

    chosen = {"q0": ["数据/算法", "出海"], "rows-0-q1": ["午餐", "晚餐"]}
    assert "数据/算法; 出海" in await member.complete(f"/inbox/{notice}", chosen)
    values = (await member.open_form(f"/inbox/{notice}/reply")).values
    assert {name: values[name] for name in chosen} == chosen


async def assert_each_option_is_counted_and_exported(office, replies):
    text = await office.text(replies, "zh")
    assert all(part in text for part in ("分论坛：安全 1", "分论坛：出海 2", "午餐；晚餐"))
    sheet = load_workbook(BytesIO(await office.download(f"/zh{replies}.xlsx"))).active
    assert {("数据/算法；出海", "午餐；晚餐"), ("安全；出海", None)} < {
        row[1:3] for row in sheet.values
    }


@pytest.mark.soak
async def test_all_chosen_options_of_a_multiple_choice_reach_the_totals_and_the_workbook(
    suite, office
):
    async with association(suite, 2) as scenario:
        member = PortalClient.of_unit(suite, scenario.units[0])
        draft = await draft_two_multiple_choices(office)
        await assert_the_preview_marks_a_multiple_choice_once(office, draft)
        _circular, notice = await issue(office, draft)
        replies = f"/notices/{notice}/replies"

        await assert_a_member_chooses_at_least_one_option_and_sees_its_choices(member, notice)
        await office.complete(f"{replies}/{scenario.units[1]}", {"q0": ["安全", "出海"]})

        await assert_each_option_is_counted_and_exported(office, replies)


async def store_options(postgres, notice, options):
    """Replace a notice's questions with those that release 4706886b stored for the same text."""
    question = {"text": "住宿（可多选）", "kind": "choice", "options": options, "repeated": False}
    database = Database(postgres.server.url(*["notifications"] * 2), zone=ZONE)
    async with database.begin() as tx:
        await tx.run(
            "UPDATE notices SET questions = CAST(CAST(:questions AS text) AS json) WHERE id = :id",
            questions=json.dumps([question]),
            id=notice,
        )
    await database.close()


async def circular_with_misread_options(suite, office, postgres):
    """Return a circular whose price an earlier release split at the slash, and a member that chose one half."""
    async with association(suite, 1) as scenario:
        member = PortalClient.of_unit(suite, scenario.units[0])
    body = a_circular(reply_slip="住宿（可多选）：单间（480元/晚）/不住")
    circular, notice = await issue(office, await office.api.post("/v1/circulars", body, 201))

    await store_options(postgres, notice, ["单间（480元", "晚）", "不住"])
    await member.complete(f"/inbox/{notice}", {"q0": "晚）"})
    return circular, member


async def correct_the_body(office, circular):
    draft = await office.api.act(circular, "correction", {"mistake": "地点有误。"}, 201)
    await office.complete(f"{page_of(draft)}/change", {"body_zh": "改在三楼。"})
    return await issue(office, draft)


async def test_a_correction_of_the_body_retains_a_reply_to_misread_questions(
    suite, office, postgres
):
    circular, member = await circular_with_misread_options(suite, office, postgres)

    _, notice = await correct_the_body(office, circular)

    reply = (await member.api.get(f"/v1/inbox/{notice}"))["reply"]
    assert reply["answers"] == [{"住宿（可多选）": "晚）"}]


async def test_misread_questions_are_read_by_the_current_rules_once_they_are_edited(
    suite, office, postgres
):
    """The second edit restores the original text."""
    original, _ = await circular_with_misread_options(suite, office, postgres)
    circular, _ = await correct_the_body(office, original)
    draft = await office.api.act(circular, "correction", {"mistake": "选项有误。"}, 201)

    for options in (["单间", "不住"], ["单间（480元/晚）", "不住"]):
        fields = {"questions-0-choices": "\n".join(options)}
        await office.complete(f"{page_of(draft)}/change", fields)
        (question,) = (await office.api.get(f"{path_of(draft)}/preview"))["questions"]
        assert (question["options"], question["multiple"]) == (options, True)


async def store_reminders_before_circulars(postgres):
    """Reorder the rows of notices by kind. PostgreSQL may return them in any order."""
    database = Database(postgres.server.url(*["notifications"] * 2), zone=ZONE)
    async with database.begin() as tx:
        await tx.run("CLUSTER notices USING uq_notices_kind_about_occasion")
    await database.close()


async def test_a_correction_after_a_reminder_retains_misread_questions(suite, office, postgres):
    """A reminder is a second notice about the circular, and has no questions."""
    async with association(suite, 1) as scenario:
        body = a_circular(reply_slip="住宿（可多选）：单间（480元/晚）/不住")
        circular, notice = await issue(office, await office.api.post("/v1/circulars", body, 201))
        reminded = await office.api.act(circular, "reminder")
        await eventually(lambda: scenario.inbox(0, "notifications.circular.acknowledgement_due"))
        misread = ["单间（480元", "晚）", "不住"]
        await store_options(postgres, notice, misread)
        await store_reminders_before_circulars(postgres)

        _, correction = await correct_the_body(office, reminded)

        (question,) = (await scenario.unit(0).get(f"/v1/inbox/{correction}"))["questions"]
        assert question["options"] == misread

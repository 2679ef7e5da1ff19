"""The form for a circular: attachments, categories and the builder for its reply form."""

from typing import Any

import httpx
import pytest
from lxml import html

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

NEW = "/circulars/new"
TEXT = {"title_zh": "开会通知", "body_zh": "请出席。", "category": "meeting"}
AGENDA = ("议程.pdf", b"%PDF-1.7")
MEETING = "是否参加：参加/不参加\n每人\n姓名\n职务\n手机"
EDITED_MEETING = "是否参加：现场/线上\n盖章件：文件\n备注\n每人\n姓名\n手机"


@pytest.fixture
def secretary(suite: Suite) -> PortalClient:
    return PortalClient(suite, "secretary", Role.SECRETARY)


async def saved_by(secretary: PortalClient, sent: httpx.Response) -> Any:
    assert sent.status_code == 303, text_of(sent)
    return await secretary.api.get(f"/v1{sent.headers['location'][3:]}")


async def file_names(secretary: PortalClient, draft: Any) -> list[str]:
    files = await secretary.api.get(f"{path_of(draft)}/documents")
    return [one["title"] for one in files["items"]]


async def test_a_double_click_saves_one_draft_with_its_files(secretary: PortalClient) -> None:
    form, fields = await secretary.open_form(NEW), {**TEXT, "files": [AGENDA, ("表.docx", b"PK")]}
    first, second = [await saved_by(secretary, await secretary.send(form, fields)) for _ in "12"]
    assert first["id"] == second["id"]
    assert await file_names(secretary, first) == ["议程.pdf", "表.docx"]


async def test_a_refused_file_leaves_the_text_and_names_the_other_files(
    secretary: PortalClient,
) -> None:
    large = ("录像.mp4", b"0" * (20 * 2**20 + 1))
    sent = await secretary.submit(NEW, {**TEXT, "files": [large, AGENDA]})
    assert "议程.pdf" in text_of(sent)
    assert "录像.mp4 is too large" in text_of(sent)
    again = await secretary.send(HtmlForm(sent), {"files": [AGENDA, ("录像.zip", b"PK")]})
    draft = await saved_by(secretary, again)
    assert draft["body"]["zh"] == "请出席。"
    assert await file_names(secretary, draft) == ["议程.pdf", "录像.zip"]


async def test_an_empty_file_is_marked_and_the_input_stays(secretary: PortalClient) -> None:
    sent = await secretary.submit(NEW, {**TEXT, "files": [("空.pdf", b""), AGENDA]})
    form = HtmlForm(sent)
    assert (form.invalid, form.values["body_zh"]) == ({"files"}, ["请出席。"])
    assert "Choose these files again: 议程.pdf" in text_of(sent)


async def test_the_error_summary_names_the_dropped_files(suite: Suite) -> None:
    applicant = PortalClient(suite, "applicant")
    sent = await applicant.submit("/applications/new", {"documents": [("执照.pdf", b"%PDF-1.7")]})
    links = html.fromstring(sent.text).xpath("//*[@role='alert']//a[@href='#documents']/text()")
    assert links == ["Your files were not saved. Choose them again: 执照.pdf"]


async def test_the_deadline_precedes_the_closing_and_lists_mark_a_replaced_circular(
    suite: Suite, secretary: PortalClient
) -> None:
    async with association(suite, 1) as scenario:
        content = a_circular(body={"zh": "请参加。特此通知。\n联系人：李明"}, reply_slip="姓名")
        original = await secretary.api.post("/v1/circulars", content, 201)
        await secretary.api.act(original, "issue")
        assert "反馈回执。 特此通知。 联系人：李明" in await secretary.text(page_of(original), "zh")

        correction = await secretary.api.act(original, "correction", {}, 201)
        await secretary.api.act(correction, "issue")
        for path in ("/", "/circulars", "/notices", "/search?q=用户信息"):
            assert "Replaced by a correction" in await secretary.text(path), path
        member = PortalClient.of_unit(suite, scenario.units[0])
        assert "Replaced by a correction" in await member.text("/inbox")


async def test_editing_a_draft_replaces_a_file(secretary: PortalClient) -> None:
    draft = await saved_by(secretary, await secretary.submit(NEW, {**TEXT, "files": AGENDA}))
    (file,) = (await secretary.api.get(f"{path_of(draft)}/documents"))["items"]

    changes = {"removed": file["id"], "files": ("新议程.pdf", b"%PDF")}
    await secretary.complete(f"{page_of(draft)}/change", changes)

    assert await file_names(secretary, draft) == ["新议程.pdf"]


async def test_editing_a_draft_clears_optional_fields(secretary: PortalClient) -> None:
    optional = {
        "title_en": "Meeting",
        "response": "acknowledgement",
        "acknowledge_by": "2199-01-01",
    }
    draft = await saved_by(secretary, await secretary.submit(NEW, {**TEXT, **optional}))

    sent = await secretary.submit(f"{page_of(draft)}/change", {"title_en": "", "response": "none"})

    draft = await saved_by(secretary, sent)
    assert draft["title"]["en"] is None
    assert draft["acknowledge_by"] is None
    assert not draft["acknowledgement_required"]


async def test_a_draft_that_somebody_else_changed_keeps_the_input(secretary: PortalClient) -> None:
    draft = await saved_by(secretary, await secretary.submit(NEW, TEXT))
    form = await secretary.open_form(f"{page_of(draft)}/change")
    await secretary.complete(f"{page_of(draft)}/change", {"body_zh": "别人的。"})
    late = await secretary.send(form, {"body_zh": "我的。"})
    assert (late.status_code, HtmlForm(late).values["body_zh"]) == (412, ["我的。"])


async def test_a_new_category_is_saved_filtered_and_changed(secretary: PortalClient) -> None:
    fields = {**TEXT, "title_zh": "征求对指引的意见", "category": "consultation"}
    draft = await saved_by(secretary, await secretary.submit(NEW, fields))
    assert (draft["category"], draft["subcategory"]) == ("self_discipline", "consultation")
    assert "征求对指引" in await secretary.text("/circulars?category=consultation")
    assert "征求对指引" not in await secretary.text("/circulars?category=self_discipline")
    await secretary.complete(f"{page_of(draft)}/change", {"category": "self_discipline"})
    assert "征求对指引" in await secretary.text("/circulars?category=self_discipline")


async def test_the_meeting_template_needs_one_click(secretary: PortalClient) -> None:
    sent = await secretary.submit(NEW, {**TEXT, "response": "meeting"}, "zh")
    assert (await saved_by(secretary, sent))["reply_slip"] == MEETING


async def edit_in_the_builder(secretary: PortalClient) -> HtmlForm:
    """Add the questions of ``MEETING`` to 备注, add 盖章件 and move it above 备注, and remove 职务. Return the form."""
    page = await secretary.submit(
        NEW, {**TEXT, "response": "reply", "questions-0-text": "备注", "press": "template"}, "zh"
    )

    file = {"questions-2-text": "盖章件", "questions-2-answer": "file"}
    for fields in (
        {"add": "questions"},
        {**file, "press": "up questions-2"},
        {"remove": "repeated-1"},
    ):
        page = await secretary.send(HtmlForm(page), fields)
        assert page.status_code == 200
    return HtmlForm(page)


async def test_the_builder_adds_moves_and_removes_questions(secretary: PortalClient) -> None:
    form = await edit_in_the_builder(secretary)

    sent = await secretary.send(form, {"questions-0-choices": "现场\r\n线上"})

    assert (await saved_by(secretary, sent))["reply_slip"] == EDITED_MEETING


async def test_a_choice_with_one_option_is_refused_without_undoing_other_edits(
    secretary: PortalClient,
) -> None:
    form = await edit_in_the_builder(secretary)

    refused = await secretary.send(form, {"questions-0-choices": "参加"})
    assert HtmlForm(refused).invalid == {"questions-0-choices"}

    sent = await secretary.send(HtmlForm(refused), {"questions-0-choices": "现场\r\n线上"})
    assert (await saved_by(secretary, sent))["reply_slip"] == EDITED_MEETING


async def test_a_reply_form_needs_a_question(secretary: PortalClient) -> None:
    sent = await secretary.submit(NEW, {**TEXT, "response": "reply"})
    assert HtmlForm(sent).invalid == {"response"}


async def test_a_reply_form_written_as_text_survives_the_builder(secretary: PortalClient) -> None:
    slip = "Coming?: □ yes □ no\n\n9:00 到达：请注明车次\n人数：人数\nEach comment:\n条款____\n条款\n附件：file"
    draft = await secretary.api.post("/v1/circulars", a_circular(reply_slip=slip), 201)
    preview, change = f"{path_of(draft)}/preview", f"{page_of(draft)}/change"
    questions = (await secretary.api.get(preview))["questions"]
    assert (await saved_by(secretary, await secretary.submit(change)))["reply_slip"] == slip
    changed = await saved_by(
        secretary, await secretary.submit(change, {"questions-0-text": "来否"})
    )
    assert "每条" in changed["reply_slip"]
    questions[0]["text"] = "来否"
    assert (await secretary.api.get(preview))["questions"] == questions


@pytest.mark.soak
async def test_a_draft_cannot_be_scheduled_for_the_past(
    suite: Suite, secretary: PortalClient
) -> None:
    async with association(suite, 1) as scenario:
        named = a_circular(audience={"kind": "members", "members": scenario.units})
        draft = await secretary.api.post("/v1/circulars", named, 201)

        past = await secretary.submit(
            f"{page_of(draft)}/scheduling", {"issue_at": "2001-01-01T08:00"}
        )

        assert HtmlForm(past).invalid == {"issue_at"}


@pytest.mark.soak
async def test_a_draft_says_why_it_was_not_sent_as_scheduled(
    suite: Suite, secretary: PortalClient
) -> None:
    async with association(suite, 1) as scenario:
        named = a_circular(audience={"kind": "members", "members": scenario.units})
        draft = await secretary.api.post("/v1/circulars", named, 201)
        year = int((await secretary.api.get("/v1/register"))["as_of"][:4]) + 1
        await secretary.complete(
            f"{page_of(draft)}/scheduling", {"issue_at": f"{year}-06-01T08:00"}
        )
        await scenario.unit(0).post(f"/v1/members/{scenario.units[0]}/withdrawal", {})

        async def has_left() -> bool:
            return not (await secretary.api.get(f"{path_of(draft)}/preview"))["reach"]

        await eventually(has_left)

        # From any day of this year, 600 days lead past 1 June of the next.
        for _ in range(2):
            await scenario.advance_days(300)

        async def is_explained() -> bool:
            return "All its recipients had left." in await secretary.text(page_of(draft))

        await eventually(is_explained)


async def test_a_person_without_a_member_has_an_empty_inbox(suite: Suite) -> None:
    assert "You have no messages" in await PortalClient(suite, "guest").text("/inbox")

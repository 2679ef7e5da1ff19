"""Required questions, limits and photos of a reply slip, from the draft form to the downloads."""

from contextlib import asynccontextmanager
from io import BytesIO
from urllib.parse import unquote
from zipfile import ZipFile

import pytest
import pytest_asyncio
from openpyxl import load_workbook
from playwright.async_api import expect

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.pages.browser import TAKE_PHOTO
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

SEND = "main form button.primary"
IF_DONE = {"requirement": "if", "required_if": "已完成"}
ROWS = {
    "questions-0": {"text": "进度", "answer": "choice", "choices": "已完成/未完成"},
    "questions-1": {"text": "盖章件", "answer": "files", **IF_DONE},
    "questions-2": {"text": "候选人（最多选2项）", "answer": "multiple", "choices": "甲/乙/丙"},
    "questions-3": {"text": "联系电话", "requirement": "always"},
    "repeated-0": {"text": "姓名", **IF_DONE},
}
DRAFT = {
    "title_zh": "关于开展自查的通知",
    "body_zh": "请按时完成。",
    "category": "policy",
    "response": "reply",
    **{f"{row}-{name}": value for row, fields in ROWS.items() for name, value in fields.items()},
}
DONE = {"q0": "已完成", "q3": "010-1234", "rows-0-q4": "王敏"}


@pytest.fixture
def secretary(suite, office):
    return PortalClient(suite, "li", Role.SECRETARY)


@pytest.fixture
def member(suite, office):
    return PortalClient.of_unit(suite, office.units[0])


async def send_draft(secretary, changes=None):
    form = await secretary.open_form("/circulars/new")
    for rows in ("questions", "questions", "questions", "repeated"):
        form = HtmlForm(await secretary.send(form, {"add": rows}))
    return await secretary.send(form, DRAFT | (changes or {}))


@pytest_asyncio.fixture(loop_scope="module")
async def draft(secretary):
    saved = await send_draft(secretary)
    return await secretary.api.get(f"/v1{saved.headers['location'][3:]}")


@pytest_asyncio.fixture(loop_scope="module")
async def notice(secretary, draft):
    await secretary.api.act(draft, "issue")
    return (await secretary.api.get(f"/v1/notices?about_id={draft['id']}"))["items"][0]["id"]


@asynccontextmanager
async def opened(browser, suite, person, path, width=390):
    async with await browser.new_context(viewport={"width": width, "height": 800}) as context:
        page = await context.new_page()
        await page.goto(str(suite.http.base_url.join(f"/sign-in?login_hint={person}&to=/zh{path}")))
        yield page


async def test_the_preview_and_the_printed_slip_state_the_rules(secretary, draft):
    text = await secretary.text(page_of(draft), "zh")

    assert text.count("第一个问题选“已完成”时必填；最多10个文件") == 2
    assert "联系电话（必填）" in text


async def test_an_edited_draft_keeps_its_rules_and_follows_a_reworded_maximum(secretary, draft):
    before = (await secretary.api.get(f"{path_of(draft)}/preview"))["questions"]

    await secretary.complete(
        f"{page_of(draft)}/change", {"questions-2-text": "候选人（最多选3项）"}
    )

    before[2] |= {"text": "候选人（最多选3项）", "max_answers": 3}
    assert (await secretary.api.get(f"{path_of(draft)}/preview"))["questions"] == before


@pytest.mark.parametrize(
    ("name", "value"), [("questions-1-required_if", "完成"), ("questions-1-maximum", "11")]
)
async def test_the_draft_form_refuses_a_rule_that_cannot_apply(secretary, name, value):
    assert HtmlForm(await send_draft(secretary, {name: value})).invalid == {name}


async def test_a_reply_that_breaks_the_rules_comes_back_with_its_fields_marked(member, notice):
    fields = {"q0": "已完成", "q2": ["甲", "乙", "丙"], "q3": "010-1234"}

    page = await member.submit(f"/inbox/{notice}", fields, "zh")

    assert HtmlForm(page).invalid == {"q1", "q2", "rows-0-q4"}
    assert "盖章件 （第一个问题选“已完成”时必填）" in text_of(page)


async def test_the_office_enters_a_reply_with_only_the_first_answer(secretary, office, notice):
    page = await secretary.complete(
        f"/notices/{notice}/replies/{office.units[1]}", {"q0": "已完成"}
    )
    assert "The reply has been saved" in page


async def test_a_member_replaces_one_of_its_files_and_keeps_the_other(member, notice):
    await member.complete(f"/inbox/{notice}", DONE | {"q1": [("1.jpg", b"1"), ("2.jpg", b"2")]})
    form = await member.open_form(f"/inbox/{notice}/reply")

    del form.values["q1"][0]
    page = await member.follow(await member.send(form, {"q1": ("3.jpg", b"3")}))

    assert "盖章件 2.jpg 3.jpg" in text_of(page)


async def test_the_workbook_has_the_title_and_the_file_names_of_the_archive(
    secretary, member, notice
):
    await member.complete(f"/inbox/{notice}", DONE | {"q1": [("a.jpg", b"1"), ("a.jpg", b"2")]})

    workbook = await secretary.get(f"/zh/notices/{notice}/replies.xlsx")
    archive = ZipFile(BytesIO(await secretary.download(f"/zh/notices/{notice}/reply-files.zip")))

    cells = [row[2] for row in load_workbook(BytesIO(workbook.content)).active.values]
    assert "；".join(archive.namelist()) in cells
    assert archive.namelist()[1].endswith("_盖章件_a (2).jpg")
    assert unquote(workbook.headers["content-disposition"]).endswith("关于开展自查的通知.xlsx")


async def test_photos_that_are_taken_one_after_another_are_shrunk_and_sent(browser, suite, notice):
    async with opened(browser, suite, "member-a", f"/inbox/{notice}") as page:
        await page.get_by_role("radio", name="未完成").check()
        await page.fill("[name=q3]", "010-1234")

        for number in (1, 2):
            await page.locator("[type=file]").evaluate(TAKE_PHOTO, number)
        await expect(page.locator(".chosen-files span")).to_have_text(["image-reduced.jpg"] * 2)
        await page.locator(SEND).click()

        await expect(page.get_by_role("link", name="image-reduced")).to_have_count(2)


async def test_the_typed_people_stay_if_the_network_fails(browser, suite, notice):
    async with opened(browser, suite, "member-a", f"/inbox/{notice}") as page:
        await page.get_by_role("button", name="再加一行").click()
        await page.fill("[name=rows-1-q4]", "李强")
        await page.context.set_offline(True)

        await page.locator(SEND).click()

        await expect(page.get_by_role("alert")).to_contain_text("无法连接服务器")
        await expect(page.locator("[name=rows-1-q4]")).to_have_value("李强")


async def test_the_people_are_visible_beside_the_letter(browser, suite, member, draft, notice):
    answers = {"q1": ("盖章件扫描件.pdf", b"1"), "q2": ["甲", "乙"], "rows-0-q4": "王敏"}
    await member.complete(f"/inbox/{notice}", DONE | answers)

    async with opened(browser, suite, "secretary", page_of(draft), width=1280) as page:
        panel = page.locator(".panel:has(> .replies)")
        assert await panel.evaluate("panel => panel.scrollWidth <= panel.clientWidth")

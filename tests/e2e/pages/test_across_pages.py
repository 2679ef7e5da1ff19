"""What many pages share: proofs, choosing a member by name, the keyboard and the optional script."""

import re
import shlex
import shutil
from dataclasses import dataclass
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import expect
from typer.testing import CliRunner

from deploy.cli import app
from shared.kernel.actor import Role
from tests.e2e.pages.checkpoints import sign_checkpoint
from tests.support.pages.audit import Snapshot, audit
from tests.support.pages.browser import reload_with_expiring_token
from tests.support.pages.portal_client import page_of
from tests.support.pages.visitor import Visitor, visiting
from tests.support.requests.world import a_circular

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def save(they, link, folder):
    """Save the file behind a link under the name that the page gives it."""
    async with they.page.expect_download() as saving:
        await they.page.get_by_role("link", name=link).click()
    file = await saving.value
    await file.save_as(folder / file.suggested_filename)


@dataclass(frozen=True)
class SavedMessage:
    """A folder with a message's proof and original, and the command that Help shows for them."""

    folder: Path
    command: str

    def arguments(self, folder):
        """Return the command's arguments for the files in ``folder``."""
        command = self.command
        for name in ("proof.txt", "original.json"):
            command = command.replace(name, str(folder / name))
        _, *arguments = shlex.split(command)
        return arguments


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def dispute(office):
    return await office.dispute(0, 1)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def message(browser, suite, office, postgres, dispute, tmp_path_factory):
    """A member saves a circular with its proof. The signed checkpoint also covers ``dispute``."""
    folder, secretary = tmp_path_factory.mktemp("message"), office.with_role(Role.SECRETARY)
    circular = a_circular(title={"zh": "关于日志的通知"})
    await secretary.act(await secretary.post("/v1/circulars", circular, 201), "issue")

    async with visiting(browser, suite, Visitor) as they:
        await they.become("member-a")
        await they.open("/inbox")
        await they.sees("关于日志的通知")
        await sign_checkpoint(suite, postgres)

        await they.follow("关于日志的通知")
        await they.page.get_by_text("Data for verification").click()
        await save(they, "Download the proof", folder)
        await save(they, "Download the original", folder)
        await they.follow("How to check")
        command = await they.page.locator("code", has_text="gongyue verify").inner_text()
    return SavedMessage(folder, command)


async def test_the_command_shown_verifies_a_saved_message(message):
    checked = CliRunner().invoke(app, message.arguments(message.folder))

    assert checked.exit_code == 0, checked.output
    assert "The original is unchanged" in checked.output


async def test_the_command_shown_rejects_a_changed_message(message, tmp_path):
    folder = shutil.copytree(message.folder, tmp_path / "changed")
    arguments = message.arguments(folder)
    assert CliRunner().invoke(app, arguments).exit_code == 0, "the unchanged copy must pass"

    with (folder / "original.json").open("a") as original:
        original.write(" ")

    assert CliRunner().invoke(app, arguments).exit_code == 1


async def test_the_key_shown_for_a_message_also_verifies_a_dispute(
    browser, suite, dispute, message, tmp_path
):
    async with visiting(browser, suite, Visitor) as they:
        await they.become("member-a")
        await they.open(page_of(dispute))
        await save(they, "Download the proof", tmp_path)
    arguments = message.arguments(message.folder)
    keys = arguments[arguments.index("--key") :]
    about = ["--name", f"docket/{dispute['id']}/1"]

    checked = CliRunner().invoke(app, ["verify", str(tmp_path / "proof.txt"), *keys, *about])

    assert checked.exit_code == 0, checked.output


async def test_people_choose_among_members_with_similar_names(browser, suite, office):
    name = (await office.public().get(f"/v1/members/{office.units[1]}"))["legal_name_en"]
    shared = re.search(r"S\d+", name)[0]  # the seed of the invented list is in every name

    async with visiting(browser, suite, Visitor) as they:
        await they.become("member-a")
        await they.open("/reports/new")
        complaint = {
            "respondent": shared,
            "allegations-0-facts": "未经提示即自动续费。",
            "allegations-0-from_on": "2026-03-02",
            "text": "请协会调查。",
        }
        await they.choose("Send the complaint", complaint, shared, name)
        await they.sees(name)

        await they.become("registrar")
        await they.open(f"/members/{office.units[2]}")
        merger = {"successor": shared, "evidence": "登记机关公告"}
        await they.choose("Record a merger", merger, shared, name)
        await they.sees(name)


async def test_a_token_is_renewed_before_it_expires(browser, suite, office):
    async with visiting(browser, suite, Visitor) as they:
        await they.become("member-a")
        await reload_with_expiring_token(they.page, suite.issuer)


async def test_a_member_searches_on_a_phone(browser, suite, office):
    async with visiting(browser, suite, Visitor) as they:
        await they.become("member-a")
        await they.click(they.page.get_by_role("banner").get_by_role("link", name="Search"))
        await they.page.locator("main").get_by_role("searchbox").fill("8")
        async with they.page.expect_navigation():
            await they.page.keyboard.press("Enter")
        await they.sees("Article 8")


async def test_the_first_tab_stop_skips_the_menus(browser, suite, office):
    async with visiting(browser, suite, Visitor) as they:
        await they.become("secretary")
        await they.open("/circulars")
        await they.page.keyboard.press("Tab")
        await expect(they.page.get_by_role("link", name="Skip to content")).to_be_in_viewport()
        await they.page.keyboard.press("Enter")
        await they.page.keyboard.press("Tab")
        await expect(they.page.locator("main :focus")).to_have_count(1)


async def test_leaving_a_changed_form_asks_first_and_sending_it_does_not(browser, suite, office):
    async with await browser.new_context() as context:
        page, asked = await context.new_page(), []

        async def stay(dialog):
            asked.append(dialog.type)
            await dialog.dismiss()

        page.on("dialog", stay)
        sign_in = suite.http.base_url.join("/sign-in")
        await page.goto(f"{sign_in}?login_hint=member-a&to=/en/petitions/new")
        await page.fill('[name="title"]', "建议举办培训")
        await page.fill('[name="text"]', "请安排。")
        async with page.expect_event("dialog"):
            await page.locator("a.brand").click(no_wait_after=True)
        await page.locator("main button.primary").click()
        await expect(page.get_by_text("The secretariat will answer").first).to_be_visible()
        assert asked == ["beforeunload"]


async def test_the_audit_finds_planted_errors(browser, suite):
    page = await suite.http.get("/en/menu")
    planted = (
        '<canvas width="900"></canvas>'  # wider than a phone
        '<input style="top: 0">'  # it has no label, and the security policy blocks inline styles
        '<p popover><a class="btn">Go</a></p>'  # a button that cannot be seen
    )
    broken = page.text.replace("</main>", f"{planted}</main>")
    snapshots = [
        Snapshot("public", route, str(page.url), source)
        for route, source in (("/menu", page.text), ("/broken", broken))
    ]

    errors = await audit(browser, snapshots, None)

    assert [error.split(": ")[1] for error in errors] == [
        "scrolls sideways at 390 px",
        "hidden button",
        "blocked",
        "label",
    ]

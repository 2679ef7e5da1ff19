"""The supervising authority reads and answers complaints in a browser without a network (Art. 24)."""

import asyncio
import base64
import json
from pathlib import Path
from typing import Any

from playwright.async_api import Locator, Page, expect

from deploy.oversight import generate_key, public_key_hex
from services.cases.encryption import Sealer, new_code
from tests.support.pages.browser import chromium

PAGE = Path("services/portal/static/oversight.html").absolute().as_uri()


def a_report(sealer: Sealer, code: str, **content: Any) -> dict[str, Any]:
    """A report as the API lists it."""
    report = sealer.seal(content, code)
    return {
        "id": f"ovs_{report.thread[:32]}",
        "hour": "2026-10-01T02:00:00Z",
        "reply_key": report.reply_key.hex(),
        "sealed": base64.b64encode(report.sealed).decode(),
        "is_answered": False,
    }


async def assert_a_file_that_is_no_key_is_rejected(page: Page, file: Path) -> None:
    await page.locator("#key").set_input_files(file)

    await expect(page.get_by_role("alert")).to_contain_text("The key cannot be read")


async def assert_markup_is_shown_as_plain_text(first: Locator, text: str) -> None:
    await expect(first.locator(".text")).to_have_text(text, use_inner_text=True)
    await expect(first).to_contain_text("甲公司")


async def assert_a_report_for_another_key_stays_sealed(second: Locator) -> None:
    await expect(second).to_contain_text("encrypted for another key")


async def assert_the_attachment_can_be_saved(page: Page, first: Locator) -> None:
    async with page.expect_download() as saving:
        await first.get_by_role("link", name="会议记录.txt").click()

    saved = await (await saving.value).path()
    assert await asyncio.to_thread(saved.read_bytes) == b"minutes"


async def assert_the_reporters_code_opens_a_long_reply(
    first: Locator, sealer: Sealer, code: str
) -> None:
    await first.get_by_label("答复 Reply").fill("已受理。" * 2000)
    await first.get_by_role("button").click()

    sealed = first.get_by_label("Paste this")
    await expect(sealed).not_to_be_empty()
    answer = base64.b64decode(await sealed.input_value())
    assert sealer.open_answer(answer, code) == "已受理。" * 2000


async def test_the_authority_opens_and_answers_reports_offline(tmp_path: Path) -> None:
    key, code = tmp_path / "authority.pem", new_code()
    sealer, text = Sealer(public_key_hex(generate_key(key)), ""), "秘书处<b>未回避</b>。\n第二行。"
    minutes = {"name": "会议记录.txt", "content": base64.b64encode(b"minutes").decode()}
    reports = tmp_path / "reports.json"
    listed = [
        a_report(sealer, code, text=text, member="甲公司", attachments=[minutes]),
        a_report(Sealer("", ""), new_code(), text="不可见"),
    ]
    reports.write_text(json.dumps({"items": listed}), encoding="utf-8")

    async with chromium() as browser:
        page = await browser.new_page()
        await page.context.set_offline(True)
        await page.goto(PAGE)
        await page.locator("#reports").set_input_files(reports)
        await assert_a_file_that_is_no_key_is_rejected(page, reports)

        await page.locator("#key").set_input_files(key)
        first, second = page.locator("article").nth(0), page.locator("article").nth(1)

        await assert_markup_is_shown_as_plain_text(first, text)
        await assert_a_report_for_another_key_stays_sealed(second)
        await assert_the_attachment_can_be_saved(page, first)
        await assert_the_reporters_code_opens_a_long_reply(first, sealer, code)

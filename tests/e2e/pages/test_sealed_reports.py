"""The supervising authority reads and answers complaints in a browser without a network (Art. 24)."""

import asyncio
import base64
import json
import re
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest
import pytest_asyncio
from playwright.async_api import Locator, Page, expect

from deploy.oversight import generate_key, public_key_hex
from services.cases.encryption import Sealer, new_code

pytestmark = pytest.mark.asyncio(loop_scope="module")

PAGE = Path("services/portal/static/oversight.html").absolute().as_uri()


def a_report(sealer: Sealer, code: str, **content: Any) -> dict[str, Any]:
    """A report as the API lists it."""
    report = sealer.seal(content, code)
    return {
        "id": f"ovs_{report.thread[:32]}",
        "hour": "2026-10-01T02:00:00Z",
        "thread": report.thread,
        "reply_key": report.reply_key.hex(),
        "sealed": base64.b64encode(report.sealed).decode(),
        "is_answered": False,
    }


@pytest.fixture
def key(tmp_path: Path) -> Path:
    return tmp_path / "authority.pem"


@pytest.fixture
def sealer(key: Path) -> Sealer:
    """Encrypts reports for the authority's ``key``."""
    return Sealer(public_key_hex(generate_key(key)), "")


@pytest_asyncio.fixture(loop_scope="module")
async def page(browser) -> AsyncIterator[Page]:
    async with await browser.new_context(offline=True) as context:
        page = await context.new_page()
        await page.goto(PAGE)
        yield page


async def open_reports(page: Page, key: Path, *listed: dict[str, Any]) -> Locator:
    """Choose a file with the reports and then the key, and return the reports that the page shows."""
    reports = key.with_name("reports.json")
    reports.write_text(json.dumps({"items": listed}), encoding="utf-8")
    await page.locator("#reports").set_input_files(reports)
    await page.locator("#key").set_input_files(key)
    return page.locator("article")


async def test_a_file_that_is_no_key_is_rejected_and_the_key_can_then_be_chosen(page, key, sealer):
    wrong_file = key.with_name("minutes.txt")
    wrong_file.write_text("minutes")

    report = await open_reports(page, wrong_file, a_report(sealer, new_code(), text="未回避。"))
    await expect(page.get_by_role("alert")).to_contain_text("The key cannot be read")

    await page.locator("#key").set_input_files(key)
    await expect(report).to_contain_text("未回避。")


async def test_a_report_is_shown_with_its_markup_as_plain_text(page, key, sealer):
    text = "秘书处<b>未回避</b>。\n第二行。"

    report = await open_reports(page, key, a_report(sealer, new_code(), text=text, member="甲公司"))

    await expect(report.locator(".text")).to_have_text(text, use_inner_text=True)
    await expect(report).to_contain_text("甲公司")


async def test_only_a_report_for_another_key_stays_sealed(page, key, sealer):
    own = a_report(sealer, new_code(), text="未回避。")
    foreign = a_report(Sealer("", ""), new_code(), text="不可见")

    reports = await open_reports(page, key, own, foreign)

    await expect(reports.nth(0)).to_contain_text("未回避。")
    await expect(reports.nth(1)).to_contain_text("encrypted for another key")


async def test_an_attachment_can_be_saved(page, key, sealer):
    minutes = {"name": "会议记录.txt", "content": base64.b64encode(b"minutes").decode()}
    listed = a_report(sealer, new_code(), text="未回避。", attachments=[minutes])
    report = await open_reports(page, key, listed)

    async with page.expect_download() as saving:
        await report.get_by_role("link", name="会议记录.txt").click()

    saved = await (await saving.value).path()
    assert await asyncio.to_thread(saved.read_bytes) == b"minutes"


async def test_the_reporters_code_opens_a_long_reply(page, key, sealer):
    code = new_code()
    report = await open_reports(page, key, a_report(sealer, code, text="未回避。"))

    await report.get_by_label("答复 Reply").fill("已受理。" * 2000)
    await report.get_by_role("button").click()

    sealed = report.get_by_label("Paste this")
    await expect(sealed).not_to_be_empty()
    _id, ciphertext = (await sealed.input_value()).split()
    answer = base64.b64decode(ciphertext)
    assert sealer.open_answer(answer, code) == "已受理。" * 2000


async def test_a_reply_starts_with_the_id_of_its_report(page, key, sealer):
    listed = a_report(sealer, new_code(), text="未回避。")
    report = await open_reports(page, key, listed)

    await report.get_by_label("答复 Reply").fill("已受理。")
    await report.get_by_role("button").click()

    await expect(report.get_by_label("Paste this")).to_have_value(re.compile(f"^{listed['id']} "))


async def test_a_report_shows_the_label_of_its_thread(page, key, sealer):
    listed = a_report(sealer, new_code(), text="未回避。")

    report = await open_reports(page, key, listed)

    await expect(report).to_contain_text(f"Thread {listed['thread'][:8].upper()}")

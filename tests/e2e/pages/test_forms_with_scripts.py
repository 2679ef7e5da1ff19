"""Back, reload, uploads, suggestions and copy buttons in Chromium, with the limits that a real visitor meets."""

from contextlib import asynccontextmanager

import pytest
from axe_playwright_python.async_playwright import Axe
from playwright.async_api import expect

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.pages.browser import let_token_expire
from tests.support.pages.portal_client import page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

SEND = "main form button.primary"
BEHIND_PROXY = {"X-Forwarded-For": "203.0.113.7"}  # local requests have no limits
APPLICATION = {
    "identifier": "91110108QTY458N227",
    "accepts_rules": True,
    "particulars": {
        "legal_name_zh": "北京示例网络科技有限公司",
        "legal_name_en": "Beijing Example Ltd.",
        "sectors": ["application_service"],
        "legal_representative": "张磊",
        "contact_email": "a@unit.example",
    },
}
NOISY_PHOTO = """async (input) => {
  const canvas = Object.assign(document.createElement("canvas"), { width: 2000, height: 1500 });
  const pixels = new ImageData(2000, 1500);
  pixels.data.forEach((_, n) => (pixels.data[n] = n % 4 === 3 ? 255 : (n * n * 7919) % 251));
  canvas.getContext("2d").putImageData(pixels, 0, 0);
  const photo = await new Promise((done) => canvas.toBlob(done, "image/jpeg", 1));
  const files = new DataTransfer();
  files.items.add(new File([photo, "GPS 39.9N"], "现场.jpg", photo));
  input.files = files.files;
  input.dispatchEvent(new Event("change", { bubbles: true }));
  return photo.size;
}"""


@asynccontextmanager
async def opened(browser, suite, person, path, *, has_scripts=True):
    permissions = ["clipboard-read", "clipboard-write"]
    async with await browser.new_context(
        extra_http_headers=BEHIND_PROXY, permissions=permissions, java_script_enabled=has_scripts
    ) as context:
        page = await context.new_page()
        page.on("dialog", lambda dialog: dialog.accept())
        start = f"/sign-in?login_hint={person}&to=/en{path}" if person else f"/en{path}"
        await page.goto(str(suite.http.base_url.join(start)))
        yield page


async def send(page):
    async with page.expect_navigation():
        await page.locator(SEND).click()


def photos(folder, count, megabytes):
    """Write files that are named like photos. Playwright would take a second per megabyte to pass them as buffers."""
    files = [folder / f"{n}-of-{count}.jpg" for n in range(count)]
    for n, file in enumerate(files):
        file.write_bytes(bytes(int(megabytes * 2**20)) + bytes([n]))
    return files


async def test_back_and_send_again_makes_one_petition_unless_a_second_is_wanted(
    browser, suite, office
):
    async def count():
        return len(await office.unit(0).list_all("/v1/petitions"))

    async with opened(browser, suite, "member-a", "/petitions/new") as page:
        await page.fill("[name=title]", "建议举办培训")
        await page.fill("[name=text]", "请安排。")
        await send(page)
        first = page.url
        await page.go_back()
        await send(page)
        await expect(page.locator("main")).to_contain_text("You had already sent this form")
        assert (page.url, await count()) == (first, 1)

        await page.go_back()
        await page.fill("[name=text]", "请尽快安排。")
        await send(page)
        link = page.get_by_role("link", name="Open what you sent the first time")
        assert first.endswith(await link.get_attribute("href"))
        assert (await page.input_value("[name=text]"), await count()) == ("请尽快安排。", 1)
        await send(page)
        assert await count() == 2


async def test_back_from_the_preview_makes_no_second_draft(browser, suite, office):
    async with opened(browser, suite, "secretary", "/circulars/new") as page:
        await page.fill("[name=title_zh]", "关于开汇的通知")
        await page.fill("[name=body_zh]", "请参加。")
        await page.locator("[name=category]").first.check()
        await send(page)
        await page.go_back()
        await page.fill("[name=title_zh]", "关于开会的通知")
        await send(page)
        await expect(
            page.get_by_role("link", name="Open what you sent the first time")
        ).to_be_visible()
    assert len(await office.with_role(Role.SECRETARY).list_all("/v1/circulars")) == 1


async def shrink_an_oversized_photo(page):
    """Attach a photo that is too large, and accept the smaller copy that the form offers."""
    assert await page.locator("[type=file]").evaluate(NOISY_PHOTO) > 2 * 2**20
    await page.locator(SEND).click()
    await expect(page.get_by_role("alert")).to_contain_text("more than 700 KB")

    await page.get_by_role("button", name="Make the photos smaller").click()
    await expect(page.get_by_text("Smaller copies will be sent")).to_be_visible()


async def test_an_oversized_photo_is_sent_as_a_smaller_copy_without_its_location(
    browser, suite, office
):
    async with opened(browser, suite, "", "/oversight") as page:
        files = page.locator("[type=file]")
        await page.fill("[name=text]", "秘书处未回避。")

        await shrink_an_oversized_photo(page)
        assert "GPS 39.9N" not in await files.evaluate("input => input.files[0].text()")

        await send(page)
        await expect(page.locator("main")).to_contain_text("现场-reduced.jpg")


async def test_a_button_copies_the_code_of_a_complaint(browser, suite, office):
    async with opened(browser, suite, "", "/oversight") as page:
        await page.fill("[name=text]", "秘书处未回避。")
        await send(page)
        code = await page.inner_text(".once code")

        await page.get_by_role("button", name="Copy").click()

        await expect(page.get_by_role("button", name="Copied")).to_be_visible()
        assert await page.evaluate("navigator.clipboard.readText()") == code


async def test_a_reload_does_not_file_a_complaint_with_a_shrunk_photo_again(browser, suite, office):
    async def count():
        return len(await office.with_role(Role.AUTHORITY).list_all("/v1/oversight-reports"))

    before = await count()
    async with opened(browser, suite, "", "/oversight") as page:
        await page.fill("[name=text]", "秘书处未回避。")
        await shrink_an_oversized_photo(page)
        await send(page)
        code = await page.inner_text(".once code")

        await page.reload()  # the browser has dropped the copy, and sends an empty file

        await expect(page.locator("main")).to_contain_text("You had already sent this form")
        assert await page.inner_text(".once code") == code
    assert await count() == before + 1


async def test_a_complaint_to_the_authority_leaves_no_trace_in_the_browser(browser, suite, office):
    async with opened(browser, suite, "", "/oversight") as page:
        await page.fill("[name=text]", "秘书处未回避。")
        await shrink_an_oversized_photo(page)
        assert await page.evaluate("history.state") is None, "the history has the form's key"

        await send(page)
        await page.reload()

        assert await page.context.storage_state() == {"cookies": [], "origins": []}
    assert (await suite.http.get("/en/oversight")).headers["cache-control"] == "no-store"


async def test_too_many_photos_are_stopped_before_the_text_is_lost(
    browser, suite, office, tmp_path
):
    async with opened(browser, suite, "member-a", "/reports/new") as page:
        await expect(page.locator("main")).to_contain_text(
            "Up to 20 MB at a time, for all files together."
        )
        await page.locator("textarea").first.fill("一页长的说明")
        await page.set_input_files("[name=documents]", photos(tmp_path, 5, 5))
        await page.locator(SEND).click()
        await expect(page.get_by_role("alert")).to_contain_text("more than 20 MB")
        for number in range(5):
            await page.get_by_role("button", name=f"Remove {number}-of-5.jpg").click()
        await page.set_input_files("[name=documents]", photos(tmp_path, 3, 6.6))
        await send(page)  # other fields are missing, so the form comes back
        await expect(page.locator("[type=checkbox][name=documents]")).to_have_count(3)
        assert await page.locator("textarea").first.input_value() == "一页长的说明"


async def test_a_photo_that_is_added_later_can_be_made_smaller_too(
    browser, suite, office, tmp_path
):
    (tmp_path / "说明.txt").write_text("说明")
    async with opened(browser, suite, "", "/oversight") as page:
        await page.fill("[name=text]", "秘书处未回避。")
        await page.set_input_files("[type=file]", tmp_path / "说明.txt")

        await shrink_an_oversized_photo(page)

        await expect(page.locator(".chosen-files span")).to_have_text(
            ["说明.txt", "现场-reduced.jpg"]
        )


async def begin_a_circular(page, folder):
    (folder / "议程.pdf").write_bytes(b"%PDF-1.7")
    await page.fill("[name=body_zh]", "请参加。")
    await page.locator("[name=category]").first.check()
    await page.set_input_files("[name=files]", folder / "议程.pdf")


async def test_editing_the_questions_of_a_circular_keeps_its_attachment(
    browser, suite, office, tmp_path
):
    async with opened(browser, suite, "secretary", "/circulars/new") as page:
        await begin_a_circular(page, tmp_path)
        await page.fill("[name=title_zh]", "关于调查的通知")
        await page.check("[name=response][value=reply]")
        await page.fill("[name=questions-0-text]", "负责人")

        await page.get_by_role("button", name="Add a question").click()
        await expect(page.locator("[name=questions-1-text]")).to_be_focused()
        await page.keyboard.type("电话")
        await page.get_by_role("button", name="Move up").click()
        await expect(page.locator("[name=questions-0-text]")).to_have_value("电话")
        await send(page)

        await expect(page.locator("main")).to_contain_text("议程.pdf")
        await expect(page.locator("main")).to_contain_text("负责人")


async def test_a_form_that_has_lost_its_files_goes_on_without_them_only_on_request(
    browser, suite, office, tmp_path
):
    async with opened(browser, suite, "secretary", "/circulars/new") as page:
        await begin_a_circular(page, tmp_path)
        await send(page)  # the title is missing
        await page.fill("[name=title_zh]", "关于开会的通知")

        await page.locator(SEND).click()
        await expect(page.get_by_text("Choose the files again, or tick the box")).to_be_visible()

        await page.get_by_label("Go on without these files").check()
        await send(page)
        await expect(page.locator("main")).to_contain_text("Draft saved")


async def test_a_double_click_sends_a_form_once(browser, suite, office):
    async with opened(browser, suite, "member-a", "/petitions/new") as page:
        await page.fill("[name=title]", "建议增加场次")
        await page.fill("[name=text]", "请安排。")
        methods = []
        page.on("request", lambda request: methods.append(request.method))

        async with page.expect_navigation():
            await page.locator(SEND).dblclick()

        assert methods.count("POST") == 1


async def write_a_complaint(page, office, folder):
    member = await office.public().get(f"/v1/members/{office.units[1]}")
    (folder / "证据.pdf").write_bytes(b"%PDF-1.7")
    await page.fill("[name=respondent]", member["legal_name_zh"])
    await page.set_input_files("[name=documents]", folder / "证据.pdf")


async def test_a_form_renews_an_expired_token_and_arrives_with_its_file(
    browser, suite, office, tmp_path
):
    async with opened(browser, suite, "member-a", "/reports/new") as page:
        await write_a_complaint(page, office, tmp_path)
        await let_token_expire(page, suite.issuer)

        await send(page)  # other fields are missing, so the form comes back

        await expect(page.get_by_role("checkbox", name="证据.pdf")).to_be_checked()


async def test_a_form_stays_open_with_its_file_if_the_session_has_ended(
    browser, suite, office, tmp_path
):
    async with opened(browser, suite, "member-a", "/reports/new") as page:
        await write_a_complaint(page, office, tmp_path)
        await page.context.clear_cookies()

        await page.locator(SEND).click()

        await expect(page.get_by_role("link", name="Sign in in a new tab")).to_be_focused()
        await expect(page.locator(".chosen-files span")).to_have_text(["证据.pdf"])


@pytest.mark.parametrize("has_files", [False, True])
async def test_a_form_asks_for_time_to_upload_only_if_it_has_files(
    browser, suite, office, tmp_path, has_files
):
    async with opened(browser, suite, "member-a", "/reports/new") as page:
        if has_files:
            await write_a_complaint(page, office, tmp_path)

        async with page.expect_request("**/sign-in/status*") as status:
            await page.locator(SEND).click()

        assert ("?files" in (await status.value).url) == has_files


async def test_without_scripts_lost_files_are_left_out_only_on_request(
    browser, suite, office, tmp_path
):
    async with opened(browser, suite, "member-a", "/reports/new", has_scripts=False) as page:
        await write_a_complaint(page, office, tmp_path)
        await let_token_expire(page, suite.issuer)
        await send(page)

        await page.get_by_role("button", name="Send again").click()
        await expect(page.locator("[type=file]")).to_be_focused()

        async with page.expect_navigation():
            await page.get_by_role("button", name="Send without the missing files").click()
        await expect(page.locator("[name=respondent]")).to_be_visible()


async def test_a_complaint_to_the_authority_asks_for_no_token(browser, suite, office):
    async with opened(browser, suite, "member-a", "/oversight") as page:
        addresses = []
        page.on("request", lambda request: addresses.append(request.url))
        await page.fill("[name=text]", "秘书处未回避。")

        await send(page)

        assert [address for address in addresses if "sign-in" in address] == []


async def test_an_application_takes_an_ordinary_photo(browser, suite, office, tmp_path):
    applicant = office.as_("dev:applicant")
    application = await applicant.post("/v1/applications", APPLICATION, 201)
    async with opened(browser, suite, "applicant", f"{page_of(application)}/documents") as page:
        await page.set_input_files("[type=file]", photos(tmp_path, 1, 5.3))
        await send(page)
    assert len((await applicant.get(f"{path_of(application)}/documents"))["items"]) == 1


async def test_a_member_is_chosen_from_suggestions_with_the_keyboard(browser, suite, office):
    member = await office.public().get(f"/v1/members/{office.units[1]}")
    async with opened(browser, suite, "member-a", "/reports/new") as page:
        field = page.get_by_role("combobox").and_(page.locator("[name=respondent]"))
        await field.press_sequentially(member["legal_name_zh"][:-4])
        await expect(page.get_by_role("option", name=member["legal_name_en"])).to_be_visible()
        await field.press("ArrowDown")
        assert await field.get_attribute("aria-activedescendant")
        assert (await Axe().run(page)).response["violations"] == []
        await field.press("Enter")
        assert await field.input_value() == member["legal_name_en"]
        await expect(field).to_have_attribute("aria-expanded", "false")


@pytest.mark.parametrize(("product", "lines"), [("MicroMessenger/8.0.50", 1), ("Safari/604.1", 0)])
async def test_only_wechat_is_told_how_to_print_in_a_browser(
    browser, suite, office, product, lines
):
    async with await browser.new_context(user_agent=f"Mozilla/5.0 (iPhone) {product}") as context:
        page = await context.new_page()

        await page.goto(str(suite.http.base_url.join("/en/convention")))

        advice = page.locator(".page-header").get_by_text("Open in browser")
        await expect(advice).to_have_count(lines)

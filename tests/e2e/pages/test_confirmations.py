"""An act that cannot be taken back is shown first. With ``--screenshots DIR``, each confirmation is saved."""

from contextlib import asynccontextmanager
from datetime import date, timedelta

import pytest
import pytest_asyncio
from axe_playwright_python.async_playwright import Axe
from playwright.async_api import expect

from deploy.demo.caller import path_of
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.http.access.rules import MEMBER_HEADER
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages.case_banner import in_words
from tests.support.pages.paperwork import APPEAL, MEMBERS, OTHER, REPORTER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

ACCUSED = MEMBERS[RESPONDENT][1]
SEND = "main form > .buttons button.primary"
BACK, CONFIRM = "dialog [data-back]", "dialog [data-confirm]"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    return await Paperwork.start(suite)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def undecided(work):
    """A case that officer 2 can decide. The tests leave it undecided."""
    case = await work.served_case()
    await work.prepare_expulsion(case)
    return case


@asynccontextmanager
async def opened(browser, caller, suite, path, script=""):
    """Open an English page as the person of an API client."""
    sent = (await caller.request("GET", "/v1/me")).request.headers
    cookies = {
        ACCESS_TOKEN_COOKIE: sent["Authorization"].removeprefix("Bearer "),
        ACTING_FOR_COOKIE: sent.get(MEMBER_HEADER, ""),
    }
    url = str(suite.http.base_url).rstrip("/")

    async with await browser.new_context() as context:
        await context.add_cookies(
            [{"name": name, "value": value, "url": url} for name, value in cookies.items() if value]
        )
        page = await context.new_page()
        await page.add_init_script(script)
        await page.goto(f"{url}/en{path}")
        yield page


@pytest_asyncio.fixture(loop_scope="module")
async def decision(browser, suite, work, undecided):
    """The filled-in form of a decision, with the focus on the sanction "Internal circular"."""
    path = f"{page_of(undecided)}/decision"
    async with opened(browser, work.scenario.officer(2), suite, path) as page:
        await page.fill("[name=text]", "予以通报。")
        await page.check("[name=measure][value=circular]")
        yield page


def posts_of(page):
    """Return a list that collects the forms that the page sends."""
    posts = []
    page.on("request", lambda request: request.method == "POST" and posts.append(request.url))
    return posts


async def effect_on(page):
    await expect(page.locator(f"{CONFIRM}:enabled")).to_be_visible()
    return " ".join(await page.locator("dialog p").all_inner_texts())


async def confirm(page):
    async with page.expect_navigation() as navigation:
        await page.click(CONFIRM)
    assert (await navigation.value).ok, await page.inner_text("main")


async def save_pictures(page, folder, name, *choices):
    """Save the form's confirmation in both languages and at both widths, after checking these options."""
    if not folder:
        return
    async with await page.context.new_page() as tab:
        for language in ("en", "zh"):
            await tab.goto(page.url.replace("/en/", f"/{language}/"))
            for choice in choices:
                await tab.check(f"[value={choice}]")
            await tab.click(SEND)
            await effect_on(tab)
            for width in (1280, 390):
                await tab.set_viewport_size({"width": width, "height": 700})
                await tab.screenshot(path=folder / f"confirmation-{name}.{language}.{width}.png")


async def test_an_arrow_key_and_enter_show_the_expulsion_instead_of_issuing_it(
    decision, work, undecided, screenshots
):
    case = await work.scenario.officer(2).get(path_of(undecided))
    posts = posts_of(decision)

    await decision.keyboard.press("ArrowDown")
    await decision.keyboard.press("Enter")

    day = in_words(case["proposed_effective_on"])
    assert f"Membership of {ACCUSED} is set to end on {day}, or later" in await effect_on(decision)
    assert posts == []
    await decision.evaluate(Axe().axe_script)
    assert await decision.evaluate("axe.run('dialog').then((found) => found.violations)") == []
    await save_pictures(decision, screenshots, "decision", "cancellation")


async def test_enter_never_confirms_even_if_held_or_pressed_again(decision):
    posts = posts_of(decision)

    await decision.keyboard.down("Enter")
    await effect_on(decision)
    await decision.keyboard.down("Enter")  # a repeat of the held key
    await expect(decision.locator(BACK)).to_be_focused()
    await decision.keyboard.up("Enter")
    await decision.keyboard.press("Enter")

    await expect(decision.locator("dialog")).to_be_hidden()
    assert posts == []


async def test_the_second_half_of_a_double_click_does_not_confirm(decision):
    await decision.click(SEND)
    await effect_on(decision)

    await decision.hover(CONFIRM)
    await decision.mouse.down(click_count=2)
    await decision.mouse.up(click_count=2)

    assert await decision.locator("dialog").is_visible()


async def test_going_back_keeps_the_input_and_a_change_gets_its_own_sentence(decision, work):
    file = {"name": "证据.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.7"}
    await decision.set_input_files("[type=file]", file)
    await decision.click(SEND)
    assert "is an internal circular" in await effect_on(decision)

    await decision.keyboard.press("Escape")
    await decision.check("[name=measure][value=cancellation]")
    await decision.fill("[name=effective_on]", await work.scenario.today())
    await decision.click(SEND)

    expected = f"Membership of {ACCUSED} ends today, before its time to appeal has run out."
    await expect(decision.locator("dialog")).to_contain_text(expected)
    await decision.click(BACK)
    assert await decision.input_value("[name=text]") == "予以通报。"
    assert (await decision.input_value("[type=file]")).endswith("证据.pdf")


async def test_a_general_sentence_is_shown_if_the_effect_cannot_be_read(decision):
    await decision.route("**/effect?*", lambda route: route.abort())

    await decision.click(SEND)

    assert f"{ACCUSED} is issued as you have entered it" in await effect_on(decision)


async def test_a_browser_without_dialogs_asks_in_its_own_box(browser, suite, work, undecided):
    path, script = f"{page_of(undecided)}/decision", "delete HTMLDialogElement.prototype.showModal"
    async with opened(browser, work.scenario.officer(2), suite, path, script) as page:
        posts = posts_of(page)
        await page.check("[name=measure][value=none]")

        page.on("dialog", lambda box: box.dismiss())
        async with page.expect_event("dialog") as asked:
            await page.click(SEND)
        box = await asked.value

        assert box.message == f"The case of {ACCUSED} is decided without a sanction."
        assert await page.locator("dialog").get_attribute("hidden") is not None
        assert posts == []


@pytest.mark.parametrize("is_agreed", [False, True])
async def test_without_the_dialogs_script_the_browsers_own_box_decides(decision, is_agreed):
    await decision.route("**/confirmation.js", lambda route: route.abort())
    await decision.reload()
    await decision.evaluate(
        "() => { HTMLFormElement.prototype.submit = () => (window.isSent = true); }"
    )

    decision.on("dialog", lambda box: box.accept() if is_agreed else box.dismiss())
    async with decision.expect_event("dialog") as asked:
        await decision.click(SEND)

    assert f"{ACCUSED} is issued as you have entered it" in (await asked.value).message
    if is_agreed:
        await decision.wait_for_function("() => window.isSent")
    else:
        await decision.wait_for_timeout(500)
        assert not await decision.evaluate("() => window.isSent")


async def test_a_result_says_whether_its_text_may_await_approval(browser, suite, work, screenshots):
    case = await work.served_case()
    await work.decide(case)
    path = f"{page_of(case)}/publication"

    async with opened(browser, work.scenario.officer(1), suite, path) as colleague:
        await colleague.click(SEND)
        assert "once a second case officer approves it" in await effect_on(colleague)
        await save_pictures(colleague, screenshots, "result")

    async with opened(browser, work.scenario.officer(2), suite, path) as author:
        await author.click(SEND)
        effect = await effect_on(author)
        await confirm(author)

        assert f"{ACCUSED} has breached the convention" in effect
        assert "second case officer" not in effect
        assert "has been published to all members" in await author.inner_text("main")


async def test_an_amendment_names_the_voted_day(browser, suite, work, screenshots):
    today = date.fromisoformat((await work.secretary.get("/v1/register"))["as_of"])
    day = str(today + timedelta(days=120))
    change = {"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}
    texts = {"title": {"zh": "完善自查制度", "en": "Self-checks"}, "reasons": {"zh": "更为清楚。"}}
    adopted = await work.adopt({"base_version": 1, "changes": [change], "in_force_on": day} | texts)
    publisher = work.scenario.as_("another secretary", Role.SECRETARY)

    path = f"{adopted.removeprefix('/v1')}/promulgation"
    async with opened(browser, publisher, suite, path) as page:
        await save_pictures(page, screenshots, "amendment")
        await page.click(SEND)
        assert f"“Self-checks” takes effect on {in_words(day)}." in await effect_on(page)
        await confirm(page)

    assert (await publisher.get(adopted))["status"] == "promulgated"


async def test_a_withdrawal_is_confirmed_with_the_keyboard(browser, suite, work, screenshots):
    member = f"/members/{work.scenario.units[OTHER]}"
    async with opened(browser, work.scenario.unit(OTHER), suite, f"{member}/withdrawal") as page:
        await save_pictures(page, screenshots, "withdrawal")
        await page.press("[name=effective_on]", "Enter")
        assert f"Membership of {MEMBERS[OTHER][1]} ends today" in await effect_on(page)

        await page.keyboard.press("Tab")
        async with page.expect_navigation():
            await page.keyboard.press("Enter")

    assert (await work.secretary.get(f"/v1{member}"))["status"] == "ceased"


async def test_a_termination_that_can_be_cancelled_has_no_confirmation(suite, work):
    registrar = PortalClient(suite, "r", Role.REGISTRAR)

    page = await registrar.html(f"/members/{work.scenario.units[REPORTER]}/written-withdrawal")

    assert "<dialog" not in page


async def test_upholding_a_stayed_expulsion_after_its_day_ends_the_membership_today(
    browser, suite, work, screenshots
):
    scenario, case = work.scenario, await work.served_case()
    await work.expel(case)
    await scenario.do(scenario.unit(RESPONDENT), case, "reconsideration-request", text=APPEAL)
    await scenario.assign(4, case, "reviewer")
    await scenario.advance_days(45)

    path = f"{page_of(case)}/reconsideration"
    async with opened(browser, scenario.officer(4), suite, path) as page:
        await save_pictures(page, screenshots, "appeal", "confirmed")
        await page.check("[name=outcome][value=confirmed]")
        await page.fill("[name=text]", "复核理由不成立。")
        await page.click(SEND)
        assert f"stands, so membership of {ACCUSED} ends today." in await effect_on(page)
        await confirm(page)

    async def ceased_on():
        return (await work.secretary.get(f"/v1/members/{scenario.units[RESPONDENT]}"))["ceased_on"]

    assert await eventually(ceased_on) == (await work.secretary.get("/v1/register"))["as_of"]

"""How Chromium shows the changes in a redline, and commands."""

from types import SimpleNamespace

import pytest
import pytest_asyncio

from services.portal.client.amendments.redlines import RedlineSegment
from services.portal.web.templating import PORTAL, environment
from tests.support.postgres import ZONE

pytestmark = pytest.mark.asyncio(loop_scope="module")

CHANGES = {
    "en": [RedlineSegment(kind="replace", old="two thirds", new="three quarters")],
    "zh": [RedlineSegment(kind="replace", old="三分之二", new="四分之三")],
}
LINE = "node => getComputedStyle(node).textDecorationLine"
SHOWS_LABEL = "node => node.querySelector('.mark').getBoundingClientRect().width > 1"
CUT_OFF = """nodes => nodes
    .filter(node => node.getBoundingClientRect().right > 390 || node.scrollWidth > node.clientWidth + 1)
    .map(node => node.tagName)"""
SELECTED_TEXT = "node => (getSelection().selectAllChildren(node), getSelection().toString())"


@pytest_asyncio.fixture(loop_scope="module")
async def tab(browser):
    async with await browser.new_context(viewport={"width": 390, "height": 844}) as context:
        yield await context.new_page()


def macros_of(template):
    return environment("en", ZONE).get_template(template).module


async def show(tab, source, style):
    await tab.set_content(f"<!doctype html>{source}")
    for name in ("shell", "components", style):
        await tab.add_style_tag(path=PORTAL / "static" / f"{name}.css")


async def show_changes(tab, language):
    text = macros_of("convention_text/redline.html").marked_text(CHANGES, language)
    await show(tab, f'<p lang="{language}">{text}</p>', "redline")


@pytest.mark.parametrize(
    ("language", "tag", "line"),
    [
        ("en", "ins", "underline"),
        ("zh", "ins", "underline"),
        ("en", "del", "line-through"),
        ("zh", "del", "none"),
    ],
)
async def test_a_change_has_a_line_or_a_label_on_screen_and_a_label_in_print(
    tab, language, tag, line
):
    await show_changes(tab, language)
    change = tab.locator(tag)

    assert await change.evaluate(LINE) == line
    assert await change.evaluate(SHOWS_LABEL) == (line == "none")

    await tab.emulate_media(media="print")
    assert await change.evaluate(SHOWS_LABEL)


async def test_hidden_labels_are_copied_and_read_aloud(tab):
    await show_changes(tab, "en")

    copied = await tab.locator("p").evaluate(SELECTED_TEXT)

    assert copied == "[deleted: two thirds] [inserted: three quarters]"
    assert "[inserted: three quarters" in await tab.locator("p").aria_snapshot()


async def test_a_long_command_scrolls_instead_of_wrapping(tab):
    command = macros_of("proposals/ballot.html").command(f"gongyue verify --seal {'0f' * 32}")

    await show(tab, command, "proposals")

    assert await tab.locator("code").evaluate("node => node.scrollWidth > node.clientWidth")
    assert await tab.evaluate("document.documentElement.scrollWidth") == 390


async def test_nothing_in_the_instructions_for_a_recount_is_cut_off(tab):
    proposal = SimpleNamespace(
        record_url="/record", has_ballot=True, seal="0f" * 32, announced_closes_at=None
    )
    await show(tab, macros_of("proposals/ballot.html").public_record(proposal, None), "proposals")

    await tab.click("summary")

    assert await tab.locator("details, details *").evaluate_all(CUT_OFF) == []

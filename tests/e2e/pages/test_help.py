"""Help, on the pages."""

import pytest

from services.portal.views.help import chapters
from services.portal.web.manual import CHAPTERS, FOR_MEMBERS
from tests.e2e.pages.coverage import covering

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_the_menu_leads_a_member_to_the_guide_for_members(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [], screenshots) as they:
        await they.become("member-a")
        await they.open("/menu")

        (link,) = they.page.links("Help")
        assert link.get("href") == f"/en{FOR_MEMBERS}"
        await they.open(FOR_MEMBERS)
        await they.sees("Reply to a circular")


async def test_every_chapter_opens(browser, suite, office, screenshots):
    async with covering(browser, suite, [chapters.router], screenshots) as they:
        await they.become("member-a")

        for path in CHAPTERS:
            await they.open(path)
            if path == "/help/daily":  # it has a table and the widest picture
                await they.keep_snapshot("daily")


async def test_a_chapter_links_to_the_page_that_it_describes(browser, suite, office, screenshots):
    async with covering(browser, suite, [], screenshots) as they:
        await they.become("member-a")
        await they.open(FOR_MEMBERS)

        await they.follow("Ballots")

        assert they.path == "/proposals"

"""“Help” opens the manual for the office, and the manual leads back to the pages."""

import re
from html import unescape

import pytest

from services.portal.languages import LANGUAGES
from services.portal.manual import CHAPTERS
from shared.kernel.actor import Role
from tests.support.portal_client import PortalClient
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

ALL_ROLES = (Role.SECRETARY, Role.REGISTRAR, Role.CASE_OFFICER, Role.MEDIATOR, Role.OPERATOR)


async def links_for(reader: PortalClient, language: str) -> set[str]:
    pages = "".join([await reader.html(path, language) for path in CHAPTERS])
    return {unescape(link) for link in re.findall(r'(?:href|src)="(/.*?)"', pages)}


@pytest.mark.parametrize("language", LANGUAGES)
async def test_every_link_and_picture_opens(suite: Suite, language: str) -> None:
    officer = PortalClient(suite, "dev:all", *ALL_ROLES)
    links = await links_for(officer, language)
    assert links == await links_for(PortalClient(suite), language)
    assert {f"/{language}/imports", f"/pages/help/home.{language}.png"} <= links
    for link in links:
        await officer.get(link)


@pytest.mark.parametrize("roles", [(), (Role.SECRETARY,), (Role.MEDIATOR,)])
async def test_nobody_is_led_to_a_page_of_another_role(
    suite: Suite, roles: tuple[Role, ...]
) -> None:
    reader = PortalClient(suite, "dev:one", *roles)
    for link in await links_for(reader, "en"):
        await reader.get(link)
    assert "Open “Import members”" in await reader.text("/help/members")


@pytest.mark.parametrize(
    ("page", "title"),
    [
        ("/", "第一天"),
        ("/circulars?do=new", "通函与回执"),
        ("/imports", "成员名单"),
        ("/pending-acts", "官员与两人决定"),
        ("/oversight", "第一天"),
    ],
)
async def test_help_opens_the_chapter_about_the_page(suite: Suite, page: str, title: str) -> None:
    officer = PortalClient(suite, "dev:all", *ALL_ROLES)
    (link,) = re.findall(
        r'href="(\S+)" target="_blank">帮助<', (await officer.get(f"/zh{page}")).text
    )
    assert f"<h1>{title}</h1>" in (await officer.get(link)).text

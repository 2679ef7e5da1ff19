"""The Help link opens the right chapter, and the chapters link to pages that their reader can open."""

import re
from html import unescape

import pytest

from services.portal.languages import LANGUAGES
from services.portal.web.manual import CHAPTERS, FOR_MEMBERS
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient

pytestmark = pytest.mark.asyncio(loop_scope="module")

ALL_ROLES = (Role.SECRETARY, Role.REGISTRAR, Role.CASE_OFFICER, Role.MEDIATOR, Role.OPERATOR)
FOR_STAFF = [path for path in CHAPTERS if path != FOR_MEMBERS]


async def links_for(reader: PortalClient, language: str, paths=CHAPTERS) -> set[str]:
    pages = "".join([await reader.html(path, language) for path in paths])
    return {unescape(link) for link in re.findall(r'(?:href|src)="(/.*?)"', pages)}


@pytest.mark.parametrize("language", LANGUAGES)
async def test_every_link_and_picture_for_staff_opens(suite: Suite, language: str) -> None:
    officer = PortalClient(suite, "dev:all", *ALL_ROLES)
    links = await links_for(officer, language, FOR_STAFF)
    assert links == await links_for(PortalClient(suite), language, FOR_STAFF)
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
    assert "Open Import members and" in await reader.text("/help/members")


@pytest.mark.parametrize(
    ("roles", "page", "title"),
    [
        (ALL_ROLES, "/", "开始使用"),
        (ALL_ROLES, "/circulars/new", "通知与回执"),
        (ALL_ROLES, "/imports", "成员名单"),
        (ALL_ROLES, "/pending-acts", "工作人员与审批"),
        (ALL_ROLES, "/oversight", "开始使用"),
        ((), "/members", "成员单位使用指南"),
    ],
)
async def test_help_opens_the_chapter_about_the_page(
    suite: Suite, roles: tuple[Role, ...], page: str, title: str
) -> None:
    reader = PortalClient(suite, "dev:all", *roles)
    source = (await reader.get(f"/zh{page}")).text
    (link,) = re.findall(r'href="(\S+)" target="_blank">帮助<', source)
    assert f"<h1>{title}</h1>" in (await reader.get(link)).text


async def test_an_unknown_chapter_is_not_found(suite: Suite) -> None:
    assert (await PortalClient(suite).get_page("/help/unknown")).status_code == 404

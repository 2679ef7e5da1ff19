"""Reads the banner about an open case on a member's home page."""

from datetime import date

from lxml import html

from deploy.demo.caller import path_of
from services.portal.web.formats import Formats
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import ZONE


def member(work, place):
    return PortalClient.of_unit(work.suite, work.scenario.units[place])


def in_words(day):
    return Formats("en", ZONE).day(date.fromisoformat(day))


async def banner_of(reader):
    """Return the text of the case's banner, which must follow the page's heading, or "" if there is none."""
    page = html.fromstring((await reader.get_page("/")).text)
    banners = page.xpath("//main/header/following-sibling::*[1][@class='open-case']")
    return " ".join(banners[0].text_content().split()) if banners else ""


async def wait_for_banner(reader, words):
    async def shown():
        return words in (banner := await banner_of(reader)) and banner

    return await eventually(shown)


async def due_on(reader, case, rule):
    deadlines = (await reader.api.get(path_of(case)))["deadlines"]
    return next(deadline["due_on"] for deadline in deadlines if deadline["rule"] == rule)

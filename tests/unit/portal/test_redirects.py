"""Addresses that people type or keep, and the pages they lead to."""

from functools import cache
from urllib.parse import urlsplit

import httpx
import pytest
from starlette.applications import Starlette

from services.notifications.notices.wording import render_announcement
from services.portal.app import portal_routes
from services.portal.web.site import Site
from shared.contracts.base import Event
from tests.support.notifications.notice_events import NOTICE_EVENTS, example_event
from tests.support.postgres import ZONE

NOT_FOUND = httpx.Response(404, json={"title": "None"}, headers={"Content-Type": "problem+json"})


@cache
def portal() -> Starlette:
    """Return a portal whose API calls are all answered with 404."""
    api = httpx.AsyncClient(
        transport=httpx.MockTransport(lambda _: NOT_FOUND), base_url="http://api.test"
    )
    return Starlette(routes=portal_routes(Site(api, "http://x", ZONE)))


async def ask(url: str) -> httpx.Response:
    """Open a page whose object does not exist."""
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(portal()), base_url="http://hub:8000"
    ) as visitor:
        return await visitor.get(url)


@pytest.mark.parametrize(
    ("typed", "page"),
    [
        ("/zh", "/zh/"),
        ("/en", "/en/"),
        ("/en/members/", "/en/members"),
        ("/en/members/?q=a&sort=name", "/en/members?q=a&sort=name"),
        ("/zh/members///", "/zh/members"),
        ("/docs/", "/docs"),
        ("http://hub:8000//evil.example/", "/evil.example"),
        ("http://hub:8000/\\evil.example/", "/%5Cevil.example"),
        ("http://hub:8000/zh//evil.example/", "/zh//evil.example"),
    ],
)
async def test_a_slash_too_many_leads_to_the_page(typed: str, page: str) -> None:
    """The redirect names no host: behind a gateway, the request has that of a container."""
    assert (await ask(typed)).headers["location"] == page


async def test_a_mandate_on_an_agenda_leads_to_its_member() -> None:
    answer = await ask("/zh/members/mem_1/representatives/rep_2")
    assert answer.headers["location"] == "/zh/members/mem_1"


@pytest.mark.parametrize("type_", NOTICE_EVENTS, ids=lambda type_: type_.type)
async def test_what_a_notice_is_about_has_a_page(type_: type[Event]) -> None:
    link = urlsplit(render_announcement(example_event(type_, f"mem_{'0' * 32}"), ZONE).link)
    answer = await ask(link.path.replace("/v1/", "/en/"))
    if "location" in answer.headers:
        answer = await ask(answer.headers["location"])
    assert "<h1>" in answer.text, link.path
    assert "There is no such page" not in answer.text, link.path

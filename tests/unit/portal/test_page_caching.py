"""Which pages the gateway and the small server may store."""

import httpx
import pytest
from fastapi import Request

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.web.forms import Form
from services.portal.web.i18n import using_language
from services.portal.web.page import CONFIRMATION_COOKIE, Page
from services.portal.web.site import Site
from shared.http.responses.etags import CACHE_PRIVATE, CACHE_PUBLIC
from shared.kernel.headers import allows_shared_cache
from tests.support.pages.portal_app import URL, not_found, portal_browser
from tests.support.postgres import ZONE


async def open_page(path, cookies=None, cache_control=CACHE_PUBLIC):
    def api(request):
        if request.url.path != "/v1/bulletins":
            return not_found(request)
        empty = {"items": [], "next_cursor": None}
        return httpx.Response(200, json=empty, headers={"Cache-Control": cache_control})

    async with portal_browser(api, cookies) as browser:
        return await browser.get(path)


async def test_anonymous_page_is_public_but_browsers_do_not_reuse_it():
    page = await open_page("/en/bulletins")

    assert page.headers["cache-control"] == "public, max-age=0, s-maxage=1"
    assert page.headers["vary"] == "Cookie"


@pytest.mark.parametrize("cookie", [ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE, CONFIRMATION_COOKIE])
async def test_page_for_a_visitor_with_a_cookie_is_not_public(cookie):
    page = await open_page("/en/bulletins", {cookie: "x"})

    assert page.status_code == 200
    assert not allows_shared_cache(page.headers["cache-control"])


@pytest.mark.parametrize("cache_control", [CACHE_PRIVATE, "no-store", ""])
async def test_page_that_shows_a_private_response_of_the_api_is_not_public(cache_control):
    page = await open_page("/en/bulletins", cache_control=cache_control)

    assert (page.status_code, page.headers["cache-control"]) == (200, "no-cache")


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("/en/oversight", 200),
        ("/en/oversight/follow-up", 200),
        ("/pages/oversight.html", 200),
        ("/en/no-such-page", 404),
    ],
)
async def test_pages_for_complaints_and_errors_are_not_public(path, status):
    page = await open_page(path)

    assert page.status_code == status
    assert not allows_shared_cache(page.headers.get("cache-control"))


@pytest.mark.parametrize("reason", [None, "form", "offline"])
async def test_a_form_and_being_offline_each_keep_a_page_out_of_shared_caches(reason):
    scope = {
        "type": "http",
        "method": "GET",
        "path": "/en/menu",
        "query_string": b"",
        "headers": [],
    }
    async with httpx.AsyncClient() as http:
        with using_language("en"):
            page = Page(Request(scope), Site(http, URL, ZONE))
            page.is_offline = reason == "offline"
            if reason == "form":
                await page.form(Form)
            response = page.render_now("menu.html", 200)

    assert allows_shared_cache(response.headers["cache-control"]) is (reason is None)


@pytest.mark.parametrize("path", ["/files/members.csv", "/files/documents/doc_1", "/en/members/"])
async def test_a_response_without_its_own_header_is_private(path):
    def api(_):
        return httpx.Response(200, content=b"a,b", headers={"Content-Type": "text/csv"})

    async with portal_browser(api) as browser:
        response = await browser.get(path)

    assert response.headers["cache-control"] == "private, no-store"

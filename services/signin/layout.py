"""Renders the provider's pages with the portal's layout and translations."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import httpx
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response

from services.portal.api import Visitor
from services.portal.client.endpoints import OptionalCalls
from services.portal.client.lookups import Association
from services.portal.languages import LANGUAGES
from services.portal.web.i18n import current_language, using_language
from services.portal.web.page import PAGE_SECURITY_POLICY, Page
from services.portal.web.site import Site
from services.portal.web.templating import environment
from shared.http.errors.problems import language_of
from shared.kernel.ids import new_id
from shared.logs import request_context

HEADERS = {"Content-Security-Policy": PAGE_SECURITY_POLICY, "Cache-Control": "no-store"}
TEMPLATES = Path(__file__).parent / "templates"

Endpoint = Callable[[Request], Awaitable[Response]]


class PageLayout:
    """Renders the provider's pages in the portal's layout.

    ``http`` is a client for the API, and ``zone`` is the association's time zone.
    """

    def __init__(self, http: httpx.AsyncClient, url: str, zone: ZoneInfo) -> None:
        self._site = Site(http, url, zone, template_folders=(TEMPLATES,))
        self.association = self._site.association

    async def page_for(self, request: Request, visitor: Visitor) -> Page:
        """Return a portal page for a person who is signed in with the provider."""
        page = Page(request, self._site)
        page.visitor = visitor
        page.me = await OptionalCalls()(page.api.lookups.me())
        return page

    def sign_in_page(self, template: str, status: int, **context: Any) -> Response:
        """Render a page for a person who has not signed in yet, without the portal's menus."""
        env = environment(current_language.get(), self._site.zone, TEMPLATES)
        association = Association.model_validate(self.association.shown)
        html = env.get_template(template).render(association=association, **context)
        return HTMLResponse(html, status, HEADERS)


def in_language(language: str, endpoint: Endpoint) -> Endpoint:
    """Wrap an endpoint so that it runs in ``language``, with a new request id."""

    async def translated(request: Request) -> Response:
        with using_language(language), request_context(new_id("req")):
            return await endpoint(request)

    return translated


def sign_in_language(request: Request) -> str:
    """Return the language that the client asks for with ``ui_locales``, or else the browser's."""
    requested_languages = (
        tag[:2].lower() for tag in request.query_params.get("ui_locales", "").split()
    )
    browser_language = language_of(request.headers.get("accept-language", ""), otherwise="zh")
    return next(
        (language for language in requested_languages if language in LANGUAGES), browser_language
    )

"""Rendering of the sign-in provider's pages for signed-in users, in the same layout as the portal."""

from collections.abc import Callable
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from jinja2 import Environment, FileSystemLoader
from starlette.responses import HTMLResponse, Response

from services.portal.api import Api
from services.portal.app import HERE, POLICY
from services.portal.association import KnownAssociation
from services.portal.manual import chapter_for
from services.portal.pages import GROUPS, SECTIONS
from services.portal.words import Words
from services.signin.protocol import PREFIX

HEADERS = {"Content-Security-Policy": POLICY, "Cache-Control": "no-store"}


class PageLayout:
    """The portal's page layout: header, menus and footer. ``zone`` is the association's time zone."""

    def __init__(self, association: KnownAssociation, zone: ZoneInfo) -> None:
        self._association = association
        self._zone = zone
        loader = FileSystemLoader([Path(__file__).parent, HERE / "pages"])
        self._templates = Environment(
            loader=loader, autoescape=True, trim_blocks=True, lstrip_blocks=True
        )

    async def renderer(self, api: Api, path: str) -> Callable[..., Response]:
        """Return a function that renders a template in the portal layout, as a response for the user of ``api``.

        ``path`` is the page's path after the language prefix.
        """
        await self._association.refresh()
        words = Words(api.language, self._zone)

        def draw(template: str, status: int, **context: Any) -> Response:
            page = self._templates.get_template(f"{template}.html").render(
                w=words,
                t=words.text,
                me=api.visitor,
                association=self._association.shown,
                site=PREFIX,
                path=path,
                sections=SECTIONS,
                groups=GROUPS,
                chapter_for=chapter_for,
                **context,
            )
            return HTMLResponse(page, status, HEADERS)

        return draw

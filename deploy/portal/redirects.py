"""Leads people to the page whose address they typed or kept in another form.

The redirects name only the path. Starlette's own ones name the host in the request, which behind a gateway is a container.
"""

from collections.abc import Sequence

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import BaseRoute, Mount, Route, Router

from deploy.portal.words import LANGUAGES

ELSEWHERE = {
    "/convention/translations": "/convention",
    "/cases-agenda": "/agenda",
    "/notifications-agenda": "/agenda",
}
"""Where a notice is about a list of the API that has no page of its own, and the page that shows it."""


def in_both_languages(pages: Sequence[BaseRoute]) -> list[BaseRoute]:
    """The ``pages`` below ``/zh/`` and ``/en/``, also for an address with or without a slash too many."""
    slash = Route("/{path:path}/", _to_other_form)
    others = [Route(path, _to_page_elsewhere) for path in ELSEWHERE]
    inner = Router([*pages, *others, slash], redirect_slashes=False)
    homes = [Route(f"/{language}", _to_other_form) for language in LANGUAGES]
    return [*homes, *(Mount(f"/{language}", inner) for language in LANGUAGES), slash]


async def _to_other_form(request: Request) -> Response:
    """To ``/zh/members`` from ``/zh/members/``, and to ``/zh/`` from ``/zh``."""
    path = request.url.path
    other = f"/{path.strip('/')}" if path.endswith("/") else f"{path}/"
    query = request.url.query
    return RedirectResponse(f"{other}?{query}" if query else other)


async def _to_page_elsewhere(request: Request) -> Response:
    language, path = request.url.path[:3], request.url.path[3:]
    return RedirectResponse(f"{language}{ELSEWHERE[path]}")

"""The links "try this" of the example, such as ``/en/try/vote``. Their addresses are the same in every example."""

from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime, timedelta
from urllib.parse import urlencode

import httpx
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import Route

from deploy.clock import ClockRefused, TestClock
from deploy.demo.caller import Caller
from deploy.issuer import DevelopmentIssuer
from services.portal.api import Refused
from services.portal.app import check_site
from services.portal.words import LANGUAGES
from shared.kernel.actor import Role

TRIES = {
    "vote": ("member-a", "proposals"),
    "application": ("registrar", "applications"),
    "recount": ("", "proposals"),
}
"""For each link, who the visitor becomes, and the list in which its page is."""

COUNTING = timedelta(minutes=1)


def try_routes(
    example: Mapping[str, str], clock: TestClock, http: httpx.AsyncClient, issuer: DevelopmentIssuer
) -> list[Route]:
    """The routes. ``example``: the ids of the example by name. While it is empty, they lead to the home page."""

    async def lead(request: Request) -> Response:
        language, name = request.url.path[1:3], request.path_params["name"]
        if name not in TRIES or name not in example:
            return RedirectResponse(f"/{language}/", 303)
        person, section = TRIES[name]
        page = f"/{language}/{section}/{example[name]}#content"  # below the menus
        signing_in = f"/sign-in?{urlencode({'login_hint': person, 'to': page})}"
        return RedirectResponse(signing_in if person else page, 303)

    async def close_ballot(request: Request) -> Response:
        """Nobody sees a count before the close, so the visitor lets the last days pass."""
        language = request.url.path[1:3]
        if not example:
            return RedirectResponse(f"/{language}/", 303)
        try:
            check_site(request)
        except Refused as refusal:
            return Response(str(refusal.problem["title"]), refusal.status)
        secretary = Caller(http, issuer.token(sub="dev:secretary", roles=[Role.SECRETARY]))
        ballot = await secretary.get(f"/v1/proposals/{example['vote']}")
        if ballot["status"] == "open":
            with suppress(ClockRefused):  # another click was first
                await clock.advance_to(datetime.fromisoformat(ballot["closes_at"]) + COUNTING)
        return RedirectResponse(f"/{language}/proposals/{example['vote']}", 303)

    return [
        route
        for language in LANGUAGES
        for route in (
            Route(f"/{language}/try/close", close_ballot, methods=["POST"]),
            Route(f"/{language}/try/{{name}}", lead),
        )
    ]

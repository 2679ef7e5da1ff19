"""Decides when a page or a form asks the provider for a new token, without any input."""

import time
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import JSONResponse, RedirectResponse, Response

from services.portal.redirects import address_of
from services.portal.sign_in.cookies import (
    NEW_LOGIN_COOKIE,
    PENDING_RENEWAL_COOKIE,
    REMEMBERED,
    RENEWAL_PAUSE_COOKIE,
    SessionCookies,
)

STATUS_PATH = "/sign-in/status"
UPLOAD_SECONDS = 120
"""How long a token should still last when a form with files is sent."""


class Renewal:
    """Starts renewals, which ``flow.py`` carries out."""

    def __init__(self, cookies: SessionCookies, *, is_own_provider: bool) -> None:
        self._cookies = cookies
        self._is_own_provider = is_own_provider

    def if_due(self, request: Request, *, accepts_remembered: bool) -> Response | None:
        """Return a redirect that gets a new token and comes back to this page, or None if that is not necessary.

        ``accepts_remembered``: the token of a remembered device is enough for the page.
        """
        if not self._cookies.visitor(request).is_half_over(time.time()):
            return None
        return self.at_once(request, accepts_remembered=accepts_remembered)

    def at_once(self, request: Request, *, accepts_remembered: bool) -> Response | None:
        """Like ``if_due``, but whatever the token's age. Return None if this request cannot be used for it."""
        # A script or a picture cannot follow the redirect to another site.
        is_navigation = request.headers.get("sec-fetch-mode", "navigate") == "navigate"
        is_paused = RENEWAL_PAUSE_COOKIE in request.cookies or not may_renew(request)
        if request.method != "GET" or not is_navigation or is_paused:
            return None
        return _silent_sign_in(address_of(request), accepts_remembered=accepts_remembered)

    async def status(self, request: Request) -> Response:
        """Tell a form's script whether the token will last while the form is sent, after renewing it if that is due.

        ``files``: the form has files, which take time. ``remembered``: a remembered device may send it. The pages'
        security policy keeps scripts from reaching a provider on another origin, so that one is not asked.
        """
        visitor = self._cookies.visitor(request)
        query = request.query_params
        now = time.time()
        is_due = visitor.is_half_over(now)

        if is_due and self._is_own_provider and "renewed" not in query:
            to = f"{STATUS_PATH}?{urlencode({**query, 'renewed': ''})}"
            response = _silent_sign_in(to, accepts_remembered=REMEMBERED in query)
        else:
            # Another sign-in would not give a longer token than one that is still new.
            needed_until = now + UPLOAD_SECONDS if is_due and "files" in query else now
            is_enough = REMEMBERED in query or not visitor.is_remembered
            is_usable = bool(visitor.token) and is_enough and not visitor.has_expired(needed_until)
            response = JSONResponse({"is_usable": is_usable})

        response.headers["Cache-Control"] = "no-store"
        return response


def sign_in_address(to: str, *, accepts_remembered: bool = False, **query: str) -> str:
    """Return the address that signs the visitor in, and then goes to ``to``."""
    if accepts_remembered:
        query[REMEMBERED] = "1"
    return f"/sign-in?{urlencode({**query, 'to': to})}"


def _silent_sign_in(to: str, *, accepts_remembered: bool) -> Response:
    """Return a redirect that asks the provider for a token without any input, and then goes to ``to``."""
    address = sign_in_address(to, accepts_remembered=accepts_remembered, prompt="none")
    return RedirectResponse(address, 303)


def may_renew(request: Request) -> bool:
    return request.cookies.keys().isdisjoint({PENDING_RENEWAL_COOKIE, NEW_LOGIN_COOKIE})

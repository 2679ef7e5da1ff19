"""The cookies that hold a visitor's session, and what is known of the provider's."""

from typing import Any

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from services.portal.api import NO_MEMBER, Visitor
from services.portal.return_addresses import (
    safe_return_path,
)
from services.portal.sign_in import attempts
from services.portal.sign_in.provider import (
    ID_TOKEN_TOO_LONG,
)

COOKIE_PREFIX = "gongyue_"
"""The start of the names of all cookies that Gongyue reads."""

ACCESS_TOKEN_COOKIE = "gongyue_token"  # noqa: S105 - a cookie's name
ACTING_FOR_COOKIE = "gongyue_member"
RENEWAL_PAUSE_COOKIE = "gongyue_renewal"
"""A cookie that is kept for a while after each attempt, so that the provider is not asked again for the next page."""

PENDING_RENEWAL_COOKIE = "gongyue_renewing"
"""A cookie that is kept until a renewal returns or the visitor signs in. Meanwhile, no other renewal starts.

A provider that ignores ``prompt=none`` shows its password form instead, and every page would lead there.
"""

NEW_LOGIN_COOKIE = "gongyue_new_login"
"""A cookie that is kept while the provider may have a session that must not be used. The provider must then ask."""

SESSION_COOKIE = "gongyue_session"
"""The cookie with the session of Gongyue's own provider. Browsers send it only to that provider's path."""

DEVICE_COOKIE = "gongyue_device"
"""The cookie with which Gongyue's own provider remembers a device, for circulars only. It has the same path."""

REMEMBERED = "remembered"
"""The query parameter that says that the token of a remembered device is enough, at ``/sign-in`` and the provider."""

REMINDER_SECONDS = 365 * 24 * 3_600
"""The lifetime of the two cookies that remind us of the provider's state. They must outlast any session."""

TOKEN_COOKIES = (ACCESS_TOKEN_COOKIE, f"{ACCESS_TOKEN_COOKIE}1", f"{ACCESS_TOKEN_COOKIE}2")
TOKEN_PIECE_LENGTH = 3_500
"""Characters of a token in each cookie. Browsers keep at most 4,096 bytes, with the name and the attributes."""

ID_TOKEN_COOKIE = "gongyue_id_token"  # noqa: S105 - a cookie's name
"""The cookie with the provider's ID token, or with ``ID_TOKEN_TOO_LONG``. Browsers send it only to ``SIGN_OUT_PATH``."""

SIGN_OUT_PATH = "/sign-out"
MAX_LENGTH_OF_BOTH_TOKENS = 3_000
"""The ID token must not push the response's headers over 4 KiB, which is the default limit of an nginx proxy."""

CALLBACK_PATH = "/signed-in"
AFTER_SIGN_OUT_COOKIE = "gongyue_signed_out"
"""The cookie with the page to show when the provider has ended its session. Browsers send it only to ``CALLBACK_PATH``."""

EXPIRED_TOKEN_SECONDS = 12 * 3_600
"""How long an expired token is kept. It grants no access, but shows that the provider may still have a session."""

RENEWAL_PAUSE_SECONDS = 60


class SessionCookies:
    """Reads and writes the cookies. ``roles_claim`` is the token's claim that holds the staff roles."""

    def __init__(self, *, is_secure: bool, roles_claim: str) -> None:
        self._is_secure = is_secure
        self.roles_claim = roles_claim

    def visitor(self, request: Request) -> Visitor:
        """Read the visitor from the cookies, even if the token has expired."""
        cookies = request.cookies
        member = cookies.get(ACTING_FOR_COOKIE) or None
        is_private = member == NO_MEMBER
        token = "".join(cookies.get(name, "") for name in TOKEN_COOKIES) or None
        return Visitor(
            token=token,
            member=None if is_private else member,
            roles_claim=self.roles_claim,
            is_private=is_private,
        )

    def store_tokens(
        self,
        request: Request,
        response: Response,
        tokens: dict[str, Any],
        *,
        ends_with_browser: bool,
    ) -> None:
        """Put the tokens into cookies. A long access token is split over several, and unused ones are deleted."""
        token = tokens["access_token"]
        lifetime = int(tokens.get("expires_in") or 0) + EXPIRED_TOKEN_SECONDS
        seconds = None if ends_with_browser else lifetime

        for number, name in enumerate(TOKEN_COOKIES):
            if piece := token[number * TOKEN_PIECE_LENGTH : (number + 1) * TOKEN_PIECE_LENGTH]:
                self.set(response, name, piece, seconds)
            elif name in request.cookies:
                response.delete_cookie(name)

        if id_token := tokens.get("id_token"):
            fits = len(token) + len(id_token) <= MAX_LENGTH_OF_BOTH_TOKENS
            self.set(
                response,
                ID_TOKEN_COOKIE,
                id_token if fits else ID_TOKEN_TOO_LONG,
                seconds,
                SIGN_OUT_PATH,
            )

    def end_session(self, response: Response) -> None:
        """Forget the tokens and attempts. The provider's session counts as open until it sends the visitor back."""
        for name in (*TOKEN_COOKIES, ACTING_FOR_COOKIE, *attempts.ATTEMPT_COOKIES):
            response.delete_cookie(name)
        response.delete_cookie(ID_TOKEN_COOKIE, SIGN_OUT_PATH)
        self.set(response, NEW_LOGIN_COOKIE, "1", REMINDER_SECONDS)

    def return_without_token(self, to: str) -> Response:
        """Return to a page without a new token."""
        response = RedirectResponse(safe_return_path(to), 303)
        self.pause_renewals(response)
        return response

    def pause_renewals(self, response: Response) -> None:
        """Keep the next pages from asking the provider for another token right away."""
        self.set(response, RENEWAL_PAUSE_COOKIE, "1", RENEWAL_PAUSE_SECONDS)

    def set(
        self, response: Response, name: str, value: str, seconds: int | None = None, path: str = "/"
    ) -> None:
        response.set_cookie(
            name,
            value,
            max_age=seconds,
            path=path,
            httponly=True,
            samesite="lax",
            secure=self._is_secure,
        )

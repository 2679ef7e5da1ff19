"""Signs visitors in with the association's OpenID Connect provider: authorization code flow with PKCE (RFC 7636).

The access token is the session. It is in a cookie that scripts cannot read, so the pages need no database and no secret.
After half of its lifetime, the next page silently asks the provider for a new token. The cookie outlives the token, so
this also works after a break.
"""

import base64
import hashlib
import secrets
import time
from typing import Any
from urllib.parse import parse_qsl, quote, unquote, urlencode, urlsplit

import httpx
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import Route

from services.portal.api import NO_MEMBER, Api, Refused, Visitor
from services.portal.languages import LANGUAGES
from services.portal.redirects import address_of

COOKIE_PREFIX = "gongyue_"
"""The start of the names of all cookies that Gongyue reads."""

TOKEN, MEMBER, ATTEMPT = "gongyue_token", "gongyue_member", "gongyue_sign_in"
TRIED = "gongyue_renewal"
"""A cookie that is kept for a while after each attempt, so that the provider is not asked again for the next page."""

TOKEN_COOKIES = (TOKEN, f"{TOKEN}1", f"{TOKEN}2")
PIECE = 3_500
"""Characters of a token in each cookie. Browsers keep at most 4,096 bytes, with the name and the attributes."""

LAPSED_SECONDS = 12 * 3_600
"""How long an expired token is kept. It grants no access, but shows that the provider may still have a session."""

TRIED_SECONDS = 60
ATTEMPT_SECONDS = 600
UNREACHABLE = (
    "登录服务暂时不可用，请稍后再试。 Signing in is not possible now. Please try again later."
)
MANY = "mandates"
"""The page on which a person chooses a member to act for."""


class SignIn:
    """The routes ``/sign-in``, ``/signed-in`` and ``/sign-out``.

    Args:
        http: The client for the provider.
        api: The client for the API, which lists the members that a person can act for.
        provider: The base URL of the OpenID provider.
        client_id: A public client of that provider.
        audience: The audience of the access tokens, which some providers need as a parameter.
        url: The public base URL of the pages.
        roles_claim: The claim that holds the staff roles.
        parameters: Further parameters of the authorization request, as a query string.
        inside: The provider's base URL for requests from this process, if it differs.
    """

    def __init__(
        self,
        http: httpx.AsyncClient,
        api: httpx.AsyncClient,
        *,
        provider: str,
        client_id: str,
        audience: str,
        url: str,
        roles_claim: str,
        parameters: str = "",
        inside: str = "",
    ) -> None:
        self._http = http
        self._api = api
        self._provider = provider.rstrip("/")
        self._inside = inside or self._provider
        self._client = {"client_id": client_id, "redirect_uri": f"{url}/signed-in"}
        self._parameters = dict(parse_qsl(parameters))
        if "resource" in self._parameters:  # both requests need it (RFC 8707)
            self._client["resource"] = self._parameters["resource"]
        self._audience = audience
        self._is_secure = url.startswith("https:")
        self._roles_claim = roles_claim

    def routes(self) -> list[Route]:
        """The three routes."""
        return [
            Route("/sign-in", self.start),
            Route("/signed-in", self.finish),
            Route("/sign-out", self.sign_out),
        ]

    def visitor(self, request: Request) -> Visitor:
        """Read the visitor from a request's cookies. Without an unexpired token, the visitor is anonymous."""
        kept = self._kept(request)
        return kept if kept.token and not kept.has_expired(time.time()) else Visitor()

    def _kept(self, request: Request) -> Visitor:
        cookies = request.cookies
        member = cookies.get(MEMBER) or None
        is_private = member == NO_MEMBER
        token = "".join(cookies.get(name, "") for name in TOKEN_COOKIES) or None
        return Visitor(token, None if is_private else member, self._roles_claim, is_private)

    def renewal(self, request: Request) -> Response | None:
        """A redirect that gets a new token and returns to this page, or None if that is not necessary."""
        is_due = self._kept(request).is_half_over(time.time())
        if not is_due or request.method != "GET" or TRIED in request.cookies:
            return None
        asked = {"prompt": "none", "to": address_of(request)}
        return RedirectResponse(f"/sign-in?{urlencode(asked)}", 303)

    async def start(self, request: Request) -> Response:
        """Send the visitor to the provider.

        ``to``: the page to return to. ``login_hint``: who signs in. ``prompt``: ``none`` if the provider must not ask.
        """
        state, verifier = secrets.token_urlsafe(24), secrets.token_urlsafe(48)
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest())
        asked = {
            **self._client,
            "response_type": "code",
            "scope": "openid",
            "audience": self._audience,
            "state": state,
            "code_challenge": challenge.decode().rstrip("="),
            "code_challenge_method": "S256",
            **self._parameters,
        }
        given = request.query_params
        asked |= {name: given[name] for name in ("login_hint", "prompt") if name in given}
        to = given.get("to", "/")
        if language := LANGUAGES.get(to[1:3]):
            asked.setdefault("ui_locales", language)
        try:
            endpoint = (await self._endpoints())["authorization_endpoint"]
        except httpx.HTTPError:
            return self._unchanged(to) if "prompt" in given else Response(UNREACHABLE, 503)
        response = RedirectResponse(f"{endpoint}?{urlencode(asked)}", 303)
        self._set(response, ATTEMPT, f"{state}.{verifier}.{quote(to, safe='')}", ATTEMPT_SECONDS)
        return response

    async def finish(self, request: Request) -> Response:
        """Exchange the provider's code for a token. Without a valid code, the cookies stay as they are."""
        state, verifier, to = (unquote(request.cookies.get(ATTEMPT) or "..")).split(".", 2)
        query = request.query_params
        is_own = state and secrets.compare_digest(state, query.get("state", ""))
        if not is_own or "code" not in query:
            return self._unchanged(to)
        asked = {"grant_type": "authorization_code", "code": query["code"]}
        asked |= {**self._client, "code_verifier": verifier}
        try:
            endpoint = (await self._endpoints())["token_endpoint"]
            endpoint = endpoint.replace(self._provider, self._inside, 1)
            given = (await self._http.post(endpoint, data=asked)).raise_for_status().json()
            visitor = Visitor(given["access_token"], roles_claim=self._roles_claim)
            api = Api(self._api, visitor, "en")
            mandates = [] if visitor.roles else (await api.get("mandates"))["items"]
        except (httpx.HTTPError, Refused):
            return self._unchanged(to)
        members = [mandate["member_id"] for mandate in mandates]
        page, member = own_path(to), request.cookies.get(MEMBER, "")
        before = self._kept(request)
        if before.is_private and before.sub and before.sub == visitor.sub:
            member = NO_MEMBER
        elif len(members) == 1:
            (member,) = members
        elif member not in members:
            member = ""
        if members and not member:
            language = page[1:3] if page[1:3] in LANGUAGES else "zh"
            is_own_page = page[3:].partition("?")[0] not in ("", "/", f"/{MANY}")
            page = f"/{language}/{MANY}" + (f"?{urlencode({'to': page})}" if is_own_page else "")
        response = RedirectResponse(page, 303)
        response.delete_cookie(ATTEMPT)
        token, seconds = given["access_token"], int(given.get("expires_in") or 0) + LAPSED_SECONDS
        for number, name in enumerate(TOKEN_COOKIES):
            if piece := token[number * PIECE : (number + 1) * PIECE]:
                self._set(response, name, piece, seconds)
            elif name in request.cookies:
                response.delete_cookie(name)
        self._set(response, MEMBER, member)
        self._set(response, TRIED, "1", TRIED_SECONDS)
        return response

    async def sign_out(self, request: Request) -> Response:
        """Forget the token, and end the session at the provider, so that the next person at this device is asked again."""
        to = request.query_params.get("to", "/")
        try:
            leave = (await self._endpoints()).get("end_session_endpoint")
        except httpx.HTTPError:
            leave = None
        asked = {"client_id": self._client["client_id"]}
        asked["post_logout_redirect_uri"] = self._client["redirect_uri"]
        response = RedirectResponse(f"{leave}?{urlencode(asked)}" if leave else own_path(to), 303)
        for name in (*TOKEN_COOKIES, MEMBER):
            response.delete_cookie(name)
        self._set(response, ATTEMPT, f"..{quote(to, safe='')}", ATTEMPT_SECONDS)
        return response

    def act_for(self, response: Response, member_id: str) -> None:
        """Let the visitor act for a member from now on, or for itself (``none``)."""
        self._set(response, MEMBER, member_id)

    async def is_possible(self) -> bool:
        """Whether the provider answers."""
        try:
            return "authorization_endpoint" in await self._endpoints()
        except (httpx.HTTPError, ValueError):
            return False

    def _unchanged(self, to: str) -> Response:
        """Return to a page without a new token."""
        response = RedirectResponse(own_path(to), 303)
        self._set(response, TRIED, "1", TRIED_SECONDS)
        return response

    async def _endpoints(self) -> dict[str, Any]:
        url = f"{self._inside}/.well-known/openid-configuration"
        found: dict[str, Any] = (await self._http.get(url)).raise_for_status().json()
        return found

    def _set(self, response: Response, name: str, value: str, seconds: int | None = None) -> None:
        response.set_cookie(
            name, value, max_age=seconds, httponly=True, samesite="lax", secure=self._is_secure
        )


def own_path(to: str) -> str:
    """``to`` if it is a path of these pages, else the home page. A link cannot redirect to another site."""
    parts = urlsplit(to)
    is_own = to.startswith("/") and not to.startswith(("//", "/\\")) and not parts.netloc
    return to if is_own else "/"

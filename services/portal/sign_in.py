"""Signs visitors in with the association's OpenID Connect provider: authorization code flow with PKCE (RFC 7636).

The access token is the session. It is in a cookie that scripts cannot read, so the pages need no database and no secret.
After half of its lifetime, the next page silently asks the provider for a new token. The cookie outlives the token, so
this also works after a break.
"""

import base64
import hashlib
import secrets
import time
from contextlib import suppress
from typing import Any
from urllib.parse import parse_qsl, quote, unquote, urlencode, urlsplit

import httpx
from starlette.middleware import Middleware
from starlette.requests import Request
from starlette.responses import JSONResponse, RedirectResponse, Response
from starlette.routing import Route

from services.portal.api import NO_MEMBER, Api, Refused, Visitor
from services.portal.languages import LANGUAGES
from services.portal.redirects import address_of
from shared.logs import get_logger

log = get_logger(__name__)

COOKIE_PREFIX = "gongyue_"
"""The start of the names of all cookies that Gongyue reads."""

ACCESS_TOKEN_COOKIE = "gongyue_token"  # noqa: S105 - a cookie's name
ACTING_FOR_COOKIE = "gongyue_member"
SIGN_IN_ATTEMPT_COOKIE = "gongyue_sign_in"
RENEWAL_PAUSE_COOKIE = "gongyue_renewal"
"""A cookie that is kept for a while after each attempt, so that the provider is not asked again for the next page."""

TOKEN_COOKIES = (ACCESS_TOKEN_COOKIE, f"{ACCESS_TOKEN_COOKIE}1", f"{ACCESS_TOKEN_COOKIE}2")
TOKEN_PIECE_LENGTH = 3_500
"""Characters of a token in each cookie. Browsers keep at most 4,096 bytes, with the name and the attributes."""

ID_TOKEN_COOKIE = "gongyue_id_token"  # noqa: S105 - a cookie's name
"""The cookie with the provider's ID token, or with ``ID_TOKEN_TOO_LONG``. Browsers send it only to ``SIGN_OUT_PATH``."""

ID_TOKEN_TOO_LONG = "too-long"  # noqa: S105 - a placeholder
SIGN_OUT_PATH = "/sign-out"
MAX_LENGTH_OF_BOTH_TOKENS = 3_000
"""The ID token must not push the response's headers over 4 KiB, which is the default limit of an nginx proxy."""

SILENT_PREFIX = "silent-"
"""The start of the ``state`` of a request with ``prompt=none``."""

NEEDS_INTERACTION = ("interaction_required", "consent_required", "account_selection_required")
"""Ordinary responses to ``prompt=none``, besides ``login_required`` (OpenID Connect Core 1.0, section 3.1.2.6)."""

MAX_REASON_LENGTH = 500

EXPIRED_TOKEN_SECONDS = 12 * 3_600
"""How long an expired token is kept. It grants no access, but shows that the provider may still have a session."""

STATUS_PATH = "/sign-in/status"
UPLOAD_SECONDS = 120
"""How long a token should still last when a form is sent, because its files take time."""

RENEWAL_PAUSE_SECONDS = 60
ATTEMPT_SECONDS = 600
PROVIDER_DOWN_MESSAGE = (
    "登录服务暂时不可用，请稍后再试。 Signing in is not possible now. Please try again later."
)
MEMBER_CHOICE_PAGE = "mandates"
"""The page on which a person chooses a member to act for."""


class SignInRefused(Exception):
    """Raised if the provider refuses a sign-in, or the API its token.

    ``reason`` is untrusted text. ``to`` is the page that the visitor wanted to open.
    """

    def __init__(self, reason: str, to: str) -> None:
        super().__init__(reason)
        self.reason = reason
        self.to = to


class SignIn:
    """The routes ``/sign-in``, ``/sign-in/status``, ``/signed-in`` and ``/sign-out``.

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
        self._internal_url = inside or self._provider

        self._client_parameters = {"client_id": client_id, "redirect_uri": f"{url}/signed-in"}
        self._extra_parameters = dict(parse_qsl(parameters))
        if "resource" in self._extra_parameters:  # both requests need it (RFC 8707)
            self._client_parameters["resource"] = self._extra_parameters["resource"]

        self._audience = audience
        self._is_own_provider = urlsplit(provider)[:2] == urlsplit(url)[:2]
        self._is_secure = url.startswith("https:")
        self._roles_claim = roles_claim

    def routes(self, *middleware: Middleware) -> list[Route]:
        """Return the routes. ``middleware`` wraps the route that raises ``SignInRefused``."""
        return [
            Route("/sign-in", self.start),
            Route(STATUS_PATH, self.status),
            Route("/signed-in", self.finish, middleware=middleware),
            Route(SIGN_OUT_PATH, self.sign_out),
        ]

    def visitor(self, request: Request) -> Visitor:
        """Read the visitor from a request's cookies. Without an unexpired token, the visitor is anonymous."""
        visitor = self._visitor_in_cookies(request)
        return visitor if visitor.token and not visitor.has_expired(time.time()) else Visitor()

    def _visitor_in_cookies(self, request: Request) -> Visitor:
        """Read the visitor from the cookies, even if the token has expired."""
        cookies = request.cookies
        member = cookies.get(ACTING_FOR_COOKIE) or None
        is_private = member == NO_MEMBER
        token = "".join(cookies.get(name, "") for name in TOKEN_COOKIES) or None
        return Visitor(
            token=token,
            member=None if is_private else member,
            roles_claim=self._roles_claim,
            is_private=is_private,
        )

    def renewal(self, request: Request) -> Response | None:
        """Return a redirect that gets a new token and comes back to this page, or None if that is not necessary."""
        is_due = self._visitor_in_cookies(request).is_half_over(time.time())
        if not is_due or request.method != "GET" or RENEWAL_PAUSE_COOKIE in request.cookies:
            return None
        if (
            request.headers.get("sec-fetch-mode") == "cors"
        ):  # a script cannot follow it to another site
            return None
        return _silent_sign_in(address_of(request))

    async def status(self, request: Request) -> Response:
        """Tell a form's script whether the token will last while the form is sent, after renewing it if that is due.

        The pages' security policy keeps scripts from reaching a provider on another origin, so that one is not asked.
        """
        visitor = self.visitor(request)
        now = time.time()
        is_due = not visitor.token or visitor.is_half_over(now)
        is_ending = not visitor.token or (is_due and visitor.has_expired(now + UPLOAD_SECONDS))

        if is_due and self._is_own_provider and "renewed" not in request.query_params:
            response = _silent_sign_in(f"{STATUS_PATH}?renewed")
        else:
            response = JSONResponse({"is_usable": not is_ending})

        response.headers["Cache-Control"] = "no-store"
        return response

    async def start(self, request: Request) -> Response:
        """Send the visitor to the provider.

        ``to``: the page to return to. ``login_hint``: who signs in. ``prompt``: ``none`` if the provider must not ask.
        """
        state = secrets.token_urlsafe(24)
        verifier = secrets.token_urlsafe(48)
        if request.query_params.get("prompt") == "none":
            state = SILENT_PREFIX + state
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest())

        parameters = {
            **self._client_parameters,
            "response_type": "code",
            "scope": "openid",
            "audience": self._audience,
            "state": state,
            "code_challenge": challenge.decode().rstrip("="),
            "code_challenge_method": "S256",
            **self._extra_parameters,
        }

        query = request.query_params
        parameters |= {name: query[name] for name in ("login_hint", "prompt") if name in query}
        to = query.get("to", "/")
        if language := LANGUAGES.get(language_prefix_of(to)):
            parameters.setdefault("ui_locales", language)

        try:
            endpoint = (await self._discover_endpoints())["authorization_endpoint"]
        except httpx.HTTPError:
            if "prompt" in query:
                return self._return_without_token(to)
            return Response(PROVIDER_DOWN_MESSAGE, 503)

        response = RedirectResponse(f"{endpoint}?{urlencode(parameters)}", 303)
        self._set_cookie(
            response,
            SIGN_IN_ATTEMPT_COOKIE,
            f"{state}.{verifier}.{quote(to, safe='')}",
            ATTEMPT_SECONDS,
        )
        return response

    async def finish(self, request: Request) -> Response:
        """Exchange the provider's code for a token. Without a valid code, the cookies stay as they are."""
        # ``start`` has stored "state.verifier.return path". Without the cookie, all three are empty.
        state, verifier, to = (unquote(request.cookies.get(SIGN_IN_ATTEMPT_COOKIE) or "..")).split(
            ".", 2
        )
        query = request.query_params
        state_matches = state and secrets.compare_digest(
            state.encode(), query.get("state", "").encode()
        )
        if state_matches and "error" in query:
            return self._handle_refusal(
                state, to, query["error"], query.get("error_description", "")
            )
        if not state_matches or "code" not in query:
            return self._return_without_token(to)

        try:
            tokens = await self._redeem(query["code"], verifier)
            if not tokens.get("access_token"):
                error = str(tokens.get("error", "no_access_token"))
                return self._handle_refusal(
                    state, to, error, str(tokens.get("error_description") or "")
                )
            visitor = Visitor(tokens["access_token"], roles_claim=self._roles_claim)
            api = Api(self._api, visitor, "en")
            mandates = [] if visitor.roles else (await api.get("mandates"))["items"]
        except (httpx.HTTPError, Refused) as failure:
            if isinstance(failure, Refused) and failure.status == httpx.codes.UNAUTHORIZED:
                return self._handle_refusal(state, to, "token_refused")
            log.warning("sign_in_unavailable", error=type(failure).__name__)
            return self._return_without_token(to)

        members = [mandate["member_id"] for mandate in mandates]
        page, member = self._page_and_member(request, visitor, members, to)

        response = RedirectResponse(page, 303)
        response.delete_cookie(SIGN_IN_ATTEMPT_COOKIE)
        self._store_tokens(request, response, tokens)
        self._set_cookie(response, ACTING_FOR_COOKIE, member)
        # Keep the next pages from asking the provider for another token right away.
        self._set_cookie(response, RENEWAL_PAUSE_COOKIE, "1", RENEWAL_PAUSE_SECONDS)
        return response

    def _page_and_member(
        self, request: Request, visitor: Visitor, members: list[str], to: str
    ) -> tuple[str, str]:
        """Return the next page and the member to act for. A visitor with several members may have to choose first."""
        page = safe_return_path(to)
        member = request.cookies.get(ACTING_FOR_COOKIE, "")
        previous_visitor = self._visitor_in_cookies(request)

        # A visitor who chose to act in person keeps that choice if the same account signs in again.
        private_account = previous_visitor.sub if previous_visitor.is_private else None
        if private_account and private_account == visitor.sub:
            member = NO_MEMBER
        elif len(members) == 1:
            (member,) = members
        elif member not in members:
            member = ""

        if members and not member:
            page = _member_choice_address(page)
        return page, member

    async def _redeem(self, code: str, verifier: str) -> dict[str, Any]:
        """Return the provider's tokens or its ``error``, which some providers send with status 200."""
        endpoint = (await self._discover_endpoints())["token_endpoint"]
        endpoint = endpoint.replace(self._provider, self._internal_url, 1)
        form = {"grant_type": "authorization_code", "code": code, "code_verifier": verifier}
        response = await self._http.post(endpoint, data=form | self._client_parameters)
        if response.is_server_error:
            response.raise_for_status()

        with suppress(ValueError):
            if isinstance(body := response.json(), dict):
                return body
        return {"error": f"HTTP {response.status_code}"}

    def _handle_refusal(self, state: str, to: str, error: str, description: str = "") -> Response:
        """Log a refusal and raise ``SignInRefused``. A silent renewal returns to its page instead."""
        is_silent = state.startswith(SILENT_PREFIX)
        if error == "login_required" or (is_silent and error in NEEDS_INTERACTION):
            return self._return_without_token(to)

        reason = f"{error}: {description}" if description else error
        reason = "".join(char if char.isprintable() else " " for char in reason[:MAX_REASON_LENGTH])
        log.warning("sign_in_refused", reason=reason)
        if is_silent:
            return self._return_without_token(to)
        raise SignInRefused(reason, safe_return_path(to))

    def _store_tokens(self, request: Request, response: Response, tokens: dict[str, Any]) -> None:
        """Put the tokens into cookies. A long access token is split over several, and unused ones are deleted."""
        token = tokens["access_token"]
        seconds = int(tokens.get("expires_in") or 0) + EXPIRED_TOKEN_SECONDS
        for number, name in enumerate(TOKEN_COOKIES):
            if piece := token[number * TOKEN_PIECE_LENGTH : (number + 1) * TOKEN_PIECE_LENGTH]:
                self._set_cookie(response, name, piece, seconds)
            elif name in request.cookies:
                response.delete_cookie(name)

        if id_token := tokens.get("id_token"):
            fits = len(token) + len(id_token) <= MAX_LENGTH_OF_BOTH_TOKENS
            self._set_cookie(
                response,
                ID_TOKEN_COOKIE,
                id_token if fits else ID_TOKEN_TOO_LONG,
                seconds,
                SIGN_OUT_PATH,
            )

    async def sign_out(self, request: Request) -> Response:
        """Forget the token, and end the session at the provider, so that the next person at this device is asked again."""
        to = request.query_params.get("to", "/")
        try:
            end_session_url = (await self._discover_endpoints()).get("end_session_endpoint")
        except httpx.HTTPError:
            end_session_url = None

        parameters = self._sign_out_parameters(request.cookies.get(ID_TOKEN_COOKIE, ""))
        response = RedirectResponse(
            f"{end_session_url}?{urlencode(parameters)}"
            if end_session_url
            else safe_return_path(to),
            303,
        )

        for name in (*TOKEN_COOKIES, ACTING_FOR_COOKIE):
            response.delete_cookie(name)
        response.delete_cookie(ID_TOKEN_COOKIE, SIGN_OUT_PATH)
        # The provider returns to ``finish``, which reads the next page from this cookie. State and verifier stay empty.
        self._set_cookie(
            response, SIGN_IN_ATTEMPT_COOKIE, f"..{quote(to, safe='')}", ATTEMPT_SECONDS
        )
        return response

    def _sign_out_parameters(self, id_token: str) -> dict[str, str]:
        parameters = {"client_id": self._client_parameters["client_id"]}
        if (
            id_token == ID_TOKEN_TOO_LONG
        ):  # a provider may refuse a return address without the ID token
            return parameters

        parameters["post_logout_redirect_uri"] = self._client_parameters["redirect_uri"]
        if id_token:
            parameters["id_token_hint"] = id_token
        return parameters

    def act_for(self, response: Response, member_id: str) -> None:
        """Let the visitor act for a member from now on, or for itself (``none``)."""
        self._set_cookie(response, ACTING_FOR_COOKIE, member_id)

    async def is_possible(self) -> bool:
        """Check whether the provider answers."""
        try:
            return "authorization_endpoint" in await self._discover_endpoints()
        except (httpx.HTTPError, ValueError):
            return False

    def _return_without_token(self, to: str) -> Response:
        """Return to a page without a new token."""
        response = RedirectResponse(safe_return_path(to), 303)
        self._set_cookie(response, RENEWAL_PAUSE_COOKIE, "1", RENEWAL_PAUSE_SECONDS)
        return response

    async def _discover_endpoints(self) -> dict[str, Any]:
        url = f"{self._internal_url}/.well-known/openid-configuration"
        configuration: dict[str, Any] = (await self._http.get(url)).raise_for_status().json()
        return configuration

    def _set_cookie(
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


def _silent_sign_in(to: str) -> Response:
    """Return a redirect that asks the provider for a token without any input, and then goes to ``to``."""
    return RedirectResponse(f"/sign-in?{urlencode({'prompt': 'none', 'to': to})}", 303)


def language_prefix_of(address: str) -> str:
    """Return the ``zh`` of ``/zh/members``. The caller checks that it is a language."""
    return address[1:3]


def _member_choice_address(destination: str) -> str:
    """Return the address of the page on which a visitor chooses a member before going on to ``destination``."""
    language = language_prefix_of(destination)
    if language not in LANGUAGES:
        language = "zh"
    address = f"/{language}/{MEMBER_CHOICE_PAGE}"

    path_without_language = destination[3:].partition("?")[0]
    if path_without_language in ("", "/", f"/{MEMBER_CHOICE_PAGE}"):
        return address
    return f"{address}?{urlencode({'to': destination})}"


def safe_return_path(to: str) -> str:
    """Return ``to`` if it is a path of these pages, else the home page. A link cannot redirect to another site."""
    parts = urlsplit(to)
    is_own = to.startswith("/") and not to.startswith(("//", "/\\")) and not parts.netloc
    return to if is_own else "/"

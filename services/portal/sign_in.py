"""Signs visitors in with the association's OpenID Connect provider: authorization code flow with PKCE (RFC 7636).

The access token is the session. It is in a cookie that scripts cannot read, so the pages need no database and no secret.
After half of its lifetime, the next page silently asks the provider for a new token. The cookie outlives the token, so
this also works after a break.
"""

import base64
import hashlib
import secrets
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

import httpx
from starlette.middleware import Middleware
from starlette.requests import Request
from starlette.responses import JSONResponse, RedirectResponse, Response
from starlette.routing import Route

from services.portal import sign_in_attempts as attempts
from services.portal.api import NO_MEMBER, Api, Refused, Visitor
from services.portal.languages import LANGUAGES
from services.portal.redirects import address_of
from services.portal.return_addresses import (
    download_offer_address,
    is_download,
    language_prefix_of,
    member_choice_address,
    safe_return_path,
)
from services.portal.sign_in_attempts import Attempt, State
from shared.http.errors.problems import language_of
from shared.logs import get_logger

log = get_logger(__name__)

COOKIE_PREFIX = "gongyue_"
"""The start of the names of all cookies that Gongyue reads."""

ACCESS_TOKEN_COOKIE = "gongyue_token"  # noqa: S105 - a cookie's name
ACTING_FOR_COOKIE = "gongyue_member"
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

CALLBACK_PATH = "/signed-in"
AFTER_SIGN_OUT_COOKIE = "gongyue_signed_out"
"""The cookie with the page to show when the provider has ended its session. Browsers send it only to ``CALLBACK_PATH``."""

NO_COOKIES = "cookies_refused"
UNAVAILABLE = "temporarily_unavailable"
"""The reasons of ``SignInRefused`` for which the page has its own advice."""

NEEDS_INTERACTION = ("interaction_required", "consent_required", "account_selection_required")
"""Ordinary responses to ``prompt=none``, besides ``login_required`` (OpenID Connect Core 1.0, section 3.1.2.6)."""

MAX_REASON_LENGTH = 500

EXPIRED_TOKEN_SECONDS = 12 * 3_600
"""How long an expired token is kept. It grants no access, but shows that the provider may still have a session."""

STATUS_PATH = "/sign-in/status"
UPLOAD_SECONDS = 120
"""How long a token should still last when a form is sent, because its files take time."""

RENEWAL_PAUSE_SECONDS = 60
SIGN_OUT_SECONDS = 600
PROVIDER_DOWN_MESSAGE = (
    "登录服务暂时不可用，请稍后再试。 Signing in is not possible now. Please try again later."
)


class SignInRefused(Exception):
    """Raised if a sign-in fails: the provider refuses it, the API its token, or the browser its cookies.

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

        self._client_parameters = {"client_id": client_id, "redirect_uri": url + CALLBACK_PATH}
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
            Route(CALLBACK_PATH, self.finish, middleware=middleware),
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
        query = request.query_params
        passed_on = {name: query[name] for name in ("login_hint", "prompt") if name in query}
        to = safe_return_path(query.get("to", "/"))
        return await self._ask_provider(
            request, to, passed_on, is_silent=query.get("prompt") == "none"
        )

    async def _ask_provider(
        self,
        request: Request,
        to: str,
        passed_on: Mapping[str, str],
        *,
        is_silent: bool = False,
        is_repeated: bool = False,
    ) -> Response:
        """Store a new attempt, and redirect to its authorization request."""
        # Another provider is not told which pages the visitor reads.
        told = to if self._is_own_provider else ""
        state = State(secrets.token_hex(16), is_silent=is_silent, is_repeated=is_repeated, to=told)
        attempt = Attempt.start(state, "" if told else to)
        cookie = attempts.cookie_for(request.cookies, state)
        if cookie is None:
            return self._return_without_token(to)

        challenge = base64.urlsafe_b64encode(hashlib.sha256(attempt.verifier.encode()).digest())
        parameters = {
            **self._client_parameters,
            "response_type": "code",
            "scope": "openid",
            "audience": self._audience,
            "state": str(state),
            "code_challenge": challenge.decode().rstrip("="),
            "code_challenge_method": "S256",
            **self._extra_parameters,
            **passed_on,
        }
        if language := LANGUAGES.get(language_prefix_of(to)):
            parameters.setdefault("ui_locales", language)

        try:
            endpoint = (await self._discover_endpoints())["authorization_endpoint"]
        except httpx.HTTPError:
            if "prompt" in passed_on and not is_repeated:
                return self._return_without_token(to)
            return Response(PROVIDER_DOWN_MESSAGE, 503)

        response = RedirectResponse(f"{endpoint}?{urlencode(parameters)}", 303)
        self._set_cookie(response, cookie, str(attempt), attempts.ATTEMPT_SECONDS)
        return response

    async def finish(self, request: Request) -> Response:
        """Handle the provider's response. Without a valid code, the visitor's token stays as it is."""
        query = request.query_params
        state = State.parse(query.get("state", ""))
        found = attempts.find_attempt(request.cookies, state)
        if found is None:
            return await self._without_attempt(request, state)

        cookie, attempt = found
        to = safe_return_path(attempt.to or state.to)
        error = query.get("error", "")
        needs_visitor = error == "login_required" or error in NEEDS_INTERACTION

        if needs_visitor and state.is_repeated and not state.is_silent:
            return await self._ask_provider(request, to, {})
        if error:
            response = self._handle_refusal(state, to, error, query.get("error_description", ""))
        elif "code" in query:
            response = await self._sign_in(request, state, attempt.verifier, to)
        else:
            response = self._return_without_token(to)

        response.delete_cookie(cookie)
        return response

    async def _without_attempt(self, request: Request, state: State) -> Response:
        """Handle a response that matches no attempt, as after a bookmark, in another browser, or after signing out.

        Its code may be somebody else's, and is never redeemed. But the provider probably has a session by now, so a new
        request needs no input. If that attempt is lost too, the browser does not keep cookies.
        """
        after_sign_out = attempts.decode_address(request.cookies.get(AFTER_SIGN_OUT_COOKIE, ""))
        to = safe_return_path(state.to if state.nonce else after_sign_out)

        if state.is_repeated and not state.is_silent:
            raise SignInRefused(NO_COOKIES, to)
        if "code" in request.query_params and not state.is_repeated:
            return await self._ask_provider(
                request, to, {"prompt": "none"}, is_silent=state.is_silent, is_repeated=True
            )
        return self._return_without_token(to)

    async def _sign_in(self, request: Request, state: State, verifier: str, to: str) -> Response:
        """Exchange the provider's code for a token, and go to the wanted page."""
        try:
            tokens = await self._redeem(request.query_params["code"], verifier)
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
            if state.is_silent:
                return self._return_without_token(to)
            raise SignInRefused(UNAVAILABLE, to) from failure

        if is_download(to) and not state.is_silent:
            language = language_of(request.headers.get("accept-language", ""), otherwise="zh")
            to = download_offer_address(to, language)

        members = [mandate["member_id"] for mandate in mandates]
        page, member = self._page_and_member(request, visitor, members, to)

        response = RedirectResponse(page, 303)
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
            page = member_choice_address(page)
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

    def _handle_refusal(self, state: State, to: str, error: str, description: str = "") -> Response:
        """Log a refusal and raise ``SignInRefused``. A silent renewal returns to its page instead."""
        if error == "login_required" or (state.is_silent and error in NEEDS_INTERACTION):
            return self._return_without_token(to)

        reason = f"{error}: {description}" if description else error
        reason = "".join(char if char.isprintable() else " " for char in reason[:MAX_REASON_LENGTH])
        log.warning("sign_in_refused", reason=reason)
        if state.is_silent:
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

        for name in (*TOKEN_COOKIES, ACTING_FOR_COOKIE, *attempts.ATTEMPT_COOKIES):
            response.delete_cookie(name)
        response.delete_cookie(ID_TOKEN_COOKIE, SIGN_OUT_PATH)

        next_page = attempts.encode_address(to)
        self._set_cookie(
            response, AFTER_SIGN_OUT_COOKIE, next_page, SIGN_OUT_SECONDS, CALLBACK_PATH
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

"""Signs visitors in and out with the association's OpenID Connect provider.

The access token is the session. It is in a cookie that scripts cannot read, so the pages need no database and no secret.
After half of its lifetime, the next page silently asks the provider for a new token. The cookie outlives the token, so
this also works after a break. An officer's cookie ends with the browser.
"""

import secrets
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import urlencode, urlsplit

import httpx
from starlette.middleware import Middleware
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, RedirectResponse, Response
from starlette.routing import Route

from services.portal import sign_in_attempts as attempts
from services.portal.api import NO_MEMBER, Api, Refused, Visitor
from services.portal.identity_provider import (
    ID_TOKEN_TOO_LONG,
    IdentityProvider,
    ProviderUnavailable,
)
from services.portal.languages import LANGUAGES
from services.portal.redirects import address_of
from services.portal.return_addresses import (
    SIGNED_OUT_PAGE,
    download_offer_address,
    is_download,
    language_prefix_of,
    member_choice_address,
    safe_return_path,
)
from services.portal.sign_in_attempts import Attempt, Purpose, State
from shared.http.errors.problems import language_of
from shared.logs import get_logger

log = get_logger(__name__)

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
"""How long a token should still last when a form with files is sent."""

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
        provider = provider.rstrip("/")
        self._provider = IdentityProvider(
            http,
            url=provider,
            internal_url=inside or provider,
            client_id=client_id,
            redirect_uri=url + CALLBACK_PATH,
            audience=audience,
            parameters=parameters,
        )
        self._provider_path = urlsplit(provider).path
        self.is_own_provider = urlsplit(provider)[:2] == urlsplit(url)[:2]

        self._api = api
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
        if not self._visitor_in_cookies(request).is_half_over(time.time()):
            return None
        return self.early_renewal(request)

    def early_renewal(self, request: Request) -> Response | None:
        """Like ``renewal``, but whatever the token's age. Return None if this request cannot be used for it."""
        # A script or a picture cannot follow the redirect to another site.
        is_navigation = request.headers.get("sec-fetch-mode", "navigate") == "navigate"
        is_paused = RENEWAL_PAUSE_COOKIE in request.cookies or not _may_renew(request)
        if request.method != "GET" or not is_navigation or is_paused:
            return None
        return _silent_sign_in(address_of(request))

    async def status(self, request: Request) -> Response:
        """Tell a form's script whether the token will last while the form is sent, after renewing it if that is due.

        ``files``: the form has files, which take time. The pages' security policy keeps scripts from reaching a
        provider on another origin, so that one is not asked.
        """
        visitor = self._visitor_in_cookies(request)
        query = request.query_params
        now = time.time()
        is_due = visitor.is_half_over(now)

        if is_due and self.is_own_provider and "renewed" not in query:
            response = _silent_sign_in(f"{STATUS_PATH}?{urlencode({**query, 'renewed': ''})}")
        else:
            # Another sign-in would not give a longer token than one that is still new.
            needed_until = now + UPLOAD_SECONDS if is_due and "files" in query else now
            is_usable = bool(visitor.token) and not visitor.has_expired(needed_until)
            response = JSONResponse({"is_usable": is_usable})

        response.headers["Cache-Control"] = "no-store"
        return response

    async def start(self, request: Request) -> Response:
        """Send the visitor to the provider.

        ``to``: the page to return to. ``login_hint``: who signs in. ``prompt``: ``none`` for a renewal.
        """
        query = request.query_params
        to = safe_return_path(query.get("to", "/"))
        if query.get("prompt") != "none":
            options = {name: query[name] for name in ("login_hint", "prompt") if name in query}
            return await self._ask_provider(request, to, Purpose.INTERACTIVE, options)

        if not _may_renew(request):
            return self._return_without_token(to)
        return await self._ask_provider(request, to, Purpose.RENEWAL, {"prompt": "none"})

    async def _ask_provider(
        self, request: Request, to: str, purpose: Purpose, options: Mapping[str, str]
    ) -> Response:
        """Store a new attempt, and redirect to its authorization request."""
        if NEW_LOGIN_COOKIE in request.cookies:
            purpose = Purpose.INTERACTIVE
            options = {**options, "prompt": "login"}

        # Another provider is not told which pages the visitor reads.
        told = to if self.is_own_provider else ""
        state = State(secrets.token_hex(16), purpose, told)
        attempt = Attempt.start(state, "" if told else to)
        cookie = attempts.cookie_for(request.cookies, state)
        if cookie is None:
            return self._return_without_token(to)

        language = LANGUAGES.get(language_prefix_of(to))
        try:
            url = await self._provider.authorization_url(
                str(state), attempt.verifier, language, options
            )
        except ProviderUnavailable:
            if purpose is Purpose.RENEWAL:
                return self._return_without_token(to)
            return PlainTextResponse(PROVIDER_DOWN_MESSAGE, 503)

        response = RedirectResponse(url, 303)
        self._set_cookie(response, cookie, str(attempt), attempts.ATTEMPT_SECONDS)
        if purpose is Purpose.RENEWAL:
            self._set_cookie(response, PENDING_RENEWAL_COOKIE, "1", REMINDER_SECONDS)
        return response

    async def finish(self, request: Request) -> Response:
        """Handle the provider's response. Without a valid code, the visitor's token stays as it is."""
        state = State.parse(request.query_params.get("state", ""))
        if not state.nonce:
            return self._after_sign_out(request)

        if found := attempts.find_attempt(request.cookies, state):
            cookie, attempt = found
            response = await self._with_attempt(request, state, attempt)
            _delete_unless_set(response, cookie)
        else:
            response = await self._without_attempt(request, state)

        if state.purpose is Purpose.RENEWAL:
            response.delete_cookie(PENDING_RENEWAL_COOKIE)
        return response

    async def _with_attempt(self, request: Request, state: State, attempt: Attempt) -> Response:
        query = request.query_params
        to = safe_return_path(attempt.to or state.to)
        error = query.get("error", "")
        needs_visitor = error == "login_required" or error in NEEDS_INTERACTION

        if needs_visitor and state.purpose is Purpose.RECOVERY:
            return await self._ask_provider(request, to, Purpose.INTERACTIVE, {})
        if error:
            return self._handle_refusal(state, to, error, query.get("error_description", ""))
        if "code" in query:
            return await self._sign_in(request, state, attempt.verifier, to)
        return self._return_without_token(to)

    async def _without_attempt(self, request: Request, state: State) -> Response:
        """Handle a response that matches no attempt, as after a bookmark, in another browser, or after signing out.

        Its code may be somebody else's, and is never redeemed. But the provider probably has a session by now, so a new
        request needs no input. If that attempt is lost too, the browser does not keep cookies.
        """
        to = safe_return_path(state.to)
        if state.purpose is Purpose.RECOVERY:
            raise SignInRefused(NO_COOKIES, to)
        if state.purpose is Purpose.INTERACTIVE and "code" in request.query_params:
            return await self._ask_provider(request, to, Purpose.RECOVERY, {"prompt": "none"})
        return self._return_without_token(to)

    async def _sign_in(self, request: Request, state: State, verifier: str, to: str) -> Response:
        """Exchange the provider's code for a token, and go to the wanted page."""
        is_renewal = state.purpose is Purpose.RENEWAL
        try:
            tokens = await self._provider.redeem(request.query_params["code"], verifier)
            if not tokens.get("access_token"):
                error = str(tokens.get("error", "no_access_token"))
                return self._handle_refusal(
                    state, to, error, str(tokens.get("error_description") or "")
                )

            visitor = Visitor(tokens["access_token"], roles_claim=self._roles_claim)
            if is_renewal and visitor.sub != self._visitor_in_cookies(request).sub:
                return self._refuse_other_person(request, to)

            api = Api(self._api, visitor, "en")
            mandates = [] if visitor.roles else (await api.get("mandates"))["items"]
            is_officer = bool(visitor.roles) or await _is_external_officer(api)
        except (ProviderUnavailable, Refused) as failure:
            if isinstance(failure, Refused) and failure.status == httpx.codes.UNAUTHORIZED:
                return self._handle_refusal(state, to, "token_refused")
            log.warning("sign_in_unavailable", error=type(failure.__cause__ or failure).__name__)
            if is_renewal:
                return self._return_without_token(to)
            raise SignInRefused(UNAVAILABLE, to) from failure

        if is_download(to) and not is_renewal:
            to = download_offer_address(to, _language_for(request, to))

        members = [mandate["member_id"] for mandate in mandates]
        page, member = self._page_and_member(request, visitor, members, to)

        response = RedirectResponse(page, 303)
        self._store_tokens(request, response, tokens, ends_with_browser=is_officer)
        self._set_cookie(response, ACTING_FOR_COOKIE, member)
        for name in request.cookies.keys() & {PENDING_RENEWAL_COOKIE, NEW_LOGIN_COOKIE}:
            response.delete_cookie(name)
        # Keep the next pages from asking the provider for another token right away.
        self._set_cookie(response, RENEWAL_PAUSE_COOKIE, "1", RENEWAL_PAUSE_SECONDS)
        return response

    def _refuse_other_person(self, request: Request, to: str) -> Response:
        """End the session after a renewal has shown that somebody else uses the browser.

        Otherwise one person's open form would be sent in the other's name.
        """
        response = self._return_without_token(to)
        if ACCESS_TOKEN_COOKIE in request.cookies:
            self._end_session(response)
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

    def _handle_refusal(self, state: State, to: str, error: str, description: str = "") -> Response:
        """Log a refusal and raise ``SignInRefused``. A silent renewal returns to its page instead."""
        is_renewal = state.purpose is Purpose.RENEWAL
        if error == "login_required" or (is_renewal and error in NEEDS_INTERACTION):
            return self._return_without_token(to)

        reason = f"{error}: {description}" if description else error
        reason = "".join(char if char.isprintable() else " " for char in reason[:MAX_REASON_LENGTH])
        log.warning("sign_in_refused", reason=reason)
        if is_renewal:
            return self._return_without_token(to)
        raise SignInRefused(reason, safe_return_path(to))

    def _store_tokens(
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
        """End our session, and send the visitor to the provider to end its own. If that is not possible, say so."""
        to = safe_return_path(request.query_params.get("to", "/"))
        url = None
        with suppress(ProviderUnavailable):
            url = await self._provider.sign_out_url(request.cookies.get(ID_TOKEN_COOKIE, ""))

        if url:
            response = RedirectResponse(url, 303)
            next_page = attempts.encode_address(to)
            self._set_cookie(
                response, AFTER_SIGN_OUT_COOKIE, next_page, SIGN_OUT_SECONDS, CALLBACK_PATH
            )
        else:
            response = RedirectResponse(f"/{_language_for(request, to)}/{SIGNED_OUT_PAGE}", 303)
            if self.is_own_provider:
                response.delete_cookie(SESSION_COOKIE, self._provider_path)

        self._end_session(response)
        return response

    def _end_session(self, response: Response) -> None:
        """Forget the tokens and attempts. The provider's session counts as open until it sends the visitor back."""
        for name in (*TOKEN_COOKIES, ACTING_FOR_COOKIE, *attempts.ATTEMPT_COOKIES):
            response.delete_cookie(name)
        response.delete_cookie(ID_TOKEN_COOKIE, SIGN_OUT_PATH)
        self._set_cookie(response, NEW_LOGIN_COOKIE, "1", REMINDER_SECONDS)

    def _after_sign_out(self, request: Request) -> Response:
        """Handle a response without a state, which the provider sends when it has ended its session."""
        to = attempts.decode_address(request.cookies.get(AFTER_SIGN_OUT_COOKIE, ""))
        if to and "error" in request.query_params:
            return RedirectResponse(f"/{_language_for(request, to)}/{SIGNED_OUT_PAGE}", 303)

        response = self._return_without_token(to)
        if to:
            response.delete_cookie(AFTER_SIGN_OUT_COOKIE, CALLBACK_PATH)
            response.delete_cookie(NEW_LOGIN_COOKIE)
        return response

    def act_for(self, response: Response, member_id: str) -> None:
        """Let the visitor act for a member from now on, or for itself (``none``)."""
        self._set_cookie(response, ACTING_FOR_COOKIE, member_id)

    async def is_possible(self) -> bool:
        """Check whether the provider answers."""
        try:
            await self._provider.discover()
        except ProviderUnavailable:
            return False
        return True

    def _return_without_token(self, to: str) -> Response:
        """Return to a page without a new token."""
        response = RedirectResponse(safe_return_path(to), 303)
        self._set_cookie(response, RENEWAL_PAUSE_COOKIE, "1", RENEWAL_PAUSE_SECONDS)
        return response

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


def _may_renew(request: Request) -> bool:
    return request.cookies.keys().isdisjoint({PENDING_RENEWAL_COOKIE, NEW_LOGIN_COOKIE})


def _delete_unless_set(response: Response, cookie: str) -> None:
    """Delete the cookie of a finished attempt, unless a new attempt has just taken it."""
    if not any(line.startswith(f"{cookie}=") for line in response.headers.getlist("set-cookie")):
        response.delete_cookie(cookie)


def _language_for(request: Request, to: str) -> str:
    """Return the language of the page ``to``, or else that of the browser."""
    language = language_prefix_of(to)
    if language in LANGUAGES:
        return language
    return language_of(request.headers.get("accept-language", ""), otherwise="zh")


async def _is_external_officer(api: Api) -> bool:
    """Check whether the visitor was appointed for one case. The token of such an officer has no roles."""
    try:
        return bool((await api.get("officers/self")).get("only_case"))
    except Refused as refusal:
        if refusal.status == httpx.codes.NOT_FOUND:
            return False
        raise

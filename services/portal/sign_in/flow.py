"""Gets a token from the provider, for a visitor who signs in or for a renewal."""

import secrets
import time

import httpx
from starlette.requests import Request
from starlette.responses import PlainTextResponse, RedirectResponse, Response

from services.portal.api import NO_MEMBER, Api, Refused, Visitor
from services.portal.languages import LANGUAGES
from services.portal.return_addresses import (
    download_offer_address,
    is_download,
    language_for,
    language_prefix_of,
    linked_member,
    member_choice_address,
    safe_return_path,
)
from services.portal.sign_in import attempts
from services.portal.sign_in.attempts import Attempt, Purpose, State
from services.portal.sign_in.cookies import (
    ACCESS_TOKEN_COOKIE,
    ACTING_FOR_COOKIE,
    NEW_LOGIN_COOKIE,
    PENDING_RENEWAL_COOKIE,
    REMEMBERED,
    REMINDER_SECONDS,
    SessionCookies,
)
from services.portal.sign_in.provider import (
    IdentityProvider,
    ProviderUnavailable,
)
from services.portal.sign_in.renewal import may_renew
from shared.logs import get_logger

log = get_logger(__name__)

NO_COOKIES = "cookies_refused"
UNAVAILABLE = "temporarily_unavailable"
"""The reasons of ``SignInRefused`` for which the page has its own advice."""

NEEDS_INTERACTION = ("interaction_required", "consent_required", "account_selection_required")
"""Ordinary responses to ``prompt=none``, besides ``login_required`` (OpenID Connect Core 1.0, section 3.1.2.6)."""

MAX_REASON_LENGTH = 500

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


class SignInFlow:
    """The way to the provider, and back with a token. ``api`` lists the members that a person can act for."""

    def __init__(
        self, provider: IdentityProvider, cookies: SessionCookies, api: httpx.AsyncClient
    ) -> None:
        self._provider = provider
        self._cookies = cookies
        self._api = api

    async def start(self, request: Request) -> Response:
        """Send the visitor to the provider.

        ``to``: the page to return to. ``login_hint``: who signs in. ``prompt``: ``none`` for a renewal.
        ``remembered``: the token of a remembered device is enough.
        """
        query = request.query_params
        to = safe_return_path(query.get("to", "/"))
        options = {REMEMBERED: "1"} if REMEMBERED in query else {}
        if query.get("prompt") != "none":
            options |= {name: query[name] for name in ("login_hint", "prompt") if name in query}
            return await self._ask_provider(request, to, Purpose.INTERACTIVE, **options)

        if not may_renew(request):
            return self._cookies.return_without_token(to)
        return await self._ask_provider(request, to, Purpose.RENEWAL, **options)

    async def _ask_provider(
        self, request: Request, to: str, purpose: Purpose, **options: str
    ) -> Response:
        """Store a new attempt, and redirect to its authorization request."""
        if NEW_LOGIN_COOKIE in request.cookies:
            purpose = Purpose.INTERACTIVE
            options["prompt"] = "login"
        elif purpose is not Purpose.INTERACTIVE:
            options["prompt"] = "none"

        # Another provider is not told which pages the visitor reads.
        told = to if self._provider.is_own else ""
        state = State(secrets.token_hex(16), purpose, told)
        attempt = Attempt.start(state, "" if told else to)
        cookie = attempts.cookie_for(request.cookies, state)
        if cookie is None:
            return self._cookies.return_without_token(to)

        language = LANGUAGES.get(language_prefix_of(to))
        try:
            url = await self._provider.authorization_url(
                str(state), attempt.verifier, language, options
            )
        except ProviderUnavailable:
            if purpose is Purpose.RENEWAL:
                return self._cookies.return_without_token(to)
            return PlainTextResponse(PROVIDER_DOWN_MESSAGE, 503)

        response = RedirectResponse(url, 303)
        self._cookies.set(response, cookie, str(attempt), attempts.ATTEMPT_SECONDS)
        if purpose is Purpose.RENEWAL:
            self._cookies.set(response, PENDING_RENEWAL_COOKIE, "1", REMINDER_SECONDS)
        return response

    async def finish(self, request: Request, state: State) -> Response:
        """Handle the provider's response. Without a valid code, the visitor's token stays as it is."""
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
            return await self._ask_provider(request, to, Purpose.INTERACTIVE)
        if error or "code" not in query:
            return self._handle_refusal(
                state.purpose, to, error or "no_code", query.get("error_description", "")
            )
        return await self._sign_in(request, state.purpose, attempt.verifier, to)

    async def _without_attempt(self, request: Request, state: State) -> Response:
        """Handle a response that matches no attempt, as after a bookmark, in another browser, or after signing out.

        Its code may be somebody else's, and is never redeemed. But the provider probably has a session by now, so a new
        request needs no input. If that attempt is lost too, the browser does not keep cookies.
        """
        to = safe_return_path(state.to)
        if state.purpose is Purpose.RECOVERY:
            raise SignInRefused(NO_COOKIES, to)
        if state.purpose is Purpose.INTERACTIVE and "code" in request.query_params:
            return await self._ask_provider(request, to, Purpose.RECOVERY)
        return self._cookies.return_without_token(to)

    async def _sign_in(
        self, request: Request, purpose: Purpose, verifier: str, to: str
    ) -> Response:
        """Exchange the provider's code for a token, and go to the wanted page."""
        is_renewal = purpose is Purpose.RENEWAL
        try:
            tokens = await self._provider.redeem(request.query_params["code"], verifier)
            if not tokens.get("access_token"):
                error = str(tokens.get("error", "no_access_token"))
                return self._handle_refusal(
                    purpose, to, error, str(tokens.get("error_description") or "")
                )

            visitor = Visitor(tokens["access_token"], roles_claim=self._cookies.roles_claim)
            if is_renewal and visitor.sub != self._cookies.visitor(request).sub:
                return self._refuse_other_person(request, to)
            if visitor.has_expired(time.time()):  # the page would send the visitor here again
                return self._handle_refusal(purpose, to, "token_refused")

            api = Api(self._api, visitor, "en")
            mandates = [] if visitor.roles else (await api.get("mandates"))["items"]
            is_officer = bool(visitor.roles) or await _is_external_officer(api)
        except (ProviderUnavailable, Refused) as failure:
            if isinstance(failure, Refused) and failure.status == httpx.codes.UNAUTHORIZED:
                return self._handle_refusal(purpose, to, "token_refused")
            log.warning("sign_in_unavailable", error=type(failure.__cause__ or failure).__name__)
            return self._give_up(purpose, to, UNAVAILABLE)

        if is_download(to) and not is_renewal:
            to = download_offer_address(to, language_for(request, to))

        members = [mandate["member_id"] for mandate in mandates]
        page, member = self._page_and_member(request, visitor, members, to)

        response = RedirectResponse(page, 303)
        self._cookies.store_tokens(request, response, tokens, ends_with_browser=is_officer)
        self._cookies.set(response, ACTING_FOR_COOKIE, member)
        for name in request.cookies.keys() & {PENDING_RENEWAL_COOKIE, NEW_LOGIN_COOKIE}:
            response.delete_cookie(name)
        self._cookies.pause_renewals(response)
        return response

    def _refuse_other_person(self, request: Request, to: str) -> Response:
        """End the session after a renewal has shown that somebody else uses the browser.

        Otherwise one person's open form would be sent in the other's name.
        """
        response = self._cookies.return_without_token(to)
        if ACCESS_TOKEN_COOKIE in request.cookies:
            self._cookies.end_session(response)
        return response

    def _page_and_member(
        self, request: Request, visitor: Visitor, members: list[str], to: str
    ) -> tuple[str, str]:
        """Return the next page and the member to act for. A visitor with several members may have to choose first."""
        page = safe_return_path(to)
        member = request.cookies.get(ACTING_FOR_COOKIE, "")
        previous_visitor = self._cookies.visitor(request)

        # A visitor who chose to act in person keeps that choice if the same account signs in again.
        private_account = previous_visitor.sub if previous_visitor.is_private else None
        if private_account and private_account == visitor.sub:
            member = NO_MEMBER
        elif len(members) == 1:
            (member,) = members
        elif member not in members:
            member = linked_member(page) if linked_member(page) in members else ""

        if members and not member:
            page = member_choice_address(page)
        return page, member

    def _handle_refusal(
        self, purpose: Purpose, to: str, error: str, description: str = ""
    ) -> Response:
        """Log a refusal and give up, unless it only says that a renewal needs the visitor to do something."""
        if purpose is Purpose.RENEWAL and (error == "login_required" or error in NEEDS_INTERACTION):
            return self._cookies.return_without_token(to)

        reason = f"{error}: {description}" if description else error
        reason = "".join(char if char.isprintable() else " " for char in reason[:MAX_REASON_LENGTH])
        log.warning("sign_in_refused", reason=reason)
        return self._give_up(purpose, to, reason)

    def _give_up(self, purpose: Purpose, to: str, reason: str) -> Response:
        """Raise ``SignInRefused``. A renewal, which the visitor has not asked for, returns to its page instead."""
        if purpose is Purpose.RENEWAL:
            return self._cookies.return_without_token(to)
        raise SignInRefused(reason, to)


def _delete_unless_set(response: Response, cookie: str) -> None:
    """Delete the cookie of a finished attempt, unless a new attempt has just taken it."""
    if not any(line.startswith(f"{cookie}=") for line in response.headers.getlist("set-cookie")):
        response.delete_cookie(cookie)


async def _is_external_officer(api: Api) -> bool:
    """Check whether the visitor was appointed for one case. The token of such an officer has no roles."""
    if api.visitor.is_remembered:  # the provider remembers no officer's device
        return False
    try:
        return bool((await api.get("officers/self")).get("only_case"))
    except Refused as refusal:
        if refusal.status == httpx.codes.NOT_FOUND:
            return False
        raise

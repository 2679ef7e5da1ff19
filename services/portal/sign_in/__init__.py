"""Signs visitors in and out with the association's OpenID Connect provider.

The access token is the session. It is in a cookie that scripts cannot read, so the pages need no database and no secret.
After half of its lifetime, the next page silently asks the provider for a new token. The cookie outlives the token, so
this also works after a break. An officer's cookie ends with the browser.
"""

import time

import httpx
from starlette.middleware import Middleware
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from services.portal.api import Visitor
from services.portal.sign_in.attempts import State
from services.portal.sign_in.cookies import (
    ACCESS_TOKEN_COOKIE,
    ACTING_FOR_COOKIE,
    CALLBACK_PATH,
    SIGN_OUT_PATH,
    SessionCookies,
)
from services.portal.sign_in.flow import SignInFlow
from services.portal.sign_in.provider import IdentityProvider, ProviderUnavailable
from services.portal.sign_in.renewal import STATUS_PATH, Renewal
from services.portal.sign_in.sign_out import SignOut

__all__ = ["ACCESS_TOKEN_COOKIE", "ACTING_FOR_COOKIE", "SignIn"]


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
        self.is_own_provider = self._provider.is_own

        self._cookies = SessionCookies(is_secure=url.startswith("https:"), roles_claim=roles_claim)
        self._flow = SignInFlow(self._provider, self._cookies, api)
        self._sign_out = SignOut(self._provider, self._cookies)
        self.renewal = Renewal(self._cookies, is_own_provider=self.is_own_provider)

    def routes(self, *middleware: Middleware) -> list[Route]:
        """Return the routes. ``middleware`` wraps the route that raises ``SignInRefused``."""
        return [
            Route("/sign-in", self._flow.start),
            Route(STATUS_PATH, self.renewal.status),
            Route(CALLBACK_PATH, self._callback, middleware=middleware),
            Route(SIGN_OUT_PATH, self._sign_out.start),
        ]

    async def _callback(self, request: Request) -> Response:
        """Handle the provider's response. After a sign-out, it has no state."""
        state = State.parse(request.query_params.get("state", ""))
        if not state.nonce:
            return self._sign_out.finish(request)
        return await self._flow.finish(request, state)

    def visitor(self, request: Request) -> Visitor:
        """Read the visitor from a request's cookies. Without an unexpired token, the visitor is anonymous."""
        visitor = self._cookies.visitor(request)
        return visitor if visitor.token and not visitor.has_expired(time.time()) else Visitor()

    def act_for(self, response: Response, member_id: str) -> None:
        """Let the visitor act for a member from now on, or for itself (``none``)."""
        self._cookies.set(response, ACTING_FOR_COOKIE, member_id)

    async def is_possible(self) -> bool:
        """Check whether the provider answers."""
        try:
            await self._provider.discover()
        except ProviderUnavailable:
            return False
        return True

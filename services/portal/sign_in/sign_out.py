"""Ends the visitor's session with the pages and with the provider."""

from contextlib import suppress

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from services.portal.return_addresses import (
    SIGNED_OUT_PAGE,
    language_for,
    safe_return_path,
)
from services.portal.sign_in import attempts
from services.portal.sign_in.cookies import (
    AFTER_SIGN_OUT_COOKIE,
    CALLBACK_PATH,
    DEVICE_COOKIE,
    ID_TOKEN_COOKIE,
    NEW_LOGIN_COOKIE,
    SESSION_COOKIE,
    SessionCookies,
)
from services.portal.sign_in.provider import (
    IdentityProvider,
    ProviderUnavailable,
)

SIGN_OUT_SECONDS = 600


class SignOut:
    """The way to the provider's sign-out, and back."""

    def __init__(self, provider: IdentityProvider, cookies: SessionCookies) -> None:
        self._provider = provider
        self._cookies = cookies

    async def start(self, request: Request) -> Response:
        """End our session, and send the visitor to the provider to end its own. If that is not possible, say so."""
        to = safe_return_path(request.query_params.get("to", "/"))
        url = None
        with suppress(ProviderUnavailable):
            url = await self._provider.sign_out_url(request.cookies.get(ID_TOKEN_COOKIE, ""))

        if url:
            response = RedirectResponse(url, 303)
            next_page = attempts.encode_address(to)
            self._cookies.set(
                response, AFTER_SIGN_OUT_COOKIE, next_page, SIGN_OUT_SECONDS, CALLBACK_PATH
            )
        else:
            response = RedirectResponse(f"/{language_for(request, to)}/{SIGNED_OUT_PAGE}", 303)
            if self._provider.is_own:
                response.delete_cookie(SESSION_COOKIE, self._provider.path)
                response.delete_cookie(DEVICE_COOKIE, self._provider.path)

        self._cookies.end_session(response)
        return response

    def finish(self, request: Request) -> Response:
        """Handle a response without a state, which the provider sends when it has ended its session."""
        to = attempts.decode_address(request.cookies.get(AFTER_SIGN_OUT_COOKIE, ""))
        if to and "error" in request.query_params:
            return RedirectResponse(f"/{language_for(request, to)}/{SIGNED_OUT_PAGE}", 303)

        response = self._cookies.return_without_token(to)
        if to:
            response.delete_cookie(AFTER_SIGN_OUT_COOKIE, CALLBACK_PATH)
            response.delete_cookie(NEW_LOGIN_COOKIE)
        return response

"""The page where officers print 2FA recovery codes, or issue a reset code to a colleague who has lost their phone.

Both actions require a TOTP code, so a stolen session is not enough. No code is generated until the membership service
has accepted the request to notify all officers.
"""

from collections.abc import Mapping
from datetime import UTC, datetime
from functools import partial
from typing import Any
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import Route

from services.portal.api import Api, Refused, Visitor
from services.portal.languages import LANGUAGES
from services.portal.web.error_pages import error_page
from services.portal.web.form_data import SIGN_IN_FORM, read_form
from services.portal.web.i18n import _l
from services.portal.web.page import Page, require_same_origin
from services.portal.web.refusals import message_of
from services.signin.authenticators import AuthenticatorOwner, AuthenticatorStore
from services.signin.layout import PageLayout, in_language
from services.signin.protocol import PREFIX, Provider
from services.signin.totp import Authenticator, TooManyTotpFailures, WrongTotpCode
from shared.kernel.codes import in_groups

OfficerJson = Mapping[str, Any]
"""An officer as the API returns it."""

WRONG = _l("This code is wrong or has been used. Wait for the next one in your app.")
BLOCKED = _l("Too many wrong codes. Please try again tomorrow.")
NO_APP = _l(
    "This colleague has no authenticator app and needs no code. They set one up at their next sign-in."
)
NO_COLLEAGUE = _l("Choose a colleague who is in office.")


async def report_2fa_action(api: Api, action: str, colleague: OfficerJson | None = None) -> None:
    """Report the caller's 2FA action to the membership service, which notifies all officers.

    Raise ``Refused`` if the API call fails.
    """
    body = {"what": action}
    if colleague:
        body["officer_id"] = colleague["id"]
    await api.send("POST", "officers/self/codes", json=body)


def holder_of(officer: OfficerJson) -> AuthenticatorOwner:
    """Convert an officer from the API to the ``AuthenticatorOwner`` that identifies the officer's authenticator app."""
    return AuthenticatorOwner(officer["sub"], officer["account"], officer["departures"])


class RecoveryCodesPage:
    """The web page for an officer's 2FA recovery codes and for reset codes for colleagues.

    ``apps`` stores the officers' authenticator apps; an officer may have none.
    """

    def __init__(self, provider: Provider, apps: AuthenticatorStore, layout: PageLayout) -> None:
        self._provider = provider
        self._apps = apps
        self._layout = layout

    def routes(self, *, has_2fa: bool) -> list[Route]:
        """Return the page's routes for both languages.

        If ``has_2fa`` is false, 2FA is disabled and the page only says that there are no codes.
        """
        return [
            Route(
                f"{PREFIX}/{language}/codes",
                in_language(language, partial(self._serve, has_2fa)),
                methods=["GET", "POST"],
            )
            for language in LANGUAGES
        ]

    async def _serve(self, has_2fa: bool, request: Request) -> Response:
        """Show the 2FA recovery page. A POST issues new recovery codes for the visitor or, if a colleague is chosen, a
        code with which that colleague can replace their authenticator app.
        """
        async with read_form(request, SIGN_IN_FORM) as form:
            totp_code = str(form.get("number", ""))
            colleague_id = form.get("colleague")

        person = await self._provider.signed_in(request)
        if not person:
            return RedirectResponse(f"/sign-in?{urlencode({'to': request.url.path})}", 303)

        page = await self._layout.page_for(request, Visitor(await self._provider.token_of(person)))
        api = page.connection
        try:
            caller = await api.get("officers/self")
            officers = (await api.get("officers?limit=200"))["items"] if api.visitor.roles else []
        except Refused as refused:
            return error_page(page, refused)
        authenticator = self._apps.find(holder_of(caller)) if has_2fa else None
        colleagues = [
            officer
            for officer in officers
            if officer["status"] != "left" and officer["id"] != caller["id"]
        ]

        status = 200
        error = ""
        if authenticator and request.method == "POST":
            try:
                require_same_origin(request, page.site.url)
                if colleague_id is None:
                    return await self._print_recovery_codes(page, caller, totp_code)
                colleague = next(
                    (officer for officer in colleagues if officer["id"] == colleague_id), None
                )
                return await self._issue_reset_code(page, caller, totp_code, colleague)
            except Refused as refused:
                status = refused.status
                error = message_of(refused)

        codes_left = len(authenticator.printed) if authenticator else None
        return await page.render(
            "signin/recovery_codes.html",
            status,
            left=codes_left,
            others=colleagues,
            chosen=colleague_id,
            error=error,
        )

    async def _print_recovery_codes(
        self, page: Page, caller: OfficerJson, totp_code: str
    ) -> Response:
        self._confirm_with_totp(caller, totp_code)
        await report_2fa_action(page.connection, "printed")

        codes = self._apps.generate_recovery_codes(holder_of(caller), self._require_app(caller))
        now = datetime.fromtimestamp(self._apps.clock(), UTC)
        return await page.render(
            "signin/recovery_sheet.html", codes=list(map(in_groups, codes)), own=caller, now=now
        )

    async def _issue_reset_code(
        self, page: Page, caller: OfficerJson, totp_code: str, colleague: OfficerJson | None
    ) -> Response:
        if colleague is None:
            raise _page_error(422, NO_COLLEAGUE)
        self._require_app(colleague)
        self._confirm_with_totp(caller, totp_code)

        await report_2fa_action(page.connection, "given", colleague)
        code = self._apps.generate_reset_code(
            holder_of(colleague), self._require_app(colleague), given_by=caller["account"]
        )
        return await page.render(
            "signin/reset_code.html", code=in_groups(code), colleague=colleague
        )

    def _confirm_with_totp(self, caller: OfficerJson, totp_code: str) -> None:
        try:
            self._apps.consume_totp(holder_of(caller), self._require_app(caller), totp_code)
        except WrongTotpCode:
            raise _page_error(422, WRONG) from None
        except TooManyTotpFailures:
            raise _page_error(429, BLOCKED) from None

    def _require_app(self, officer: OfficerJson) -> Authenticator:
        """Load the officer's current authenticator app, or raise ``Refused`` if there is none.

        Call this again after each API call, because concurrent requests may have changed the app.
        """
        app = self._apps.find(holder_of(officer))
        if app is None:
            raise _page_error(409, NO_APP)
        return app


def _page_error(status: int, message: str) -> Refused:
    return Refused(status, {"title": str(message)})

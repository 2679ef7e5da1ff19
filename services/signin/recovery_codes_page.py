"""The page where officers print 2FA recovery codes, or issue a reset code to a colleague who has lost their phone.

Both actions require a TOTP code, so a stolen session is not enough. No code is generated until the membership service
has accepted the request to notify all officers.
"""

from collections.abc import Mapping
from datetime import UTC, datetime
from functools import partial
from typing import Any
from urllib.parse import urlencode

import httpx
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import Route

from services.portal.api import Api, Refused, Visitor
from services.portal.app import check_site
from services.portal.words import LANGUAGES
from services.signin.authenticators import AuthenticatorStore, Holder
from services.signin.frame import PageLayout
from services.signin.protocol import PREFIX, Provider
from services.signin.totp import Authenticator, TooManyTotpFailures, WrongTotpCode
from shared.kernel.codes import in_groups
from shared.kernel.text import Text

Officer = Mapping[str, Any]
"""An officer as the API returns it."""

WRONG = Text(
    "数字不正确或已使用。请等应用显示新的数字后再输入。",
    "This number is wrong or was used before. Wait for the next one in your app.",
)
BLOCKED = Text(
    "错误次数过多，请明天再试。", "Too many numbers were wrong. Please try again tomorrow."
)
NO_APP = Text(
    "该官员目前没有验证器应用，不需要代码，下次登录时即可设置。",
    "This officer has no app and needs no code. The next sign-in sets one up.",
)
NO_COLLEAGUE = Text("请选择一位在任的同事。", "Choose a colleague who is in office.")


async def report_2fa_action(api: Api, what: str, colleague: Officer | None = None) -> None:
    """Report the caller's 2FA action to the membership service, which notifies all officers.

    Raise ``Refused`` if the API call fails.
    """
    await api.send(
        "POST",
        "officers/self/codes",
        json={"what": what} | ({"officer_id": colleague["id"]} if colleague else {}),
    )


def holder_of(officer: Officer) -> Holder:
    """Convert an officer from the API to the ``Holder`` that identifies the officer's authenticator app."""
    return Holder(officer["sub"], officer["account"], officer["departures"])


class RecoveryCodesPage:
    """The web page for an officer's 2FA recovery codes and for reset codes for colleagues.

    ``http`` is a client for the API, and ``url`` is the installation's public URL. ``apps`` stores the officers'
    authenticator apps; an officer may have none.
    """

    def __init__(
        self,
        provider: Provider,
        apps: AuthenticatorStore,
        http: httpx.AsyncClient,
        url: str,
        frame: PageLayout,
    ) -> None:
        self._provider = provider
        self._apps = apps
        self._http = http
        self._url = url
        self._frame = frame

    def routes(self, *, has_numbers: bool) -> list[Route]:
        """Return the page's routes for both languages.

        If ``has_numbers`` is false, 2FA is disabled and the page only says that there are no codes.
        """
        return [
            Route(
                f"{PREFIX}/{known}/codes",
                partial(self._serve, known, has_numbers),
                methods=["GET", "POST"],
            )
            for known in LANGUAGES
        ]

    async def _serve(self, language: str, has_numbers: bool, request: Request) -> Response:
        async with request.form() as form:
            number, chosen = str(form.get("number", "")), form.get("colleague")
        person = await self._provider.signed_in(request)
        if not person:
            return RedirectResponse(f"/sign-in?{urlencode({'to': request.url.path})}", 303)
        api = Api(self._http, Visitor(await self._provider.token_of(person)), language)
        render = await self._frame.renderer(api, "/codes")
        try:
            own = await api.get("officers/self")
            everybody = (await api.get("officers?limit=200"))["items"] if api.visitor.roles else []
        except Refused as refused:
            return render("refused", refused.status, refusal=refused)
        app = self._apps.find(holder_of(own))
        if app is None or not has_numbers:
            return render("codes", 200, left=None)
        others = [o for o in everybody if o["status"] != "left" and o["id"] != own["id"]]
        show = partial(render, "codes", others=others, chosen=chosen, left=len(app.printed))
        if request.method != "POST":
            return show(200)
        try:
            check_site(request)
            if chosen is None:
                made = await self._print(api, own, number)
            else:
                colleague = next((one for one in others if one["id"] == chosen), None)
                made = await self._issue_reset_code(api, own, number, colleague)
        except Refused as refused:
            return show(refused.status, refusal=refused)
        return show(200, **made)

    async def _print(self, api: Api, own: Officer, number: str) -> dict[str, Any]:
        self._confirm(api, own, number)
        await report_2fa_action(api, "printed")
        codes = self._apps.generate_recovery_codes(holder_of(own), self._app_of(api, own))
        now = datetime.fromtimestamp(self._apps.clock(), UTC).isoformat()
        return {"sheet": list(map(in_groups, codes)), "own": own, "url": self._url, "now": now}

    async def _issue_reset_code(
        self, api: Api, own: Officer, number: str, colleague: Officer | None
    ) -> dict[str, Any]:
        if colleague is None:
            raise _page_error(api, 422, NO_COLLEAGUE)
        self._app_of(api, colleague)
        self._confirm(api, own, number)
        await report_2fa_action(api, "given", colleague)
        code = self._apps.generate_reset_code(holder_of(colleague), self._app_of(api, colleague))
        return {"code": in_groups(code), "colleague": colleague}

    def _confirm(self, api: Api, own: Officer, number: str) -> None:
        try:
            self._apps.consume_totp(holder_of(own), self._app_of(api, own), number)
        except WrongTotpCode:
            raise _page_error(api, 422, WRONG) from None
        except TooManyTotpFailures:
            raise _page_error(api, 429, BLOCKED) from None

    def _app_of(self, api: Api, officer: Officer) -> Authenticator:
        """Load the officer's current authenticator app, or raise ``Refused`` if there is none.

        Call this again after each API call, because concurrent requests may have changed the app.
        """
        app = self._apps.find(holder_of(officer))
        if app is None:
            raise _page_error(api, 409, NO_APP)
        return app


def _page_error(api: Api, status: int, why: Text) -> Refused:
    return Refused(status, {"title": why.zh if api.language == "zh" else why.en})

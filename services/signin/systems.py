"""The page where a representative connects the unit's own systems, such as its office software, to the API.

A system has client credentials from this provider and a mandate (an authorization) in the member register. The mandate
alone determines what the credentials allow, so ending the mandate is enough to revoke access. *Disconnect* leads to the
portal's form, which also asks which webhooks stop.
"""

import re
import secrets
import time
from collections.abc import Sequence
from datetime import UTC, datetime
from hashlib import sha256
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

import httpx
from starlette.datastructures import FormData
from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import Route

from services.portal.api import Api, Refused, Visitor
from services.portal.client.models import Named
from services.portal.languages import LANGUAGES
from services.portal.web.error_pages import error_page
from services.portal.web.form_data import SIGN_IN_FORM, read_form
from services.portal.web.i18n import _l
from services.portal.web.page import require_same_origin
from services.portal.web.refusals import message_of
from services.signin.layout import PageLayout, in_language
from services.signin.protocol import PREFIX, SYSTEM_PREFIX, Provider
from services.signin.signer import Signer

CREDENTIAL_SECONDS = 100 * 365 * 24 * 3600
"""Lifetime of a system's client secret, in effect unlimited.

Access ends with the system's mandate. A separate expiry date would stop a system without warning.
"""

SYSTEM_ENDED = _l("This system was disconnected. Open the page again to connect another.")

BUTTONS = {"allow": True, "limit": False}
"""The buttons shown for each system, and whether the system reads everything afterwards."""


class LastUseTracker:
    """Tracks when each system last obtained a token, as the modification time of a file in ``folder``.

    If ``folder`` is None, the times are held in memory.
    """

    def __init__(self, folder: Path | None) -> None:
        self._folder = folder
        self._in_memory: dict[str, float] = {}

    def add(self, system: str) -> None:
        """Record that the system has just obtained a token."""
        if self._folder is None:
            self._in_memory[system] = time.time()
        else:
            self._folder.mkdir(exist_ok=True)
            (self._folder / system).touch()

    def last(self, system: str) -> datetime | None:
        """Return when the system last obtained a token, or None if it never has.

        ``system`` can be any ``sub`` from the member register, so it is not necessarily a safe file name.
        """
        used_at = self._in_memory.get(system)
        if self._folder and re.fullmatch(f"{SYSTEM_PREFIX}[0-9a-f]+", system):
            file = self._folder / system
            used_at = file.stat().st_mtime if file.exists() else None
        return datetime.fromtimestamp(used_at, UTC) if used_at else None


class ConnectedSystems:
    """Serves the page for managing a unit's connected systems, and checks their mandates when they request tokens.

    ``http`` is a client for the API, which enforces the signed-in user's permissions.
    """

    def __init__(
        self,
        provider: Provider,
        signer: Signer,
        http: httpx.AsyncClient,
        url: str,
        layout: PageLayout,
    ) -> None:
        self._provider = provider
        self._signer = signer
        self._http = http
        self._url = url
        self._layout = layout
        self._uses = LastUseTracker(signer.folder / "systems" if signer.folder else None)

    def routes(self) -> list[Route]:
        """Return the page's routes for both languages."""
        path = "systems/{member}"
        return [
            Route(
                f"{PREFIX}/{language}/{path}",
                in_language(language, self._serve),
                methods=["GET", "POST"],
            )
            for language in LANGUAGES
        ]

    async def admit(self, system: str) -> str:
        """If a member has authorized the client id ``system``, record its use and return it. Otherwise return ""."""
        if not system:
            return ""

        api = Api(self._http, Visitor(await self._provider.token_of(system)), "en")
        try:
            mandates = (await api.get("mandates"))["items"]
        except Refused:
            raise HTTPException(503) from None
        if not mandates:
            return ""

        self._uses.add(system)
        return system

    async def _serve(self, request: Request) -> Response:
        """Show the unit's connected systems. On POST, apply a system's button, or else connect a new system.

        A new system's credentials are shown on their own page. A rejected POST shows the list with the error.
        """
        person = await self._provider.signed_in(request)
        page_path = request.url.path
        if not person:
            return RedirectResponse(f"/sign-in?{urlencode({'to': page_path})}", 303)

        member_id = quote(request.path_params["member"], safe="")
        visitor = Visitor(await self._provider.token_of(person), member_id)
        page = await self._layout.page_for(request, visitor)
        api = page.connection
        member_path = f"members/{member_id}"

        refusal = None
        system_name = ""
        if request.method == "POST":
            async with read_form(request, SIGN_IN_FORM) as form:
                system_name = str(form.get("name", "")).strip()
                try:
                    require_same_origin(request, self._url)
                    if pressed := next((name for name in BUTTONS if name in form), None):
                        await _apply_button(api, member_path, pressed, str(form[pressed]))
                        return RedirectResponse(page_path, 303)
                    client_id, secret = await self._connect(api, member_path, system_name, form)
                    return await page.render(
                        "signin/credential.html",
                        client_id=client_id,
                        secret=secret,
                        token_endpoint=f"{self._url}{PREFIX}/token",
                    )
                except Refused as refused:
                    refusal = refused

        try:
            unit = await api.get(member_path)
            mandates = await _system_mandates(api, member_path)
        except Refused as refused:
            return error_page(page, refused)

        return await page.render(
            "signin/systems.html",
            refusal.status if refusal else 200,
            member_id=member_id,
            name=Named.model_validate(unit).name,
            systems=[
                {**mandate, "used_at": self._uses.last(mandate["subject"]["sub"])}
                for mandate in mandates
                if mandate["status"] != "ended"
            ],
            error=message_of(refusal) if refusal else "",
            typed=system_name,
            # An idempotency key, so that submitting the form twice connects only one system.
            key=secrets.token_urlsafe(16),
        )

    async def _connect(
        self, api: Api, member_path: str, name: str, form: FormData
    ) -> tuple[str, str]:
        """Give a new system a mandate and return its client id and secret. Raise ``Refused`` if the request is
        rejected.

        The id is derived from the form and the user, so submitting the form twice connects only one system.
        """
        seed = "\0".join([str(api.visitor.sub), member_path, str(form.get("key")), name])
        client_id = f"{SYSTEM_PREFIX}{sha256(seed.encode()).hexdigest()[:32]}"

        existing_mandates = [
            mandate
            for mandate in await _system_mandates(api, member_path)
            if mandate["subject"]["sub"] == client_id
        ]
        if any(mandate["status"] == "ended" for mandate in existing_mandates):
            raise Refused(409, {"title": str(SYSTEM_ENDED)})

        if not existing_mandates:
            await api.send(
                "POST",
                f"{member_path}/representatives",
                headers={"Idempotency-Key": client_id},
                json={
                    "kind": "machine",
                    "name": name,
                    "subject": {"sub": client_id},
                    "scopes": ["circulars"],
                },
            )
        return client_id, self._signer.sign_proof(client_id, CREDENTIAL_SECONDS)


async def _apply_button(api: Api, member_path: str, button: str, mandate_id: str) -> None:
    """Set how much a system can read, as the button says. Raise ``Refused`` if the API rejects it.

    An idempotency key makes a second click harmless.
    """
    body = {"reads_all": BUTTONS[button]}
    quoted_id = quote(mandate_id, safe="")
    headers = {"Idempotency-Key": f"{button}-{quoted_id}"}
    await api.send(
        "POST", f"{member_path}/representatives/{quoted_id}/reading", headers=headers, json=body
    )


async def _system_mandates(api: Api, member_path: str) -> Sequence[dict[str, Any]]:
    """Fetch all mandates that the unit has given to systems, including ended ones. Raise ``Refused`` on an API
    error.
    """
    mandates: list[dict[str, Any]] = []
    params: dict[str, Any] = {"limit": 200}
    while True:
        page = (await api.send("GET", f"{member_path}/representatives", params=params)).body
        mandates += (mandate for mandate in page["items"] if mandate["kind"] == "machine")
        if not page["next_cursor"]:
            return mandates
        params = {**params, "cursor": page["next_cursor"]}

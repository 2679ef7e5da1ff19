"""An installation whose officers sign in with e-mail and 2FA."""

import asyncio
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import httpx
import pytest

from deploy.demo.caller import Caller, path_of
from deploy.demo.member_list import invented_member_list
from deploy.trial.suite import EmbeddedSuite, prepare, serving
from services.portal.api import Visitor
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import Mailbox
from tests.support.postgres import TestPostgres
from tests.support.sign_in.authenticator import AuthenticatorApp
from tests.support.sign_in.oauth_client import (
    CHALLENGE,
    PORTAL,
    authorization_url,
    code_exchange_form,
    refresh_form,
)

LI, WANG, HE, HE_NEW, XU = (f"{n}@office.example" for n in ("li", "wang", "he", "he.ping", "xu"))
ANY_VERSION = {"If-Match": "*"}


@dataclass
class StaffedInstallation:
    """An installation with its mail server and its officers' authenticator apps."""

    postgres: TestPostgres
    patch: pytest.MonkeyPatch
    mails: Mailbox
    keys: Path
    apps: dict[str, AuthenticatorApp] = field(default_factory=dict)
    portals: dict[str, Any] = field(default_factory=dict)
    embedded: EmbeddedSuite = field(init=False)
    suite: Suite = field(init=False)

    @asynccontextmanager
    async def running(self, officers: str, *, is_demo: bool = False) -> AsyncIterator[None]:
        """Run the suite with ``officers`` as ``GONGYUE_OFFICERS``. With ``is_demo``, imported members get
        representatives.
        """
        self.patch.setenv("GONGYUE_OFFICERS", officers)
        self.patch.setenv("GONGYUE_ALLOWED_ORIGINS", PORTAL)
        self.patch.setenv("GONGYUE_SIGN_IN_ORIGINS", PORTAL)
        made = await asyncio.to_thread(
            prepare, self.postgres.server, port=0, keys=self.keys, is_demo=is_demo
        )
        self.embedded = made

        async def advance(days: int) -> None:
            await self.as_("clock", Role.OPERATOR).post("/v1/test-clock", {"days": days})

        async with serving(self.embedded), made.client() as http:
            self.suite = Suite(http, made.issuer, advance)
            yield

    def as_(self, sub: str, *roles: Role) -> Caller:
        return Caller(self.suite.http, self.suite.issuer.token(sub=sub, roles=roles))

    async def sign_in(self, address: str, transport: Any = None) -> Visitor | str:
        """Sign in by e-mail and return the signed-in ``Visitor``, or the error page's HTML if sign-in is rejected.

        An officer also sets up an authenticator app, or enters its next TOTP code.
        """
        url = self.embedded.url
        asked = f"/issuer/authorize?redirect_uri={url}/signed-in&code_challenge={CHALLENGE}&code_challenge_method=S256&ui_locales=en"
        async with httpx.AsyncClient(base_url=url, transport=transport, trust_env=False) as http:
            await http.post(asked, data={"address": address})
            subjects = (str(one["Subject"]) for one in reversed(self.mails.to(address)))
            code = next(subject[:9] for subject in subjects if subject[0].isdecimal())
            answer = await http.post(asked, data={"code": code})
            if 'name="number"' in answer.text:
                for secret in re.findall("<code>([A-Z2-7]{32})</code>", answer.text):
                    self.apps[address] = AuthenticatorApp(secret)
                await http.post(asked, data={"number": await self.apps[address].next_code()})
                answer = await http.get(asked)
            if not answer.is_redirect:
                return answer.text
            if transport is None:
                form = code_exchange_form(await http.get(authorization_url()))
                self.portals[address] = (await http.post("/issuer/token", data=form)).json()
            tokens = (await http.post("/issuer/token", data=code_exchange_form(answer))).json()
            return Visitor(tokens["access_token"])

    async def renewed_roles(self, address: str) -> object:
        """Refresh the token of a third-party portal's latest sign-in and return its roles, or None if the refresh is
        rejected.
        """
        answer = await self.suite.http.post(
            "/issuer/token", data=refresh_form(self.portals[address])
        )
        self.portals[address] = answer.json()
        return Visitor(answer.json()["access_token"]).roles if answer.is_success else None

    async def signed_in(self, address: str, transport: Any = None) -> Visitor:
        visitor = await self.sign_in(address, transport)
        assert isinstance(visitor, Visitor), visitor
        return visitor

    async def wait_for_email(self, address: str, *words: str) -> None:
        """Wait for an e-mail to ``address`` that contains all ``words``."""

        async def has_arrived() -> bool:
            bodies = (one.get_body(("plain",)) for one in self.mails.to(address))
            return any(body and all(w in body.get_content() for w in words) for body in bodies)

        await eventually(has_arrived)

    async def wait_for_status(self, caller: Caller, status: int, *paths: str) -> None:
        """Wait until a GET request to each of ``paths`` returns ``status``."""

        async def is_so() -> bool:
            return {(await caller.request("GET", f"/v1/{p}")).status_code for p in paths} == {
                status
            }

        await eventually(is_so)

    async def entry_of(self, address: str) -> dict[str, Any]:
        await self.wait_for_status(self.as_(address), 200, "officers/self")
        found: dict[str, Any] = await self.as_(address).get("/v1/officers/self")
        return found

    async def import_members(self) -> None:
        li, csv = self.as_(LI, Role.REGISTRAR), {"Content-Type": "text/csv"}
        job = await li.post("/v1/imports", content=invented_member_list(2), headers=csv, expect=202)

        async def is_done() -> bool:
            return bool((await li.get(path_of(job)))["status"] == "done")

        await eventually(is_done)

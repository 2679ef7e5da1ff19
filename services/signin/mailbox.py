"""Whether the association's mailbox refuses. Sign-in and notifications both send e-mail, and each learns it from the other."""

import asyncio
import time
from contextlib import suppress

import httpx

from services.portal.api import Api, Refused, Visitor
from services.portal.association import WAIT_SECONDS
from services.signin.signer import Signer
from shared.kernel.actor import Role
from shared.kernel.mailbox import MailboxFault

CACHE_SECONDS = 3
"""Longer than the gateway keeps a public answer."""

SIGN_IN = "sign-in"
"""The ``sub`` of the reports. It is no address, so it is nobody's."""


class KnownMailbox:
    """``is_refusing``: the same for every visitor. While the API is away, it follows the codes that were sent."""

    def __init__(self, signer: Signer, http: httpx.AsyncClient) -> None:
        self._signer = signer
        self._http = http
        self._old_at = float("-inf")
        self.is_refusing = False

    async def refresh(self) -> None:
        """Ask notifications, unless the answer is fresh."""
        if time.monotonic() < self._old_at:
            return
        self._old_at = old_at = time.monotonic() + CACHE_SECONDS
        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                found = await Api(self._http, Visitor(), "en").get("mailbox")
            if self._old_at == old_at:  # otherwise a code has shown more meanwhile
                self.is_refusing = found["is_refusing"]

    async def note(self, fault: MailboxFault | None) -> None:
        """Tell what the mailbox did with a code. None: it took it."""
        if fault is None and not self.is_refusing:
            return
        self.is_refusing, self._old_at = fault is not None, time.monotonic() + CACHE_SECONDS
        token = self._signer.token(sub=SIGN_IN, roles=[Role.OPERATOR])
        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                api = Api(self._http, Visitor(token), "en")
                await api.send("POST", "mailbox/reports", json={"fault": fault})

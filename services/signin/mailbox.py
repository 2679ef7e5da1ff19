"""Tracks whether the association's mail server is rejecting outgoing e-mail.

Sign-in and the notifications service both send e-mail, so they share this status through the API.
"""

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
"""How long the mailbox status is cached. This is longer than the gateway caches a public response."""

SUCCESS_REPORT_SECONDS = 600
"""How often an accepted code is reported while there is no alarm. An hour without an accepted e-mail can raise it."""

REPORTER_SUBJECT = "sign-in"
"""The ``sub`` claim of the token for mailbox reports. It is not an e-mail address, so it cannot belong to a person."""


class MailboxStatusCache:
    """The cached status of the association's outgoing mailbox.

    ``is_refusing`` is the same for every visitor. While the API is unavailable, it reflects the results of sending
    sign-in codes.
    """

    def __init__(self, signer: Signer, http: httpx.AsyncClient) -> None:
        self._signer = signer
        self._http = http
        self._expires_at = float("-inf")
        self._reported_at = float("-inf")
        self.is_refusing = False

    async def refresh(self) -> None:
        """Fetch the mailbox status from the notifications service, unless the cached value is still fresh."""
        if time.monotonic() < self._expires_at:
            return
        expires_at = time.monotonic() + CACHE_SECONDS
        self._expires_at = expires_at

        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                status = await Api(self._http, Visitor(), "en").get("mailbox")
            # A send attempt may have set a newer status meanwhile.
            if self._expires_at == expires_at:
                self.is_refusing = status["is_refusing"]

    async def report(self, fault: MailboxFault | None) -> None:
        """Report the result of sending a sign-in code to the notifications service. ``fault`` is None on success."""
        is_recent = time.monotonic() - self._reported_at < SUCCESS_REPORT_SECONDS
        if fault is None and not self.is_refusing and is_recent:
            return

        self._reported_at = time.monotonic()
        self.is_refusing = fault is not None
        self._expires_at = time.monotonic() + CACHE_SECONDS

        token = self._signer.token(sub=REPORTER_SUBJECT, roles=[Role.OPERATOR])
        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                api = Api(self._http, Visitor(token), "en")
                await api.send("POST", "mailbox/reports", json={"fault": fault})

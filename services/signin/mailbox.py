"""Tracks whether the association's mail server is rejecting outgoing e-mail.

Sign-in and the notifications service both send e-mail, so they share this status through the API.
"""

import asyncio
import time
from contextlib import suppress

import httpx

from services.portal.api import Api, Refused, Visitor
from services.portal.cached_value import WAIT_SECONDS, CachedValue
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
        self._is_refusing = CachedValue(
            initial=False, seconds=CACHE_SECONDS, retry_seconds=CACHE_SECONDS
        )
        self._reported_at = float("-inf")

    @property
    def is_refusing(self) -> bool:
        return self._is_refusing.value

    async def refresh(self) -> None:
        await self._is_refusing.refresh(self._read_status)

    async def _read_status(self) -> bool:
        status = await Api(self._http, Visitor(), "en").get("mailbox")
        return bool(status["is_refusing"])

    async def report(self, fault: MailboxFault | None) -> None:
        """Report the result of sending a sign-in code to the notifications service. ``fault`` is None on success."""
        is_recent = time.monotonic() - self._reported_at < SUCCESS_REPORT_SECONDS
        if fault is None and not self.is_refusing and is_recent:
            return

        self._reported_at = time.monotonic()
        self._is_refusing.store(fault is not None)

        token = self._signer.token(sub=REPORTER_SUBJECT, roles=[Role.OPERATOR])
        with suppress(Refused, TimeoutError):
            async with asyncio.timeout(WAIT_SECONDS):
                api = Api(self._http, Visitor(token), "en")
                await api.send("POST", "mailbox/reports", json={"fault": fault})

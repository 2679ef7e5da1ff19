"""A per-process SMTP connection pool. Hosted mail providers allow only a few concurrent connections."""

import asyncio
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from typing import NamedTuple

from aiosmtplib import SMTPException, SMTPResponseException, SMTPServerDisconnected

from shared.mail import MailConnection, classify_send_error, greeting_name
from shared.settings import parse_smtp_url

DEFAULT_CONNECTIONS = 3
"""Default size of the SMTP connection pool. Exchange Online allows three concurrent connections."""

TIMEOUT_SECONDS = 20
"""How long to wait for each answer. Only an e-mail that is not urgent waits longer, for the answer to its text."""

WAIT_SECONDS = 10
"""How long to wait for a free SMTP connection before giving up."""

IDLE_SECONDS = 5
"""How long an idle SMTP connection stays open. Idle connections count toward the provider's limit."""

TOO_MANY_CONNECTIONS = 432
BUSY_RETRY_DELAYS = (0.5, 1, 2)
"""Retry delays in seconds when the provider's connection limit is reached, for example by another process."""


class PoolBusy(SMTPException):
    """Raised when no SMTP connection became free in time. The mail server was not contacted."""


class _OutgoingEmail(NamedTuple):
    """The arguments of ``MailConnection.send``."""

    sender: str
    recipient: str
    email: bytes
    answer_seconds: float | None


class MailPool:
    """A pool of at most ``connections`` SMTP connections.

    Only urgent e-mail, for which a person waits, can use all of them, so it does not queue behind a bulk mailing.
    ``url`` is parsed by ``parse_smtp_url``, which raises ``ValueError`` if it is invalid. The host of ``public_url``
    is the name in the greeting.
    """

    def __init__(
        self,
        url: str,
        tls: ssl.SSLContext | None = None,
        connections: int = DEFAULT_CONNECTIONS,
        public_url: str = "",
    ) -> None:
        self._new_connection = partial(
            MailConnection,
            **parse_smtp_url(url),
            local_hostname=greeting_name(public_url),
            tls_context=tls,
            timeout=TIMEOUT_SECONDS,
        )
        self.bulk_connections = max(1, connections - 1)
        self._all_slots = asyncio.Semaphore(connections)
        self._bulk_slots = asyncio.Semaphore(self.bulk_connections)
        self._idle: dict[MailConnection, asyncio.TimerHandle] = {}

    async def send(
        self, sender: str, recipient: str, email: bytes, *, is_urgent: bool = False
    ) -> str:
        """Send an e-mail to one recipient and return the server's reply. Raise ``SMTPException`` or ``OSError`` on
        failure.
        """
        outgoing = _OutgoingEmail(sender, recipient, email, TIMEOUT_SECONDS if is_urgent else None)

        async with self._acquire_slot(is_urgent=is_urgent):
            for pause in BUSY_RETRY_DELAYS:
                try:
                    return await self._send(outgoing)
                except SMTPResponseException as rejection:
                    if rejection.code != TOO_MANY_CONNECTIONS:
                        raise
                await asyncio.sleep(pause)
            return await self._send(outgoing)

    async def check(self, sender: str) -> None:
        """Verify that the mail server accepts our credentials and this sender address.

        Raise ``SMTPException`` or ``OSError`` otherwise.
        """
        async with self._acquire_slot(is_urgent=False):
            self.close()
            async with self._new_connection() as connection:
                await connection.mail(sender)

    def close(self) -> None:
        """Close the connections that are not in use."""
        for connection in list(self._idle):
            self._discard(connection)

    @asynccontextmanager
    async def _acquire_slot(self, *, is_urgent: bool) -> AsyncIterator[None]:
        """Hold a connection slot for the duration of the block. Raise ``PoolBusy`` if none becomes free in time."""
        semaphores = [self._all_slots] if is_urgent else [self._bulk_slots, self._all_slots]
        held = []
        try:
            try:
                async with asyncio.timeout(WAIT_SECONDS):
                    for semaphore in semaphores:
                        await semaphore.acquire()
                        held.append(semaphore)
            except TimeoutError:
                raise PoolBusy("All connections to the mail server are in use.") from None
            yield
        finally:
            for semaphore in held:
                semaphore.release()

    async def _send(self, outgoing: _OutgoingEmail) -> str:
        """Send an e-mail on an idle connection if there is one, falling back to a new connection.

        A reused connection may be closed or exhausted: 163.com accepts only a few e-mails per connection. An e-mail
        whose text got no answer is not sent again here, because it may have arrived.
        """
        if self._idle:
            idle_connection, idle_timer = self._idle.popitem()
            idle_timer.cancel()
            try:
                return await self._send_on(idle_connection, outgoing)
            except (SMTPResponseException, SMTPServerDisconnected) as error:
                if not _ends_connection(error, outgoing.recipient):
                    raise

        return await self._send_on(self._new_connection(), outgoing)

    async def _send_on(self, connection: MailConnection, outgoing: _OutgoingEmail) -> str:
        """Send an e-mail on ``connection``, and put the connection in the idle pool if it is still usable."""
        try:
            if not connection.is_connected:
                await connection.connect()
            return await connection.send(*outgoing)
        except BaseException as error:
            if _ends_connection(error, outgoing.recipient):
                connection.close()
            raise
        finally:
            if connection.is_connected:
                loop = asyncio.get_running_loop()
                self._idle[connection] = loop.call_later(IDLE_SECONDS, self._discard, connection)

    def _discard(self, connection: MailConnection) -> None:
        self._idle.pop(connection).cancel()
        connection.close()


def _ends_connection(error: BaseException, recipient: str) -> bool:
    """Check whether the SMTP connection must be discarded after this error.

    The connection stays usable if the server rejected only one recipient or one message.
    """
    if not isinstance(error, SMTPResponseException):
        return True
    return error.code == TOO_MANY_CONNECTIONS or classify_send_error(error, recipient) is not None

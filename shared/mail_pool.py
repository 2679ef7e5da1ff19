"""The connections of one process to the mail server. Hosted mailboxes allow only a few at a time."""

import asyncio
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial

from aiosmtplib import SMTPException, SMTPResponseException, SMTPServerDisconnected

from shared.mail import MailConnection, fault_of
from shared.settings import mail_server

DEFAULT_CONNECTIONS = 3
"""Exchange Online allows three."""

TIMEOUT_SECONDS = 20
WAIT_SECONDS = 10
"""How long an e-mail waits for a free connection."""

IDLE_SECONDS = 5
"""An unused connection is then closed, because it counts toward the provider's limit."""

TOO_MANY_CONNECTIONS = 432
BUSY_PAUSES = (0.5, 1, 2)
"""Seconds before the next attempt if the provider's limit is reached, for example by another process."""


class PoolBusy(SMTPException):
    """No connection became free in time. The server was not asked."""


class MailPool:
    """Opens at most ``connections`` at a time. Only urgent e-mail can use all of them, so it does not wait behind a circular.

    ``url``: see ``mail_server``, which raises ValueError for a wrong one.
    """

    def __init__(
        self, url: str, tls: ssl.SSLContext | None = None, connections: int = DEFAULT_CONNECTIONS
    ) -> None:
        self._new_connection = partial(
            MailConnection, **mail_server(url), tls_context=tls, timeout=TIMEOUT_SECONDS
        )
        self.bulk_connections = max(1, connections - 1)
        self._all = asyncio.Semaphore(connections)
        self._bulk = asyncio.Semaphore(self.bulk_connections)
        self._idle: dict[MailConnection, asyncio.TimerHandle] = {}

    async def send(
        self, sender: str, recipient: str, email: bytes, *, is_urgent: bool = False
    ) -> str:
        """Send an e-mail to one address, and return the server's reply. Raises SMTPException and OSError."""
        async with self._place(is_urgent=is_urgent):
            for pause in BUSY_PAUSES:
                try:
                    return await self._send(sender, recipient, email)
                except SMTPResponseException as refusal:
                    if refusal.code != TOO_MANY_CONNECTIONS:
                        raise
                await asyncio.sleep(pause)
            return await self._send(sender, recipient, email)

    async def check(self, sender: str) -> None:
        """Sign in, and ask whether the server takes e-mail from this address. Raises SMTPException and OSError."""
        async with self._place(is_urgent=False):
            self.close()
            async with self._new_connection() as connection:
                await connection.mail(sender)

    def close(self) -> None:
        """Close the connections that are not in use."""
        for connection in list(self._idle):
            self._discard(connection)

    @asynccontextmanager
    async def _place(self, *, is_urgent: bool) -> AsyncIterator[None]:
        held = []
        try:
            try:
                async with asyncio.timeout(WAIT_SECONDS):
                    for limit in [self._all] if is_urgent else [self._bulk, self._all]:
                        await limit.acquire()
                        held.append(limit)
            except TimeoutError:
                raise PoolBusy("All connections to the mail server are in use.") from None
            yield
        finally:
            for limit in held:
                limit.release()

    async def _send(self, sender: str, recipient: str, email: bytes) -> str:
        """A used connection can be closed or spent: 163.com takes only a few e-mails on each. A new one then decides."""
        if self._idle:
            used, timer = self._idle.popitem()
            timer.cancel()
            try:
                return await self._send_on(used, sender, recipient, email)
            except (SMTPResponseException, SMTPServerDisconnected) as error:
                if not _ends_connection(error, recipient):
                    raise
        return await self._send_on(self._new_connection(), sender, recipient, email)

    async def _send_on(
        self, connection: MailConnection, sender: str, recipient: str, email: bytes
    ) -> str:
        try:
            if not connection.is_connected:
                await connection.connect()
            return await connection.send(sender, recipient, email)
        except BaseException as error:
            if _ends_connection(error, recipient):
                connection.close()
            raise
        finally:
            if connection.is_connected:
                later = asyncio.get_running_loop().call_later
                self._idle[connection] = later(IDLE_SECONDS, self._discard, connection)

    def _discard(self, connection: MailConnection) -> None:
        self._idle.pop(connection).cancel()
        connection.close()


def _ends_connection(error: BaseException, recipient: str) -> bool:
    """After a refusal of one recipient or one e-mail, the connection is still good."""
    if not isinstance(error, SMTPResponseException):
        return True
    return error.code == TOO_MANY_CONNECTIONS or fault_of(error, recipient) is not None

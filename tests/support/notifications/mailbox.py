"""A local SMTP server that stores the e-mails it receives."""

import asyncio
import re
import socket
import ssl
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from email import message_from_bytes, policy
from email.message import EmailMessage
from typing import Any

from aiosmtpd.smtp import SMTP, Envelope

from tests.support.ports import close_server

MAX_DATE_SKEW_SECONDS = 600
SPAM = "554 DT:SPM 163 smtp7"

CODE_IN_SUBJECT = re.compile(r"(\d{4} \d{4}|\d{6}) ")
"""The start of a subject that has a sign-in code, or the installer's verification code."""


class Mailbox:
    """An aiosmtpd handler that stores received e-mails and can simulate rejections and delays.

    ``refusals`` maps a sender or recipient address to an SMTP error reply; the key ``DATA`` applies to all e-mails.
    ``data_refusals`` has the replies to the text, by recipient. An e-mail with one of ``spam_words`` in its subject is
    refused as spam, once ``spam_after`` e-mails are accepted. ``url`` is the server's URL for the SMTP setting.
    ``limit`` is a number of e-mails, and the reply to every recipient once that many are accepted.
    ``greetings`` and ``senders`` collect the names in ``EHLO`` and the addresses in ``MAIL FROM``.

    The server confirms each e-mail after ``seconds``, and rejects those for which ``rejection_reason`` returns a
    reason. For addresses in ``slow_recipients``, the delay comes before the message is transmitted, so that a sender
    killed during the delay has delivered nothing.
    """

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self.refusals: dict[str, str] = {}
        self.data_refusals: dict[str, str] = {}
        self.spam_words: set[str] = set()
        self.spam_after = 0
        self.limit: tuple[int, str] | None = None
        self.greetings: set[str] = set()
        self.senders: set[str] = set()
        self.slow_recipients: set[str] = set()
        self.received: list[EmailMessage] = []
        self.url = ""
        self.attempts = 0

    async def handle_MAIL(
        self, _server: Any, session: Any, envelope: Envelope, address: str, options: Any
    ) -> str:
        self.attempts += 1
        self.greetings.add(session.host_name)
        self.senders.add(address)
        if address in self.refusals:
            return self.refusals[address]
        envelope.mail_from = address
        envelope.mail_options += options
        return "250 OK"

    async def handle_RCPT(
        self, _server: Any, _session: Any, envelope: Envelope, address: str, _options: Any
    ) -> str:
        if address in self.refusals:
            return self.refusals[address]
        if self.limit and len(self.received) >= self.limit[0]:
            return self.limit[1]
        if address in self.slow_recipients:
            await asyncio.sleep(self.seconds)
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Envelope) -> str:
        if refusal := self.refusals.get("DATA") or self.data_refusals.get(envelope.rcpt_tos[0]):
            return refusal
        assert isinstance(envelope.content, bytes)
        email = message_from_bytes(envelope.content, policy=policy.default)
        assert isinstance(email, EmailMessage)
        assert envelope.rcpt_tos == [email["To"]]
        is_spam = any(word in email["Subject"] for word in self.spam_words)
        if is_spam and len(self.received) >= self.spam_after:
            return SPAM
        if error := rejection_reason(email, envelope.content):
            return f"550 5.7.1 {error}"
        self.received.append(email)
        if email["To"] not in self.slow_recipients:
            await asyncio.sleep(self.seconds)
        return "250 OK, kept"

    def to(self, address: str) -> list[EmailMessage]:
        """Return the e-mails sent to ``address``, in order of arrival."""
        return [email for email in self.received if email["To"] == address]

    def latest_code(self, address: str) -> str:
        """Return the last one-time code sent to ``address``. Other e-mails may have arrived after it."""
        matches = (CODE_IN_SUBJECT.match(str(email["Subject"])) for email in self.to(address))
        codes = [match[1] for match in matches if match]
        assert codes, f"{address} has received no code"
        return codes[-1]


def rejection_reason(email: EmailMessage, content: bytes) -> str | None:
    """Return the reason why large providers would reject the e-mail or treat it as spam, or None if there is none."""
    if not email["Message-ID"]:
        return "Messages missing a valid Message-ID header are not accepted"
    if (
        not email["Date"]
        or abs(email["Date"].datetime.timestamp() - time.time()) > MAX_DATE_SKEW_SECONDS
    ):
        return "The Date is not the time at which the message was sent"
    if bool(email["List-Unsubscribe"]) != bool(email["List-Id"]):
        return "Incomplete mailing list headers"
    if b"?==?" in content:
        return "Invalid Subject header"
    return None


@asynccontextmanager
async def mailbox(
    seconds: float = 0,
    tls: ssl.SSLContext | None = None,
    listener: socket.socket | None = None,
    protocol: Callable[..., SMTP] = SMTP,
    handler: Callable[[float], Mailbox] = Mailbox,
    **options: Any,
) -> AsyncIterator[Mailbox]:
    """Run an SMTP server for the duration of the block, and yield the ``Mailbox`` that collects its e-mails.

    With ``tls``, the server uses implicit TLS. ``listener`` is its socket, by default a new one on a free port.
    ``options`` go to aiosmtpd, for example to require a password.
    """
    box = handler(seconds)
    loop = asyncio.get_running_loop()
    listener = listener or socket.create_server(("127.0.0.1", 0))
    server = await loop.create_server(
        lambda: protocol(box, hostname="mail.test", loop=loop, **options), sock=listener, ssl=tls
    )
    port = server.sockets[0].getsockname()[1]
    box.url = f"smtps://localhost:{port}" if tls else f"smtp://127.0.0.1:{port}"
    try:
        yield box
    finally:
        await close_server(server)

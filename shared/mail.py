"""SMTP client for sending notices and sign-in codes."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from aiosmtplib import (
    SMTP,
    SMTPAuthenticationError,
    SMTPDataError,
    SMTPException,
    SMTPRecipientRefused,
    SMTPRecipientsRefused,
    SMTPResponse,
    SMTPResponseException,
    SMTPSenderRefused,
)

from shared.kernel.mailbox import (
    WRONG_PASSWORD,
    MailboxFault,
    classify_smtp_error,
    decode_smtp_reply,
)

_DEFAULT_FAULT_BY_ERROR: dict[type, MailboxFault | None] = {
    SMTPAuthenticationError: MailboxFault.PASSWORD,
    SMTPSenderRefused: MailboxFault.SENDER,
    SMTPRecipientRefused: None,
    SMTPDataError: None,
}


class PasswordNeedsTls(SMTPException):
    """Raised when the mail server offers no TLS, so the password would be sent in clear text."""

    def __init__(self) -> None:
        super().__init__(
            "NOTIFICATIONS_SMTP_URL has a password, which is only sent over TLS, and the mail server does not offer STARTTLS."
            " Use smtps://, or a server that needs no password"
        )


class MailConnection(SMTP):
    """An SMTP connection that authenticates only over TLS and decodes server replies in Chinese encodings."""

    async def connect(self, **options: Any) -> SMTPResponse:
        """Connect, start TLS and authenticate."""
        with _readable_errors():
            return await super().connect(**options)

    async def login(self, *credentials: Any, **options: Any) -> SMTPResponse:
        """Authenticate with the mail server. Raise ``PasswordNeedsTls`` if the connection is not encrypted.

        No further method is tried after a 535 reply, because providers disconnect on the next attempt. CRAM-MD5 is
        tried last, because some servers offer it and then reject the correct password with 535.
        """
        if self.get_transport_info("sslcontext") is None:
            raise PasswordNeedsTls
        if self.is_ehlo_or_helo_needed:
            await self.ehlo()

        supported = {
            "plain": self.auth_plain,
            "login": self.auth_login,
            "cram-md5": self.auth_crammd5,
        }
        methods = [method for name, method in supported.items() if name in self.server_auth_methods]
        for method in methods:
            try:
                return await method(*credentials, **options)
            except SMTPAuthenticationError as rejection:
                if (
                    rejection.code == WRONG_PASSWORD
                    or method is methods[-1]
                    or not self.is_connected
                ):
                    raise
        raise SMTPException("The mail server does not support password authentication.")

    async def mail(self, *arguments: Any, **options: Any) -> SMTPResponse:
        """Send the SMTP ``MAIL FROM`` command."""
        with _readable_errors():
            return await super().mail(*arguments, **options)

    async def send(self, sender: str, recipient: str, email: bytes) -> str:
        """Send an e-mail to one recipient and return the server's reply. Raise ``SMTPException`` or ``OSError`` on
        failure.
        """
        with _readable_errors():
            try:
                _, reply = await self.sendmail(sender, [recipient], email)
            except SMTPRecipientsRefused as rejection:
                raise rejection.recipients[0] from None
        return decode_smtp_reply(reply)


@contextmanager
def _readable_errors() -> Iterator[None]:
    try:
        yield
    except SMTPResponseException as error:
        error.message = decode_smtp_reply(error.message)
        error.args = (error.code, error.message, *error.args[2:])
        raise


def loggable_reason(error: Exception) -> str:
    """Return a description of a mail error that is safe to log.

    This is usually just the class name, because messages from servers and libraries can contain an e-mail address.
    """
    return str(error) if isinstance(error, PasswordNeedsTls) else type(error).__name__


def classify_send_error(error: Exception, recipient: str) -> MailboxFault | None:
    """Classify a send error as a problem with our own mail account or server.

    Return None if the error concerns only one recipient or one message.
    """
    if not isinstance(error, SMTPResponseException):
        return MailboxFault.PASSWORD if isinstance(error, PasswordNeedsTls) else MailboxFault.AWAY

    # Third parties choose the recipient address and the server may echo it, so strip it before matching keywords.
    reply_text = re.sub(re.escape(recipient), "", error.message, flags=re.IGNORECASE)
    return classify_smtp_error(
        error.code, reply_text, _DEFAULT_FAULT_BY_ERROR.get(type(error), MailboxFault.AWAY)
    )


def is_before_recipient(error: Exception) -> bool:
    """Check whether a send error is unrelated to the recipient's address and the message content."""
    return not isinstance(error, SMTPRecipientRefused | SMTPDataError)

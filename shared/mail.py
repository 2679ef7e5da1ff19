"""Connections to the mail server, which takes notices and codes to sign in."""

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

from shared.kernel.mailbox import WRONG_PASSWORD, MailboxFault, decoded, fault_in

_AT_STEP: dict[type, MailboxFault | None] = {
    SMTPAuthenticationError: MailboxFault.PASSWORD,
    SMTPSenderRefused: MailboxFault.SENDER,
    SMTPRecipientRefused: None,
    SMTPDataError: None,
}


class PasswordNeedsTls(SMTPException):
    """The mail server offers no encryption, so that everyone on the way could read the password."""

    def __init__(self) -> None:
        super().__init__(
            "NOTIFICATIONS_SMTP_URL has a password, which is only sent over TLS, and the mail server does not offer STARTTLS."
            " Use smtps://, or a server that needs no password"
        )


class MailConnection(SMTP):
    """A connection that signs in only if it is encrypted, and understands replies in Chinese encodings."""

    async def connect(self, **options: Any) -> SMTPResponse:
        """Connect, start TLS and sign in."""
        with _readable_errors():
            return await super().connect(**options)

    async def login(self, *credentials: Any, **options: Any) -> SMTPResponse:
        """Sign in. Raises PasswordNeedsTls.

        It stops at the first 535, because providers hang up at the next attempt. CRAM-MD5 comes last, because some servers offer
        it and then answer 535 to the right password.
        """
        if self.get_transport_info("sslcontext") is None:
            raise PasswordNeedsTls
        if self.is_ehlo_or_helo_needed:
            await self.ehlo()
        known = {"plain": self.auth_plain, "login": self.auth_login, "cram-md5": self.auth_crammd5}
        methods = [method for name, method in known.items() if name in self.server_auth_methods]
        for method in methods:
            try:
                return await method(*credentials, **options)
            except SMTPAuthenticationError as refusal:
                if refusal.code == WRONG_PASSWORD or method is methods[-1] or not self.is_connected:
                    raise
        raise SMTPException("The mail server offers no way to sign in with a password.")

    async def mail(self, *arguments: Any, **options: Any) -> SMTPResponse:
        """Name the sender."""
        with _readable_errors():
            return await super().mail(*arguments, **options)

    async def send(self, sender: str, recipient: str, email: bytes) -> str:
        """Send an e-mail to one address, and return the server's reply. Raises SMTPException and OSError."""
        with _readable_errors():
            try:
                _, reply = await self.sendmail(sender, [recipient], email)
            except SMTPRecipientsRefused as refusal:
                raise refusal.recipients[0] from None
        return decoded(reply)


@contextmanager
def _readable_errors() -> Iterator[None]:
    try:
        yield
    except SMTPResponseException as error:
        error.message = decoded(error.message)
        error.args = (error.code, error.message, *error.args[2:])
        raise


def reason_of(error: Exception) -> str:
    """What the log says about a fault. The words of others can contain an address."""
    return str(error) if isinstance(error, PasswordNeedsTls) else type(error).__name__


def fault_of(error: Exception, recipient: str) -> MailboxFault | None:
    """What an error of sending says about our own mailbox. None if it is about one recipient or one e-mail."""
    if not isinstance(error, SMTPResponseException):
        return MailboxFault.PASSWORD if isinstance(error, PasswordNeedsTls) else MailboxFault.AWAY
    # Strangers choose the address, and so the words of a server that repeats it.
    words = re.sub(re.escape(recipient), "", error.message, flags=re.IGNORECASE)
    return fault_in(error.code, words, _AT_STEP.get(type(error), MailboxFault.AWAY))


def is_before_recipient(error: Exception) -> bool:
    """Whether the error cannot have been caused by the recipient's address or by the content."""
    return not isinstance(error, SMTPRecipientRefused | SMTPDataError)

"""Connections to the mail server, which takes notices and codes to sign in."""

import re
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

from shared.kernel.mailbox import MailboxFault, fault_in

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
    """A connection that signs in only if it is encrypted."""

    async def login(self, *credentials: Any, **options: Any) -> SMTPResponse:
        """Sign in. Raises PasswordNeedsTls."""
        if self.get_transport_info("sslcontext") is None:
            raise PasswordNeedsTls
        return await super().login(*credentials, **options)


def reason_of(fault: Exception) -> str:
    """What the log says about a fault. The words of others can contain an address."""
    return str(fault) if isinstance(fault, PasswordNeedsTls) else type(fault).__name__


def fault_of(error: Exception, recipient: str) -> MailboxFault | None:
    """What an error of sending says about our own mailbox. None if it is about one recipient or one e-mail."""
    if isinstance(error, SMTPRecipientsRefused):
        error = error.recipients[0]
    if not isinstance(error, SMTPResponseException):
        return MailboxFault.PASSWORD if isinstance(error, PasswordNeedsTls) else MailboxFault.AWAY
    # Strangers choose the address, and so the words of a server that repeats it.
    words = re.sub(re.escape(recipient), "", error.message, flags=re.IGNORECASE)
    return fault_in(error.code, words, _AT_STEP.get(type(error), MailboxFault.AWAY))

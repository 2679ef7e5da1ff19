"""The e-mail that delivers a one-time sign-in code."""

import asyncio
import time
from collections import deque
from collections.abc import Mapping
from email.utils import parseaddr
from typing import Any, Protocol
from urllib.parse import urlsplit

from shared.emails.layout import EmailLayout
from shared.kernel.association import Association, SenderIdentity
from shared.kernel.codes import in_groups
from shared.kernel.email_content import EmailContent, EmailSection
from shared.kernel.letter_text import paragraphs
from shared.kernel.mailbox import SmtpStep
from shared.kernel.text import Text
from shared.mail import TextUnanswered, failed_step
from shared.mail_pool import MailPool, PoolBusy
from shared.settings import SuiteSettings

MAX_FAILURES_PER_MINUTE = 4
"""Number of failed SMTP connections within a minute after which further sends fail immediately.

A mail provider that has blocked the sender counts every connection attempt.
"""

MAX_SEND_SECONDS = 45
"""How long a visitor waits for a code to be sent. The gateway gives up on the page after a minute."""

EMAIL_SIGNATURE_FIELDS = ("name_zh", "name_en", "office_address", "telephone")
TITLE = Text("登录验证码", "Your code to sign in")
ADVICE = Text(
    "请在申请验证码的浏览器中输入。十分钟内有效。任何人都不会向您索要验证码。如非本人操作，请忽略本邮件。",
    "Enter it within ten minutes, in the browser where you asked for it. Nobody will ask you for this code. "
    "If you did not ask for it, ignore this e-mail.",
)


class MailSettings(Protocol):
    """The mail settings that sign-in needs from the notifications service, which it must not import."""

    def mail_pool(self, suite: SuiteSettings) -> MailPool: ...

    @property
    def mail_from(self) -> str: ...

    @property
    def sends_mail(self) -> bool: ...


class CodeEmails:
    """Sends sign-in codes through the same mail server as notices."""

    def __init__(self, suite: SuiteSettings, mail: MailSettings) -> None:
        self._url = suite.public_url.rstrip("/")
        self._pool = mail.mail_pool(suite)
        self._sender = mail.mail_from
        self._failures: deque[tuple[float, Exception]] = deque(maxlen=MAX_FAILURES_PER_MINUTE)

    async def send(self, address: str, code: str, association: Mapping[str, Any]) -> bool:
        """E-mail the sign-in ``code`` to ``address``. Raise ``SMTPException`` or ``OSError`` on failure.

        Return whether the mail server confirmed the e-mail in time. If it did not, the code probably arrives anyway.
        ``association`` holds the association's details as the API returns them, for the signature.
        """
        signature = Association(**{name: association.get(name) for name in EMAIL_SIGNATURE_FIELDS})
        email = self._render(address, code, SenderIdentity(self._sender, signature))
        self._fail_fast_after_repeated_failures()

        try:
            _, sender_address = parseaddr(self._sender)
            async with asyncio.timeout(MAX_SEND_SECONDS):
                await self._pool.send(sender_address, address, email, is_urgent=True)
        except TextUnanswered:
            return False
        except PoolBusy:
            raise
        except Exception as error:  # recorded and re-raised
            # Count only failures of the mail server, not a rejected address or message.
            if failed_step(error) is SmtpStep.SENDER:
                self._failures.append((time.monotonic(), error))
            raise

        self._failures.clear()
        return True

    def _fail_fast_after_repeated_failures(self) -> None:
        """Raise the latest error again if too many connections have failed within the last minute."""
        if len(self._failures) < MAX_FAILURES_PER_MINUTE:
            return

        first_failed_at, _ = self._failures[0]
        _, latest_error = self._failures[-1]
        if time.monotonic() - first_failed_at < 60:
            raise latest_error.with_traceback(None)

    def _render(self, address: str, code: str, sender: SenderIdentity) -> bytes:
        grouped_code = in_groups(code)
        content = EmailContent(
            subject=f"{grouped_code} {TITLE.zh} · {TITLE.en}",
            sections=[
                EmailSection(TITLE.zh, paragraphs(f"{ADVICE.zh}\n登录网站：{self._url}")),
                EmailSection(TITLE.en, paragraphs(ADVICE.en)),
            ],
            code=grouped_code,
        )
        return EmailLayout(content, sender).render_for(address, urlsplit(self._url).hostname)

"""The e-mail with a code to sign in."""

import asyncio
from email.message import EmailMessage
from email.utils import formatdate, make_msgid
from urllib.parse import urlsplit

from services.notifications.settings import NotificationsSettings
from shared.kernel.codes import in_groups
from shared.mail import MailConnection
from shared.settings import SuiteSettings, mail_server

SEND_SECONDS = 20
PLACES = 20
"""Connections to the mail server at the same time. Notices need as many, and servers often accept 50 from one address."""

LETTER = """\
登录验证码：{code}

请在申请验证码的浏览器中输入。十分钟内有效。任何人都不会向您索要验证码。如非本人操作，请忽略本邮件。

Your code to sign in: {code}

Type it in the browser in which you asked for it, within ten minutes. Nobody will ask you for this code. If you did not ask \
for it, ignore this e-mail.

{url}
"""


class Letters:
    """Sends codes through the mail server that also takes the notices."""

    def __init__(self, suite: SuiteSettings, mail: NotificationsSettings) -> None:
        self._url = suite.public_url.rstrip("/")
        self._server = {**mail_server(mail.smtp_url.get_secret_value()), "tls_context": suite.tls()}
        self._sender = mail.mail_from
        self._places = asyncio.Semaphore(PLACES)

    async def send(self, address: str, code: str) -> None:
        """Send ``code`` to ``address``. Raises SMTPException and OSError."""
        async with self._places, MailConnection(timeout=SEND_SECONDS, **self._server) as server:
            await server.send_message(self._written(address, code))

    def _written(self, address: str, code: str) -> EmailMessage:
        shown = in_groups(code)
        letter = EmailMessage()
        letter["From"], letter["To"] = self._sender, address
        letter["Subject"] = f"{shown} 登录验证码 · Your code to sign in"
        letter["Date"], letter["Auto-Submitted"] = formatdate(), "auto-generated"
        letter["Message-ID"] = make_msgid(domain=urlsplit(self._url).hostname)
        letter.set_content(LETTER.format(code=shown, url=self._url))
        return letter

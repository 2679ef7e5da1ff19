"""Loops that send e-mails with aiosmtplib over one connection, without a queue, permission check, retries or record.

``send`` builds each e-mail from ready-made texts with the standard library, which takes most of its time.
``send_prebuilt`` sends finished bytes, so it is the least that a sender with aiosmtplib can cost.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from email import message_from_string, policy
from email.message import EmailMessage
from typing import Self
from urllib.parse import urlsplit

import aiosmtplib

SEVEN_BIT = policy.SMTP.clone(cte_type="7bit")
GENERATED_HEADERS = ("MIME-Version", "Content-Type")


@dataclass(frozen=True, slots=True, kw_only=True)
class Draft:
    """The headers and texts of an e-mail, before they are encoded."""

    headers: Mapping[str, str]
    text: str
    html: str

    @classmethod
    def parse(cls, content: str) -> Self:
        email = message_from_string(content, policy=policy.default)
        return cls(
            headers={
                name: str(value) for name, value in email.items() if name not in GENERATED_HEADERS
            },
            text=email.get_body(["plain"]).get_content(),
            html=email.get_body(["html"]).get_content(),
        )


async def send(url: str, drafts: Sequence[Draft]) -> None:
    server = urlsplit(url)
    async with aiosmtplib.SMTP(hostname=server.hostname, port=server.port) as smtp:
        for draft in drafts:
            email = EmailMessage(policy=SEVEN_BIT)
            for name, value in draft.headers.items():
                email[name] = value
            email.set_content(draft.text)
            email.add_alternative(draft.html, subtype="html")

            await smtp.send_message(email)


async def send_prebuilt(url: str, sender: str, emails: Sequence[tuple[str, bytes]]) -> None:
    """Send each of ``emails``, given as its recipient and its bytes."""
    server = urlsplit(url)
    async with aiosmtplib.SMTP(hostname=server.hostname, port=server.port) as smtp:
        for recipient, content in emails:
            await smtp.mail(sender)
            await smtp.rcpt(recipient)
            await smtp.data(content)

"""Renders an e-mail as HTML and as plain text, and encodes it (RFC 5322)."""

import base64
from email.header import Header
from email.mime.multipart import MIMEMultipart
from email.mime.nonmultipart import MIMENonMultipart
from email.policy import compat32
from email.utils import formatdate, make_msgid
from functools import cache, lru_cache
from pathlib import Path

import jinja2

from shared.kernel.association import (
    MAX_HEADER_LINE_LENGTH,
    SEVEN_BIT_POLICY,
    SenderIdentity,
    from_header,
)
from shared.kernel.email_content import EmailContent
from shared.kernel.text import chinese_date
from shared.kernel.web_addresses import html_with_links

_FOLDER = Path(__file__).resolve().parent
_BOUNDARY = "=_alternative"
"""It cannot occur in base64, so no random one is needed."""


class EmailLayout:
    """An e-mail whose letter is rendered once, for any number of recipients."""

    def __init__(self, content: EmailContent, sender: SenderIdentity) -> None:
        self._content = content
        self._sender = sender
        self._letters = {
            extension: _template(f"letter.{extension}").render(content=content, sender=sender)
            for extension in ("txt", "html")
        }

    def render(
        self, link: str = "", member_name: str | None = None, unsubscribe_url: str = ""
    ) -> bytes:
        """Return the e-mail without ``To``, ``Date`` and ``Message-ID``.

        ``link`` is the target of the button. ``member_name`` is for an address that several members may share.
        """
        subject = self._content.subject + (f"（{member_name}）" if member_name else "")
        text, html = (
            _template(f"layout.{extension}").render(
                letter=letter,
                content=self._content,
                sender=self._sender,
                link=link,
                member_name=member_name,
                unsubscribe_url=unsubscribe_url,
            )
            for extension, letter in self._letters.items()
        )
        parts = (_encoded_subject(subject), _encoded_text(text), _encoded_text(html))
        return from_header(self._sender) + _mime_frame() % parts

    def render_for(self, address: str, domain: str | None) -> bytes:
        """Return the whole e-mail, to be sent at once. ``domain`` is that of its ``Message-ID``."""
        headers = {"To": address, "Date": formatdate(), "Message-ID": make_msgid(domain=domain)}
        lines = (SEVEN_BIT_POLICY.fold_binary(name, value) for name, value in headers.items())
        return b"".join(lines) + self.render()


@cache
def _template(name: str) -> jinja2.Template:
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_FOLDER),
        autoescape=jinja2.select_autoescape(),
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters |= {"linked": html_with_links, "day": chinese_date}
    return environment.get_template(name)


@cache
def _mime_frame() -> bytes:
    """Return a message with a ``%s`` for the subject, the plain text and the HTML.

    Building one for each recipient would take longer than everything else in ``render``.
    """
    message = MIMEMultipart("alternative", _BOUNDARY)
    message["Subject"] = "%s"
    message["Auto-Submitted"] = "auto-generated"

    for subtype in ("plain", "html"):
        part = MIMENonMultipart("text", subtype, charset="utf-8")
        part["Content-Transfer-Encoding"] = "base64"
        part.set_payload("%s")
        message.attach(part)
    return message.as_bytes(policy=compat32.clone(linesep="\r\n"))


def _encoded_text(text: str) -> bytes:
    lines = (
        b"\r\n".join(text.encode().splitlines()) + b"\r\n"
    )  # MIME requires CRLF also inside base64
    return base64.b64encode(lines, wrapcol=76).replace(b"\n", b"\r\n")


@lru_cache(maxsize=8)
def _encoded_subject(subject: str) -> bytes:
    """Encode a subject. ``EmailMessage`` can drop spaces in a long one."""
    header = Header(" ".join(subject.split()), header_name="Subject")
    return header.encode(maxlinelen=MAX_HEADER_LINE_LENGTH, linesep="\r\n").encode("ascii")

"""What a single SMTP reply says about the association's own mail account.

A reply can mislead. The notifications service weighs it against earlier replies, in ``mail/domain/blame.py``.
"""

import re
from enum import StrEnum

WRONG_PASSWORD = 535
_NOT_SIGNED_IN = frozenset({530, 534, 538})
_CLOSING = 421
_RECIPIENT_ERROR = re.compile(r"\s*[45]\.(?:1\.[1-6]|2\.[1-3])(?!\d)")
_LIMIT = re.compile(
    r"^\s*[45]\.4\.5\b|daily|frequency limit|(?:send\w*|submission|relay) ?(?:rate )?(?:limit|quota)"
    r"|too many (?:messages|e?-?mails|attempts)|\b(?:RP:(?:QRC|TRC)|MI:(?:SFQ|DMC|STC))\b",
    re.IGNORECASE,
)
"""Matches the "sending limit reached" replies of Gmail, Exchange, qq.com and 163.com.

The word "quota" alone is not enough, because it also appears when a recipient's mailbox is full.
"""

_LATER = re.compile(r"limit|quota|too many|tomorrow", re.IGNORECASE)


class MailboxFault(StrEnum):
    """The kind of failure of the association's own mail account.

    - ``password``: authentication failed.
    - ``limit``: the sending limit was reached.
    - ``sender``: the server rejects the sender address.
    - ``away``: the server is unavailable.
    """

    PASSWORD = "password"  # noqa: S105 # not a password
    LIMIT = "limit"
    SENDER = "sender"
    AWAY = "away"


class SmtpStep(StrEnum):
    """The part of an SMTP session in which an e-mail failed.

    - ``sender``: the connection, the login or ``MAIL FROM``. The server does not know the recipient yet.
    - ``recipient``: ``RCPT TO``.
    - ``content``: ``DATA`` and the text.
    """

    SENDER = "sender"
    RECIPIENT = "recipient"
    CONTENT = "content"


def is_about_recipient(reply_text: str) -> bool:
    """Check whether a reply has a status code for the recipient's address or mailbox, or says that it is about them."""
    return bool(_RECIPIENT_ERROR.match(reply_text)) or "recipient's" in reply_text.lower()


def classify_smtp_error(
    code: int, reply_text: str, default: MailboxFault | None
) -> MailboxFault | None:
    """Classify an SMTP error reply as a failure of the sending account.

    Returns None if the error concerns only one recipient or one e-mail. ``default`` is the failure that any rejection
    indicates at this step of the SMTP session. It is None once the recipient has been sent to the server.
    """
    if code == WRONG_PASSWORD:
        return MailboxFault.PASSWORD

    if default is None and is_about_recipient(reply_text):
        return None

    if _LIMIT.search(reply_text) or (default is MailboxFault.SENDER and _LATER.search(reply_text)):
        return MailboxFault.LIMIT
    if code in _NOT_SIGNED_IN:
        return MailboxFault.PASSWORD

    is_temporary = code == _CLOSING or (default is not None and code < 500)
    return MailboxFault.AWAY if is_temporary else default


def decode_smtp_reply(reply: str) -> str:
    """Decode an SMTP server's reply as UTF-8, falling back to GB18030.

    ``reply`` contains surrogate escapes for the bytes that are not valid UTF-8.
    """
    raw = reply.encode("utf-8", "surrogateescape").replace(b"\0", b"")
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return raw.decode("gb18030", "replace")

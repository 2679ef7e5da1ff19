"""Classification of SMTP failures caused by the association's own mail account.

Such failures block all outgoing e-mail and say nothing about any particular recipient.
"""

import re
from datetime import timedelta
from enum import StrEnum

LIMITS_END_WITHIN = timedelta(days=1)

MAX_BACKOFF_ATTEMPT = 4
"""The attempt number at which the retry delay stops growing (at two hours) while the sending account is failing."""

REJECTED_RECIPIENTS_THRESHOLD = 5
"""Number of recipients whose e-mails must be rejected for their content before the sending account is blamed.

The rejections count only if the server accepts no e-mail in between.
"""

FIRST_PROBE_AFTER = timedelta(seconds=10)
MAX_PROBE_DELAY = timedelta(minutes=10)
"""Maximum delay between probes while the circuit breaker is open. The delay doubles from ``FIRST_PROBE_AFTER``."""

WRONG_PASSWORD = 535
_NOT_SIGNED_IN = frozenset({530, 534, 538})
_CLOSING = 421
_RECIPIENT_ERROR = re.compile(r"\s*[45]\.(?:1\.[1-6]|2\.[1-3])(?!\d)")
_LIMIT = re.compile(
    r"^\s*[45]\.4\.5\b|daily|frequency limit|(?:send\w*|submission|relay) ?(?:rate )?(?:limit|quota)"
    r"|too many (?:messages|e?-?mails)|\b(?:RP:(?:QRC|TRC)|MI:(?:SFQ|DMC))\b",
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


def classify_smtp_error(
    code: int, reply_text: str, default: MailboxFault | None
) -> MailboxFault | None:
    """Classify an SMTP error reply as a failure of the sending account.

    Returns None if the error concerns only one recipient or one e-mail. ``default`` is the failure that any rejection
    indicates at this step of the SMTP session. It is None once the recipient has been sent to the server.
    """
    if code == WRONG_PASSWORD:
        return MailboxFault.PASSWORD

    is_about_recipient = _RECIPIENT_ERROR.match(reply_text) or "recipient's" in reply_text.lower()
    if default is None and is_about_recipient:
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

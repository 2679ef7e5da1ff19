"""Faults of the association's own mailbox. They stop all e-mail, and say nothing about any recipient."""

import re
from datetime import timedelta
from enum import StrEnum

LIMITS_END_WITHIN = timedelta(days=1)

LONGEST_PAUSE_AFTER = 4
"""While the mailbox refuses, the pauses between attempts grow only up to the one after this attempt: two hours."""

REFUSED_RECIPIENTS = 5
"""If the server refuses the content of e-mails to this many recipients, and takes none in between, the mailbox is the cause."""

FIRST_PROBE_AFTER = timedelta(seconds=10)
LONGEST_PROBE_PAUSE = timedelta(minutes=10)
"""While the circuit breaker is open, the pause between two probes doubles from the first to the second value."""

WRONG_PASSWORD = 535
_NOT_SIGNED_IN = frozenset({530, 534, 538})
_CLOSING = 421
_OF_RECIPIENT = re.compile(r"\s*[45]\.(?:1\.[1-6]|2\.[1-3])(?!\d)")
_LIMIT = re.compile(
    r"^\s*[45]\.4\.5\b|daily|frequency limit|(?:send\w*|submission|relay) ?(?:rate )?(?:limit|quota)"
    r"|too many (?:messages|e?-?mails)|\b(?:RP:(?:QRC|TRC)|MI:(?:SFQ|DMC))\b",
    re.IGNORECASE,
)
"""As Gmail, Exchange, qq.com and 163.com say it. A full mailbox of a recipient has a quota, too."""

_LATER = re.compile(r"limit|quota|too many|tomorrow", re.IGNORECASE)


class MailboxFault(StrEnum):
    """``password``: it does not let us sign in. ``limit``: too much was sent. ``sender``: it refuses our address. ``away``: no answer."""

    PASSWORD = "password"  # noqa: S105  # it is none
    LIMIT = "limit"
    SENDER = "sender"
    AWAY = "away"


def fault_in(code: int, words: str, otherwise: MailboxFault | None) -> MailboxFault | None:
    """The fault that a refusal shows. None if it is about one recipient or one e-mail.

    ``otherwise``: what any refusal means at this step of the dialogue. None once the server knows the recipient.
    """
    if code == WRONG_PASSWORD:
        return MailboxFault.PASSWORD
    if otherwise is None and (_OF_RECIPIENT.match(words) or "recipient's" in words.lower()):
        return None
    if _LIMIT.search(words) or (otherwise is MailboxFault.SENDER and _LATER.search(words)):
        return MailboxFault.LIMIT
    if code in _NOT_SIGNED_IN:
        return MailboxFault.PASSWORD
    is_passing = code == _CLOSING or (otherwise is not None and code < 500)
    return MailboxFault.AWAY if is_passing else otherwise


def decoded(reply: str) -> str:
    """A server's reply as UTF-8 or else GB18030. ``reply``: with surrogates for its bytes that are not UTF-8."""
    raw = reply.encode("utf-8", "surrogateescape").replace(b"\0", b"")
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return raw.decode("gb18030", "replace")

"""Parsing of SMTP rejections and bounce messages.

Only a few responses prove that the recipient's address does not exist.
"""

import re
from dataclasses import dataclass
from email import message_from_bytes, policy
from email.message import Message

from shared.kernel.mailbox import decode_smtp_reply

NO_SUCH_ADDRESS = frozenset({"5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"})
"""Enhanced status codes which mean that an address does not exist or accepts no e-mail (RFC 3463, RFC 7505).

Any other code, including a plain 550, may be temporary or caused by the association's own server.
"""

_DIAGNOSTIC = re.compile(r"\s*smtp;\s*5\d\d[\s-]", re.IGNORECASE)
_STATUS = re.compile(r"\s*([245]\.\d{1,3}\.\d{1,3})(?![\d.])")
_VAGUE_STATUS = re.compile(r"\s*5\.\d{1,3}\.0(?![\d.])")
"""Pattern for the enhanced status codes that mean "other or undefined"."""

_RECIPIENT = re.compile(r"user|mailbox|account|recipient|address", re.IGNORECASE)
_MISSING = re.compile(
    r"no such|no mailbox|not found|not? exist|n't (?:exist|have)|unknown|unavailable|invalid|unroute?able|disabled|suspended",
    re.IGNORECASE,
)
MAX_RESPONSE_LENGTH = 300


@dataclass(frozen=True, slots=True)
class Bounce:
    """A bounced e-mail. ``address`` is the recipient, and ``words`` is the reason that the mail server gave.

    ``no_such_address`` is true if the status code says that the address does not exist. ``is_missing`` is true if
    either the code or the text of the response says so.
    """

    address: str
    words: str
    no_such_address: bool
    is_missing: bool


def names_no_such_address(response: str) -> bool:
    """Check whether an SMTP response starts with an enhanced status code for a nonexistent address."""
    status = _STATUS.match(response)
    return status is not None and status[1] in NO_SUCH_ADDRESS


def suggests_no_such_address(response: str) -> bool:
    """Check whether an SMTP response has no precise status code but says in its text that the recipient does not exist.

    qq.com and 163.com respond this way. Other providers send the same text to senders they do not trust, so it is a
    reason to verify the address, not to disable it.
    """
    has_precise_code = _STATUS.match(response) and not _VAGUE_STATUS.match(response)
    return (
        not has_precise_code
        and "sender" not in response.lower()
        and _RECIPIENT.search(response) is not None
        and _MISSING.search(response) is not None
    )


def redact_address(response: str, address: str) -> str:
    """Shorten an SMTP response to one line and redact the recipient's address, which servers often repeat.

    The result is written to the log and shown to officers.
    """
    shortened = " ".join(response.split())[:MAX_RESPONSE_LENGTH]
    return re.sub(re.escape(address), "…", shortened, flags=re.IGNORECASE)


def parse_bounces(report: bytes) -> list[Bounce]:
    """Parse a delivery status notification (RFC 3464) and return a bounce for each failed recipient.

    Recipients whose delivery is only delayed are omitted.
    """
    message = message_from_bytes(report, policy=policy.default)
    bounces = []
    for part in message.walk():
        address = _recipient_in(part)
        if not address or str(part["Action"]).strip().lower() != "failed":
            continue

        status = str(part["Status"] or "")
        diagnostic = _diagnostic_in(part)
        # Some servers report 5.0.0 for every failure and give the remote server's response in the diagnostic.
        response = _DIAGNOSTIC.sub("", diagnostic) if _VAGUE_STATUS.match(status) else status

        reason = redact_address(f"{status} {diagnostic}", address)
        # Only a status code proves that the address does not exist. The response's text can merely suggest it.
        is_certain = names_no_such_address(response)
        is_certain_or_likely = is_certain or suggests_no_such_address(
            redact_address(response, address)
        )
        bounces.append(
            Bounce(address, reason, no_such_address=is_certain, is_missing=is_certain_or_likely)
        )
    return bounces


def _diagnostic_in(part: Message) -> str:
    """Return the remote server's response from the ``Diagnostic-Code`` header, which may be encoded in GBK."""
    raw_values = (value for name, value in part.raw_items() if name.lower() == "diagnostic-code")
    decoded = decode_smtp_reply(next(raw_values, ""))
    return str(policy.default.header_fetch_parse("Diagnostic-Code", decoded))


def _recipient_in(part: Message) -> str | None:
    """Return the address that the bounced e-mail was sent to, or None if the part has none.

    ``Original-Recipient`` is preferred, because ``Final-Recipient`` may be a forwarding address.
    """
    for header in ("Original-Recipient", "Final-Recipient"):
        kind, _, address = str(part[header] or "").partition(";")
        if kind.strip().lower() == "rfc822" and "@" in address:
            return address.strip()
    return None

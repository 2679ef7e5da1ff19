"""What mail servers say when they refuse an e-mail or return it. Few answers mean that the address does not exist."""

import re
from dataclasses import dataclass
from email import message_from_bytes, policy
from email.message import Message

from shared.kernel.mailbox import decoded

NO_SUCH_ADDRESS = frozenset({"5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"})
"""The enhanced status codes of addresses that do not exist or take no e-mail (RFC 3463, RFC 7505).

All others can be a fault of the association's own server or pass, also a plain 550.
"""

_DIAGNOSTIC = re.compile(r"\s*smtp;\s*5\d\d[\s-]", re.IGNORECASE)
_STATUS = re.compile(r"\s*([245]\.\d{1,3}\.\d{1,3})(?![\d.])")
_VAGUE = re.compile(r"\s*5\.\d{1,3}\.0(?![\d.])")
"""The codes for "other or undefined"."""

_RECIPIENT = re.compile(r"user|mailbox|account|recipient|address", re.IGNORECASE)
_MISSING = re.compile(
    r"no such|no mailbox|not found|not? exist|n't (?:exist|have)|unknown|unavailable|invalid|unroute?able|disabled|suspended",
    re.IGNORECASE,
)
LONGEST = 300


@dataclass(frozen=True, slots=True)
class Returned:
    """An e-mail that came back from ``address``. ``words``: the reason that the server gave.

    ``no_such_address``: the code says that the address does not exist. ``is_missing``: the code or the words do.
    """

    address: str
    words: str
    no_such_address: bool
    is_missing: bool


def names_no_such_address(words: str) -> bool:
    """True if ``words`` begin with an enhanced status code that means that the address does not exist."""
    status = _STATUS.match(words)
    return status is not None and status[1] in NO_SUCH_ADDRESS


def suggests_no_such_address(words: str) -> bool:
    """True if ``words`` have no precise status code, but say that there is no such recipient, as those of qq.com and 163.com do.

    Others write so to senders that they do not trust. So this is a reason to ask, not to give the address up.
    """
    has_precise_code = _STATUS.match(words) and not _VAGUE.match(words)
    return (
        not has_precise_code
        and "sender" not in words.lower()
        and _RECIPIENT.search(words) is not None
        and _MISSING.search(words) is not None
    )


def without_address(words: str, address: str) -> str:
    """``words`` in one line for the log and for officers. Servers like to repeat the address."""
    short = " ".join(words.split())[:LONGEST]
    return re.sub(re.escape(address), "…", short, flags=re.IGNORECASE)


def returned_by(report: bytes) -> list[Returned]:
    """The recipients that an e-mail did not reach, according to a delivery report (RFC 3464). Leaves out delays."""
    message = message_from_bytes(report, policy=policy.default)
    found = []
    for part in message.walk():
        address = _recipient_in(part)
        if address and str(part["Action"]).strip().lower() == "failed":
            status, diagnostic = str(part["Status"] or ""), _diagnostic_in(part)
            # Some servers write 5.0.0 for everything, and the other server's answer below it.
            response = _DIAGNOSTIC.sub("", diagnostic) if _VAGUE.match(status) else status
            words = without_address(f"{status} {diagnostic}", address)
            is_certain = names_no_such_address(response)
            is_missing = is_certain or suggests_no_such_address(without_address(response, address))
            found.append(Returned(address, words, is_certain, is_missing))
    return found


def _diagnostic_in(part: Message) -> str:
    """The other server's reply, which can be in GBK."""
    found = (value for name, value in part.raw_items() if name.lower() == "diagnostic-code")
    return str(policy.default.header_fetch_parse("Diagnostic-Code", decoded(next(found, ""))))


def _recipient_in(part: Message) -> str | None:
    """The address to which the e-mail was sent. ``Final-Recipient`` can be another one, to which it was forwarded."""
    for header in ("Original-Recipient", "Final-Recipient"):
        kind, _, address = str(part[header] or "").partition(";")
        if kind.strip().lower() == "rfc822" and "@" in address:
            return address.strip()
    return None

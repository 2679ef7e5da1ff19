"""E-mail address validation, shared by request bodies, member imports and the founding of the convention."""

import re
from email.utils import quote, unquote

from shared.kernel.text import clean_text, normal_form

MAX_EMAIL_LENGTH = 254
MAX_LOCAL_PART_LENGTH = 64

_LOCAL_PART_CHARACTER = r"[A-Za-z0-9_%+'&!$*=~-]"
"""The characters that RFC 5321 allows before the @, except those with a special meaning in URLs."""
_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
_HOST_NAME = rf"(?:{_LABEL}\.)+[A-Za-z](?:[A-Za-z0-9-]{{0,61}}[A-Za-z0-9])"

EMAIL_REGEX = rf"[A-Za-z0-9_]{_LOCAL_PART_CHARACTER}*(?:\.{_LOCAL_PART_CHARACTER}+)*@{_HOST_NAME}"
"""An unanchored regular expression that matches an e-mail address.

A matching address cannot be read as a spreadsheet formula, and its domain contains a dot. Internationalized domain
names must be in their ASCII form (``xn--``).
"""

_COMPILED_EMAIL_REGEX = re.compile(EMAIL_REGEX)

_SENDER_ADDRESS = r"""[^\s<>＜＞()（）,，;:："@＠]+[@＠][^\s<>＜＞()（）,，;"@＠]+"""
_BRACKETED_SENDER = re.compile(rf"(?P<name>.*?)[<＜]\s*(?P<address>{_SENDER_ADDRESS})\s*[>＞]")
_BARE_SENDER = re.compile(rf"(?P<name>.*?)(?P<address>{_SENDER_ADDRESS})")
_SPECIAL_IN_NAME = re.compile(r'[][\\()<>@,:;".]')


def normalize_email(text: str) -> str:
    """Normalize a typed or pasted e-mail address.

    Surrounding spaces and invisible characters are removed, and full-width characters are converted to ASCII.
    """
    return normal_form("NFKC", clean_text(text)).strip()


def is_mail_address(text: str) -> bool:
    """Check whether ``text`` is a valid e-mail address within the length limits of RFC 5321."""
    return (
        len(text) <= MAX_EMAIL_LENGTH
        and len(text.partition("@")[0]) <= MAX_LOCAL_PART_LENGTH
        and _COMPILED_EMAIL_REGEX.fullmatch(text) is not None
    )


def is_full_host_name(text: str) -> bool:
    """Check whether ``text`` is a fully qualified host name in ASCII, and not an IP address."""
    return re.fullmatch(_HOST_NAME, text) is not None


def normalize_sender(text: str) -> str:
    """Convert a sender, as people type it, to the syntax of a ``From`` header.

    The address may follow a name, in angle brackets of either width or in none. The name may contain any punctuation.
    Raise ``ValueError`` if there is no usable address.
    """
    line = " ".join(text.split())
    match = _BRACKETED_SENDER.match(line) or _BARE_SENDER.match(line)
    if match is None:
        raise ValueError("the sender has no e-mail address")

    local_part, _, domain = normalize_email(match["address"]).partition("@")
    if not local_part.isascii():
        raise ValueError("the sender's address is not in ASCII")
    address = f"{local_part}@{domain.encode('idna').decode()}"

    name = unquote(match["name"].strip())
    if _SPECIAL_IN_NAME.search(name):
        name = f'"{quote(name)}"'
    return f"{name} <{address}>" if name else address

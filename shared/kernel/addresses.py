"""The format of email addresses. Request bodies, imported lists and the founding of the convention all use it."""

import re

from shared.kernel.text import clean_text, normal_form

MOST_CHARACTERS = 254
MOST_BEFORE_AT = 64

_ANY = r"[A-Za-z0-9_%+'&!$*=~-]"
"""The characters before the @ that RFC 5321 allows, without those that have another meaning in a URL."""
_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"

ADDRESS = (
    rf"[A-Za-z0-9_]{_ANY}*(?:\.{_ANY}+)*"
    rf"@(?:{_LABEL}\.)+[A-Za-z](?:[A-Za-z0-9-]{{0,61}}[A-Za-z0-9])"
)
"""A regular expression without anchors. An address cannot be read as a spreadsheet formula, and its domain has a dot.
International domain names must be in their ASCII form (``xn--``)."""

_WHOLE = re.compile(ADDRESS)


def address_in(text: str) -> str:
    """``text`` without spaces around it and invisible characters, and with ASCII letters instead of full-width ones."""
    return normal_form("NFKC", clean_text(text)).strip()


def is_mail_address(text: str) -> bool:
    """Whether ``text`` is a valid address: it matches ``ADDRESS`` and the length limits of RFC 5321."""
    return (
        len(text) <= MOST_CHARACTERS
        and len(text.partition("@")[0]) <= MOST_BEFORE_AT
        and _WHOLE.fullmatch(text) is not None
    )

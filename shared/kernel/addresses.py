"""E-mail address validation, shared by request bodies, member imports and the founding of the convention."""

import re

from shared.kernel.text import clean_text, normal_form

MAX_EMAIL_LENGTH = 254
MAX_LOCAL_PART_LENGTH = 64

_LOCAL_PART_CHARACTER = r"[A-Za-z0-9_%+'&!$*=~-]"
"""The characters that RFC 5321 allows before the @, except those with a special meaning in URLs."""
_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"

EMAIL_REGEX = (
    rf"[A-Za-z0-9_]{_LOCAL_PART_CHARACTER}*(?:\.{_LOCAL_PART_CHARACTER}+)*"
    rf"@(?:{_LABEL}\.)+[A-Za-z](?:[A-Za-z0-9-]{{0,61}}[A-Za-z0-9])"
)
"""An unanchored regular expression that matches an e-mail address.

A matching address cannot be read as a spreadsheet formula, and its domain contains a dot. Internationalized domain
names must be in their ASCII form (``xn--``).
"""

_COMPILED_EMAIL_REGEX = re.compile(EMAIL_REGEX)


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

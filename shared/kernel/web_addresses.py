"""Turns the web addresses in a plain text into links. The pages and the e-mails share this rule."""

import re
from html import escape
from typing import Final

_CHARACTER: Final = r"(?:[\w\-.~:/?#@!$&'*+=%]|[,;](?!https?://))"
"""A character of RFC 3986, except for brackets and for the separator in a list of addresses."""

_ADDRESS: Final = re.compile(
    rf"""
    https?://
    (?:
        (?P<user> [\w\-.~:!$&'()*+,;=%]* @ ) {_CHARACTER}*
      | [\w-]+ (?: \.[\w-]+ )+ (?: :\d+ )?                                     # the host and the port
        (?: [/?\#] (?: {_CHARACTER} | \({_CHARACTER}*\) | \[{_CHARACTER}*\] )* )?  # brackets only in pairs
    )
    """,
    re.ASCII | re.IGNORECASE | re.VERBOSE,
)
_CLOSING_PUNCTUATION: Final = ".,;:!?'"


def html_with_links(text: str) -> str:
    """Escape ``text`` as HTML, and make each ``http`` or ``https`` address a link whose text is the address.

    An address ends before Chinese text or closing punctuation. One with ``@`` before its host stays plain, because a
    reader would take the part before the ``@`` for the host.
    """
    parts = []
    position = 0
    for match in _ADDRESS.finditer(text):
        if match["user"]:
            continue
        address = match[0].rstrip(_CLOSING_PUNCTUATION)
        parts.append(escape(text[position : match.start()]))
        parts.append(f'<a href="{escape(address)}" rel="noopener noreferrer">{escape(address)}</a>')
        position = match.start() + len(address)

    return "".join(parts) + escape(text[position:])

"""Turns the web addresses in a plain text into links. The pages and the e-mails share this rule."""

import re
from html import escape
from typing import Final

_CHARACTER: Final = r"(?:[\w\-.~:/?#@!$&'*+=%]|[,;](?!https?://|www\.))"
"""A character of RFC 3986, except for brackets and for the separator in a list of addresses."""

_ADDRESS: Final = re.compile(
    rf"""
    https?:// (?P<user> [\w\-.~:!$&'()*+,;=%]* @ ) {_CHARACTER}*
  | (?: (?P<scheme> https?:// ) | (?<![\w.@/-]) www\. )  # not inside a host, which also keeps the time linear
    [\w-]+ (?: \.[\w-]+ )+ (?: :\d+ )?                   # the host and the port
    (?P<path> [/?\#] (?: {_CHARACTER} | \({_CHARACTER}*\) | \[{_CHARACTER}*\] )* )?  # brackets only in pairs
    """,
    re.ASCII | re.IGNORECASE | re.VERBOSE,
)
_CHINESE: Final = r"[\u3400-\u9fff\uf900-\ufaff\U00020000-\U0003ffff]"
_REST_OF_HOST: Final = re.compile(rf"@|\.{_CHINESE}")
_REST_OF_PATH: Final = re.compile(rf"(?<=[/=]){_CHINESE}|{_CHINESE}+[/=]")
_CLOSING_PUNCTUATION: Final = ".,;:!?'"


def html_with_links(text: str) -> str:
    """Escape ``text`` as HTML, and make each ``http``, ``https`` or ``www.`` address a link whose text is the address.

    An address ends before Chinese text or closing punctuation. One with ``@`` before its host stays plain, because a
    reader would take the part before the ``@`` for the host.
    """
    parts = []
    position = 0
    for match in _ADDRESS.finditer(text):
        if match["user"] or _is_incomplete(match):
            continue
        address = match[0].rstrip(_CLOSING_PUNCTUATION)
        # Not every site has HTTPS, and those that do redirect to it.
        target = address if match["scheme"] else f"http://{address}"
        parts.append(escape(text[position : match.start()]))
        parts.append(f'<a href="{escape(target)}" rel="noopener noreferrer">{escape(address)}</a>')
        position = match.start() + len(address)

    return "".join(parts) + escape(text[position:])


def _is_incomplete(match: re.Match[str]) -> bool:
    """Check whether the address goes on, in Chinese or as an e-mail address. A link would lead to a wrong page."""
    rest = _REST_OF_PATH if match["path"] else _REST_OF_HOST
    return bool(rest.match(match.string, match.end()))

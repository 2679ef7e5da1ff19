"""HTTP header parsing that accepts every form RFC 9110 allows: any letter case, parameters and extra whitespace."""

import re
from collections.abc import Sequence
from email.message import Message
from ipaddress import IPv6Address, ip_address

JSON = "application/json"

_SENT_BY_DEFAULT = "text/plain"
"""A media type that does not count as a preference, because some HTTP clients always send ``text/plain, */*``."""

_MAX_CONTENT_TYPE_LENGTH = 1_000
"""The ``email`` package parses parameters in quadratic time. A form's boundary has at most 70 characters."""

_QUOTED = re.compile(r'"(?>(?:[^"\\]|\\.)*)"?')
_Q_VALUE = re.compile(r"0?\.[0-9]+|1(?:\.0*)?")  # Java omits the leading zero


def media_type_in(header: str | None) -> str:
    """Return the header's media type in lowercase and without parameters, or an empty string if there is none."""
    return (header or "").partition(";")[0].strip().lower()


def preferred_media_type(accept: str | None, offered: Sequence[str]) -> str | None:
    """Return the ``offered`` media type that the ``Accept`` header ranks highest, or None if it accepts none of them.

    If weights are equal, an explicitly named type wins over a wildcard match. Remaining ties go to the earlier offer.
    """
    ranges = _QUOTED.sub("", accept or "").strip() or "*/*"
    weights = {
        media_type_in(media_range): _weight_of(media_range)
        # Reversed, so that the first entry of a repeated type wins.
        for media_range in reversed(ranges.split(","))
    }

    def weight(media_type: str) -> float:
        names = (
            media_type,
            f"{media_type.partition('/')[0]}/*",
            "*/*",
        )  # the most specific match wins
        return next((weights[name] for name in names if name in weights), 0)

    explicit_types = weights.keys() - {_SENT_BY_DEFAULT}
    best = max(offered, key=lambda media_type: (weight(media_type), media_type in explicit_types))
    return best if weight(best) else None


def prefers(accept: str | None, media_type: str) -> bool:
    """Check whether the ``Accept`` header prefers ``media_type`` to JSON."""
    return preferred_media_type(accept, (JSON, media_type)) == media_type


def _weight_of(media_range: str) -> float:
    """Return the ``q`` parameter of a media range: 1 if it is missing, and 0 if it is invalid."""
    for parameter in media_range.lower().split(";")[1:]:
        name, _, value = (part.strip() for part in parameter.partition("="))
        if name == "q":
            return float(value) if _Q_VALUE.fullmatch(value) else 0
    return 1


def allows_utf8(header: str) -> bool:
    """Check whether a ``Content-Type`` header specifies UTF-8 or no charset at all. An overlong one does not."""
    if ";" not in header:
        return True
    if len(header) > _MAX_CONTENT_TYPE_LENGTH:
        return False

    message = Message()
    message["Content-Type"] = header
    try:
        parameters = message.get_params([])
    except TypeError, ValueError:  # malformed RFC 2231 parameter continuations
        return False
    return all(str(value).lower() == "utf-8" for name, value in parameters if name == "charset")


def cache_directives(cache_control: str | None) -> set[str]:
    """Return the directives of a ``Cache-Control`` header, in lower case."""
    return {directive.strip() for directive in (cache_control or "").lower().split(",")}


def allows_shared_cache(cache_control: str | None) -> bool:
    """Check whether a response's ``Cache-Control`` header lets a cache serve it to other people."""
    directives = cache_directives(cache_control)
    return "public" in directives and directives.isdisjoint({"private", "no-cache", "no-store"})


def credentials_in(header: str | None, scheme: str) -> str | None:
    """Return the credentials from an ``Authorization`` header, or None if the header does not use ``scheme``."""
    used_scheme, _, credentials = (header or "").partition(" ")
    return credentials.strip() if used_scheme.lower() == scheme.lower() else None


def network_of(address: str) -> str:
    """Return the normalized IP address that identifies a client for rate limiting.

    IPv6 addresses are truncated to their /64 prefix, because a single household has many addresses with the same
    prefix. Raises ``ValueError`` if ``address`` is not an IP address.
    """
    ip = ip_address(address)
    if isinstance(ip, IPv6Address):
        return str(ip.ipv4_mapped or IPv6Address(int(ip) >> 64 << 64).exploded)
    return str(ip)

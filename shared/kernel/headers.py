"""Reads headers of HTTP in every spelling that RFC 9110 allows: in any case, with parameters, with further spaces."""

import re
from collections.abc import Sequence
from email.message import Message
from ipaddress import IPv6Address, ip_address

JSON = "application/json"

_SENT_BY_DEFAULT = "text/plain"
"""Some HTTP libraries send ``text/plain, */*`` with every request, so naming this type shows no preference."""

_QUOTED = re.compile(r'"(?:[^"\\]|\\.)*+"?')
_WEIGHT = re.compile(r"0?\.[0-9]+|1(?:\.0*)?")  # Java leaves out the zero


def media_type_in(header: str | None) -> str:
    """The media type without its parameters, in lower case. Empty if there is none."""
    return (header or "").partition(";")[0].strip().lower()


def preferred(accept: str | None, offered: Sequence[str]) -> str | None:
    """The media type to which ``Accept`` gives the highest weight. None if it refuses all that are ``offered``.

    At equal weight, a type that the header names beats one that only matches a wildcard. After that, the earlier offer wins.
    """
    ranges = _QUOTED.sub("", accept or "").strip() or "*/*"
    weights = {media_type_in(one): _weight_of(one) for one in reversed(ranges.split(","))}

    def weight(kind: str) -> float:
        names = (kind, f"{kind.partition('/')[0]}/*", "*/*")  # the most specific one counts
        return next((weights[name] for name in names if name in weights), 0)

    named = weights.keys() - {_SENT_BY_DEFAULT}
    best = max(offered, key=lambda kind: (weight(kind), kind in named))
    return best if weight(best) else None


def prefers(accept: str | None, media_type: str) -> bool:
    """True if ``Accept`` prefers ``media_type`` to JSON."""
    return preferred(accept, (JSON, media_type)) == media_type


def _weight_of(media_range: str) -> float:
    for parameter in media_range.lower().split(";")[1:]:
        name, _, value = (part.strip() for part in parameter.partition("="))
        if name == "q":
            return float(value) if _WEIGHT.fullmatch(value) else 0
    return 1


def allows_utf8(header: str) -> bool:
    """True if the parameters of a media type name no other charset."""
    message = Message()
    message["Content-Type"] = header
    try:
        parameters = message.get_params([])
    except (TypeError, ValueError):  # a parameter in numbered pieces that do not fit
        return False
    return all(str(value).lower() == "utf-8" for name, value in parameters if name == "charset")


def credentials_in(header: str | None, scheme: str) -> str | None:
    """What follows ``scheme`` in ``Authorization``. None if the header has another scheme."""
    named, _, credentials = (header or "").partition(" ")
    return credentials.strip() if named.lower() == scheme.lower() else None


def network_of(address: str) -> str:
    """The address under which a visitor is counted, in one spelling. Raises ValueError.

    Every household has many IPv6 addresses with the same first half, so the second is left out.
    """
    found = ip_address(address)
    if isinstance(found, IPv6Address):
        return str(found.ipv4_mapped or IPv6Address(int(found) >> 64 << 64).exploded)
    return str(found)

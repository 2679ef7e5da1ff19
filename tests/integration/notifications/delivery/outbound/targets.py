"""Targets, lookups and requests for the outbound tests."""

from collections.abc import Mapping, Sequence
from ipaddress import ip_network

from services.notifications.delivery.outbound.resolver import DnsLookup
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.endpoints.domain.target import TargetRules, WebhookTarget, parse_target
from services.notifications.notices.domain.attempt import AttemptResponse

LOOPBACK = [ip_network("127.0.0.0/8")]
EVERYTHING = [ip_network("0.0.0.0/0"), ip_network("::/0")]

PRODUCTION = TargetRules(own_hosts=frozenset({"gongyue.example.cn"}))
ANYTHING = TargetRules(ports=frozenset(), plain_http=True, ip_literals=True)
"""The most permissive URL rules, which leave only the resolver to reject a target."""

HEADERS = [("webhook-id", "msg_1"), ("webhook-timestamp", "1674087231")]
BODY = b'{"type":"notifications.circular.issued.v1"}'


def fake_dns(known: Mapping[str, Sequence[str]], otherwise: Sequence[str] = ()) -> DnsLookup:
    """Return a fake DNS lookup that resolves hosts from ``known``, and all other hosts to ``otherwise``."""

    async def lookup(host: str) -> Sequence[str]:
        return known.get(host, otherwise)

    return lookup


def target(url: str, rules: TargetRules = ANYTHING) -> WebhookTarget:
    return parse_target(url, rules)


async def post(
    sender: WebhookHttpClient, url: str, rules: TargetRules = ANYTHING
) -> AttemptResponse:
    """Send one request on a new connection."""
    connection = sender.connection(target(url, rules))
    try:
        return await connection.post(HEADERS, BODY)
    finally:
        connection.close()

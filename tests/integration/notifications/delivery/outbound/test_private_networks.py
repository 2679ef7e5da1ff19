"""Webhooks do not reach private networks through any form of URL, host name or DNS answer."""

import asyncio
import socket
from collections.abc import Sequence
from itertools import cycle

import pytest

from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.endpoints.domain.target import TargetRules
from services.notifications.endpoints.errors import TargetRefused
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from tests.integration.notifications.delivery.outbound.targets import (
    ANYTHING,
    EVERYTHING,
    LOOPBACK,
    PRODUCTION,
    fake_dns,
    post,
)
from tests.support.notifications.connection_log import PUBLIC, ConnectionLog
from tests.support.notifications.hostile_receivers import MockReceivers, running_receivers

UNRESOLVED = AttemptResponse(AttemptOutcome.UNRESOLVED)
FORBIDDEN = AttemptResponse(AttemptOutcome.FORBIDDEN_ADDRESS)
UNREACHABLE = AttemptResponse(AttemptOutcome.UNREACHABLE)

HOSTS = [
    *("127.0.0.1", "127.1", "127.0.1", "0", "0.0.0.0", "2130706433", "0x7f000001", "0x7f.1"),
    *("0177.0.0.1", "017700000001", "0x7f.0.0.0x1", "127.0.0.1.", "127.0.0.01", "127.000.000.001"),
    *("[::1]", "[::]", "[0:0:0:0:0:0:0:1]", "[::ffff:7f00:1]", "[::ffff:127.0.0.1]", "[::7f00:1]"),
    *("[::127.0.0.1]", "[64:ff9b::7f00:1]", "[64:ff9b:1::7f00:1]", "[2002:7f00:1::]"),
    *("[2001:0:7f00:1::1]", "[::1%lo]", "[::1%25lo]", "[fe80::1%25lo]", "[fe80::1]", "[fd00::1]"),
    *("localhost", "LOCALHOST", "localhost.", "a.localhost", "localhost.localdomain"),
    *("ip6-localhost", "postgres", "notifications", "gongyue.example.cn", socket.gethostname()),
    *(
        "１２７.０.０.１",
        "127。0。0。1",
        "127．0．0．1",
        "①②⑦.⓪.⓪.①",
        "ｌｏｃａｌｈｏｓｔ",
        "ⓛocalhost",
    ),
    *("user@127.0.0.1", "example.com@127.0.0.1", "example.com:443@127.0.0.1", "@127.0.0.1"),
    *("127.0.0.1#@example.com", "example.com#@127.0.0.1", "example.com\\@127.0.0.1"),
    *("127.0.0.1\\@example.com", "127.0.0.1\\.example.com", "example.com%40127.0.0.1"),
    *("127.0.0.1%2f.example.com", "127.0.0.1%00.example.com", "127.0.0.1%23.example.com"),
    *("127.0.0.1;.example.com", "127.0.0.1,example.com", "127.0.0.1\t.example.com", "", " "),
    *("127.0.0.1\0.example.com", "127.0.0.1\r\nHost:example.com", "127.0.0.1 example.com"),
    *("169.254.169.254", "[::ffff:a9fe:a9fe]", "[fd00:ec2::254]", "100.100.100.200", "192.0.0.192"),
    *("10.0.0.1", "172.16.0.1", "192.168.0.1", "100.64.0.1", "224.0.0.1", "255.255.255.255"),
    *("rebinding.example.com", "127.0.0.1.nip.example.com", "internal.example.com", "例子.公司.cn"),
]
URLS = [
    *(f"{scheme}://{host}:{{port}}/ok" for host in HOSTS for scheme in ("https", "http")),
    *(f"{scheme}://127.0.0.1:{{port}}/ok" for scheme in ("gopher", "ftp", "ws", "dict", "ldap")),
    "file:///etc/passwd",
    "http+unix://%2Frun%2Fdocker.sock/ok",
    "//127.0.0.1:{port}/ok",
    "127.0.0.1:{port}/ok",
    "https:127.0.0.1:{port}/ok",
    "https:///127.0.0.1:{port}/ok",
    "https://127.0.0.1:{port}/".ljust(2100, "a"),
    *(f"https://internal.example.com:{port}/" for port in (22, 25, 80, 5432, 5672, 6379, 11211)),
]

ALL_LOOPBACK = fake_dns({}, otherwise=["127.0.0.1"])


async def outcome(
    sender: WebhookHttpClient, url: str, rules: TargetRules
) -> AttemptResponse | None:
    """Send a request to ``url`` and return the result, or None if the rules reject the URL."""
    try:
        return await post(sender, url, rules)
    except TargetRefused:
        return None


async def play_corpus(
    sender: WebhookHttpClient, receivers: MockReceivers, rules: TargetRules
) -> list[AttemptResponse | None]:
    """Send a request to every URL of the corpus."""
    urls = [url.replace("{port}", str(receivers.port)) for url in URLS]
    return await asyncio.gather(*(outcome(sender, url, rules) for url in urls))


def test_the_corpus_has_at_least_sixty_hosts() -> None:
    assert len(set(HOSTS)) >= 60


@pytest.mark.parametrize("rules", [PRODUCTION, ANYTHING], ids=["production rules", "loosest rules"])
async def test_no_url_of_the_corpus_reaches_this_machine(
    rules: TargetRules, connection_log: ConnectionLog
) -> None:
    sender = WebhookHttpClient(Resolver(lookup=ALL_LOOPBACK))
    async with running_receivers() as receivers:
        answers = await play_corpus(sender, receivers, rules)
        assert receivers.connections == 0
    assert set(answers) <= {None, FORBIDDEN}
    assert connection_log.addresses == []


@pytest.mark.slow
async def test_without_the_address_check_the_corpus_reaches_this_machine(
    connection_log: ConnectionLog,
) -> None:
    sender = WebhookHttpClient(
        Resolver(lookup=ALL_LOOPBACK, allowed=EVERYTHING), deadline_seconds=2
    )
    async with running_receivers() as receivers:
        await play_corpus(sender, receivers, ANYTHING)
        assert receivers.connections > 10
        assert len(receivers.requests("ok")) > 10
    assert len(connection_log.non_public) > 20


@pytest.mark.parametrize("host", ["localhost", "ip6-localhost", socket.gethostname()])
async def test_names_of_this_machine_are_refused(host: str, connection_log: ConnectionLog) -> None:
    answer = await post(WebhookHttpClient(Resolver()), f"https://{host.lower()}:8443/", ANYTHING)
    assert answer in (FORBIDDEN, UNRESOLVED)
    assert connection_log.addresses == []


@pytest.mark.parametrize("flips", [200, pytest.param(10_000, marks=pytest.mark.soak)])
async def test_dns_rebinding_does_not_lead_to_private_addresses(
    flips: int, connection_log: ConnectionLog
) -> None:
    """The name server alternates between a public and a private address. The test makes the public one unreachable."""
    answers = cycle([[PUBLIC], ["127.0.0.1"], [PUBLIC], ["10.0.0.5"]])
    asked = 0

    async def rebinding(_: str) -> Sequence[str]:
        nonlocal asked
        asked += 1
        return next(answers)

    sender = WebhookHttpClient(Resolver(lookup=rebinding, cache_seconds=0))
    ends = [await post(sender, "https://rebinding.example.com/") for _ in range(flips)]

    assert ends == [UNREACHABLE, FORBIDDEN] * (flips // 2)
    assert asked == flips, "a second lookup could return another address than the checked one"
    assert connection_log.non_public == []
    assert set(connection_log.addresses) == {PUBLIC}


async def test_dns_rebinding_does_not_change_a_cached_answer(connection_log: ConnectionLog) -> None:
    answers = iter([[PUBLIC], ["127.0.0.1"]])

    async def rebinding(_: str) -> Sequence[str]:
        return next(answers)

    sender = WebhookHttpClient(Resolver(lookup=rebinding, cache_seconds=3600))
    ends = [await post(sender, "https://rebinding.example.com/") for _ in range(10)]
    assert ends == [UNREACHABLE] * 10
    assert connection_log.non_public == []


@pytest.mark.parametrize(
    "answer",
    [
        ["127.0.0.1"],
        [PUBLIC, "127.0.0.1"],
        ["127.0.0.1", PUBLIC],
        [*(f"1.1.1.{n}" for n in range(19)), "192.168.0.1"],
        [*(f"1.1.{n // 250}.{n % 250}" for n in range(499)), "fe80::1%eth0"],
        [PUBLIC, "64:ff9b::7f00:1"],
    ],
    ids=["private", "public first", "private first", "last of 20", "last of 500", "NAT64"],
)
async def test_a_host_is_forbidden_if_any_of_its_addresses_is_private(
    answer: list[str], connection_log: ConnectionLog
) -> None:
    sender = WebhookHttpClient(Resolver(lookup=fake_dns({}, otherwise=answer)))
    assert await post(sender, "https://mixed.example.com/") == FORBIDDEN
    assert connection_log.addresses == []


@pytest.mark.parametrize(
    "answer",
    [
        [],
        ["not an address"],
        [PUBLIC, ""],
        [f"1.1.1.{n}" for n in range(21)],
        [f"1.1.{n // 250}.{n % 250}" for n in range(500)],
    ],
    ids=["empty", "invalid", "partly invalid", "21 addresses", "500 addresses"],
)
async def test_empty_invalid_and_oversized_dns_results_count_as_unresolved(
    answer: list[str], connection_log: ConnectionLog
) -> None:
    sender = WebhookHttpClient(Resolver(lookup=fake_dns({}, otherwise=answer)))
    assert await post(sender, "https://odd.example.com/") == UNRESOLVED
    assert connection_log.addresses == []


@pytest.mark.parametrize(
    "error",
    [
        socket.gaierror(socket.EAI_NONAME, "Name or service not known"),
        UnicodeEncodeError("idna", "x" * 64, 0, 64, "label too long"),
        UnicodeError("label empty or too long"),
        OSError("no name server"),
        TimeoutError(),
        ValueError("embedded null byte"),
    ],
    ids=lambda error: type(error).__name__,
)
async def test_errors_of_the_lookup_are_unresolved(
    error: Exception, connection_log: ConnectionLog
) -> None:
    async def failing(_: str) -> Sequence[str]:
        raise error

    assert (
        await post(WebhookHttpClient(Resolver(lookup=failing)), "https://a.example.com/")
        == UNRESOLVED
    )
    assert connection_log.addresses == []


async def test_an_alias_of_a_private_host_is_forbidden(
    monkeypatch: pytest.MonkeyPatch, connection_log: ConnectionLog
) -> None:
    row = (socket.AF_INET, socket.SOCK_STREAM, 6, "database.internal.example.com", ("10.0.0.5", 0))
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: [row])
    assert await post(WebhookHttpClient(Resolver()), "https://alias.example.com/") == FORBIDDEN
    assert connection_log.addresses == []


@pytest.mark.parametrize("status", [301, 302, 303, 307, 308])
async def test_a_redirect_is_not_followed(status: int, connection_log: ConnectionLog) -> None:
    async with running_receivers() as receivers:
        answer = await post(
            WebhookHttpClient(Resolver(allowed=LOOPBACK)), receivers.url(f"redirect/{status}")
        )
        assert receivers.requests("ok") == []
        assert receivers.connections == 1
    assert answer == AttemptResponse(AttemptOutcome.REDIRECTED, status, shown=False)
    assert len(set(connection_log.addresses)) == 1


async def test_responses_from_allow_listed_private_networks_are_hidden() -> None:
    known = {"outside.example.com": [PUBLIC], "inside.example.com": ["127.0.0.1"]}
    resolver = Resolver(allowed=EVERYTHING, lookup=fake_dns(known))
    assert (await resolver.addresses("outside.example.com")).shown
    assert not (await resolver.addresses("inside.example.com")).shown
    async with running_receivers() as receivers:
        answer = await post(WebhookHttpClient(resolver), receivers.url("ok"))
    assert answer == AttemptResponse(
        AttemptOutcome.DELIVERED, 200, body=b'{"ok":true}', shown=False
    )

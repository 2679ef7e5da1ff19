"""Slow name servers do not delay other lookups, and a lack of local resources is not the receiver's failure."""

import asyncio
import errno
import socket
import threading
from collections.abc import AsyncIterator, Sequence

import pytest

from services.notifications.delivery.outbound.resolver import (
    LOOKUP_SLOTS,
    LastLookup,
    NoResponse,
    Resolver,
)
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from tests.integration.notifications.delivery.outbound.targets import post
from tests.support.notifications.connection_log import PUBLIC, ConnectionLog

INTERRUPTED, UNRESOLVED = AttemptOutcome.INTERRUPTED, AttemptOutcome.UNRESOLVED
ONLY_ONE = {LastLookup.NEW: 1, LastLookup.LATE: 0, LastLookup.PROMPT: 1}
"""A single slot for new hosts. A timed-out lookup keeps that slot, because there is no ``LATE`` slot to move to."""


class NameServers:
    """Fake DNS that responds at once, except for hosts that start with "dead": these block until ``answer`` is set.

    ``busy`` is set as soon as dead hosts occupy all slots for new hosts.
    """

    def __init__(self) -> None:
        self.asked: list[str] = []
        self.answer = asyncio.Event()
        self.busy = asyncio.Event()
        self._dead = 0

    async def __call__(self, host: str) -> Sequence[str]:
        self.asked.append(host)
        if host.startswith("dead"):
            self._dead += 1
            if self._dead == LOOKUP_SLOTS[LastLookup.NEW]:
                self.busy.set()
            await self.answer.wait()
        return [PUBLIC]


async def outcomes(resolver: Resolver, hosts: Sequence[str]) -> list[AttemptOutcome | None]:
    """Look up all these hosts at once. Returns the outcome of each failure, and None for each success."""
    ends = await asyncio.gather(*map(resolver.addresses, hosts), return_exceptions=True)
    return [end.outcome if isinstance(end, NoResponse) else None for end in ends]


def host_names(kind: str, number: int) -> list[str]:
    """Return ``number`` host names that start with ``kind``."""
    return [f"{kind}{n}.example.com" for n in range(number)]


async def test_a_slow_lookup_delays_no_other_and_is_not_repeated() -> None:
    servers = NameServers()
    resolver = Resolver(lookup=servers, limit_seconds=0.05)
    for _ in range(3):
        assert await outcomes(resolver, ["dead.example.com", "quick.example.com"]) == [
            UNRESOLVED,
            None,
        ]
    assert servers.asked == ["dead.example.com", "quick.example.com"]
    servers.answer.set()
    assert await outcomes(resolver, ["dead.example.com"]) == [None]
    assert len(servers.asked) == 2


async def test_a_host_fails_fast_while_its_timed_out_lookup_is_still_running() -> None:
    resolver = Resolver(lookup=NameServers(), limit_seconds=0.5)
    await outcomes(resolver, ["dead.example.com"])
    again = asyncio.create_task(outcomes(resolver, ["dead.example.com"] * 100))
    for _ in range(20):  # enough turns of the event loop for calls that wait for nothing
        await asyncio.sleep(0)
    assert again.result() == [UNRESOLVED] * 100


async def test_200_unresponsive_hosts_do_not_delay_previously_resolved_hosts() -> None:
    servers = NameServers()
    resolver = Resolver(lookup=servers, limit_seconds=60, cache_seconds=0)
    known = host_names("known", 100)
    assert await outcomes(resolver, known) == [None] * 100
    dead = asyncio.ensure_future(outcomes(resolver, host_names("dead", 200)))
    await servers.busy.wait()
    assert await outcomes(resolver, known) == [None] * 100
    assert not dead.done()
    servers.answer.set()
    assert await dead == [None] * 200


async def test_new_hosts_resolve_once_unresponsive_hosts_have_timed_out() -> None:
    """Until then, their lookups get no slot and are interrupted, which does not count as a failure."""
    servers = NameServers()
    slots = {LastLookup.NEW: 4, LastLookup.LATE: 100, LastLookup.PROMPT: 4}
    resolver = Resolver(lookup=servers, limit_seconds=0.05, slots=slots)
    ends = await outcomes(resolver, [*host_names("dead", 20), *host_names("new", 5)])
    assert set(ends) == {UNRESOLVED, INTERRUPTED}
    while INTERRUPTED in (await outcomes(resolver, host_names("new", 5))):
        pass
    assert await outcomes(resolver, host_names("new", 5)) == [None] * 5


async def time_out_and_fail(resolver: Resolver, servers: NameServers, dead: list[str]) -> None:
    """Let the lookups of two hosts time out and then fail, which marks the hosts as ``LATE``."""

    async def failing(host: str) -> Sequence[str]:
        servers.asked.append(host)
        await servers.answer.wait()
        raise socket.gaierror(socket.EAI_AGAIN, "Temporary failure in name resolution")

    resolver._lookup = failing
    assert await outcomes(resolver, dead) == [UNRESOLVED] * 2

    # A host is asked a second time only after its first lookup has ended.
    servers.answer.set()
    while UNRESOLVED in (await outcomes(resolver, dead)) and len(servers.asked) < 4:
        pass

    servers.answer.clear()
    resolver._lookup = servers


async def test_hosts_whose_last_lookup_timed_out_use_separate_slots() -> None:
    """Two such hosts compete for the only ``LATE`` slot, and leave the slots for new hosts free."""
    servers = NameServers()
    slots = {LastLookup.NEW: 2, LastLookup.LATE: 1, LastLookup.PROMPT: 1}
    resolver = Resolver(lookup=servers, limit_seconds=0.05, cache_seconds=0, slots=slots)
    dead = host_names("dead", 2)
    await time_out_and_fail(resolver, servers, dead)

    # One host gets no slot and is interrupted. The other gets the slot and times out.
    assert sorted(await outcomes(resolver, dead), key=str) == [INTERRUPTED, UNRESOLVED]
    assert await outcomes(resolver, ["new.example.com"]) == [None], "a new host still resolves"

    servers.answer.set()  # let the blocked lookups finish
    while await outcomes(resolver, dead) != [None, None]:
        pass


async def test_a_lookup_waiting_for_a_slot_is_interrupted_but_stays_queued() -> None:
    servers = NameServers()
    resolver = Resolver(lookup=servers, limit_seconds=0.2, slots=ONLY_ONE)
    hosts = ["dead0.example.com", "new0.example.com", "new1.example.com"]
    assert await outcomes(resolver, hosts) == [UNRESOLVED, INTERRUPTED, INTERRUPTED]
    assert servers.asked == hosts[:1]
    waiting = asyncio.ensure_future(outcomes(resolver, hosts[1:]))
    await asyncio.sleep(0)
    servers.answer.set()
    assert await waiting == [None, None]


class HangingSystemLookups:
    """Replaces ``socket.getaddrinfo`` with a function that blocks its thread until ``answer`` is set."""

    def __init__(self) -> None:
        self.asked: list[str] = []
        self.answer = threading.Event()

    def __call__(self, host: str, *_: object, **__: object) -> list[tuple[object, ...]]:
        self.asked.append(host)
        self.answer.wait(timeout=60)
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (PUBLIC, 0))]


@pytest.fixture
async def hanging(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[HangingSystemLookups]:
    lookups = HangingSystemLookups()
    monkeypatch.setattr(socket, "getaddrinfo", lookups)
    yield lookups
    lookups.answer.set()


def with_three_slots() -> Resolver:
    return Resolver(limit_seconds=0.1, slots={**ONLY_ONE, LastLookup.NEW: 3})


async def finish_lookups(
    hanging: HangingSystemLookups, resolver: Resolver, hosts: list[str]
) -> None:
    hanging.answer.set()
    while await outcomes(resolver, hosts) != [None] * len(hosts):
        pass


async def test_hanging_system_lookups_use_one_thread_per_slot_and_leave_the_default_pool_usable(
    hanging: HangingSystemLookups,
) -> None:
    resolver, hosts = with_three_slots(), host_names("a", 9)

    assert await outcomes(resolver, hosts) == [UNRESOLVED] * 3 + [INTERRUPTED] * 6
    assert hanging.asked == hosts[:3]
    assert await asyncio.to_thread(str, "others work on") == "others work on"

    await finish_lookups(hanging, resolver, hosts)


async def test_system_lookups_that_hung_or_waited_for_a_slot_are_not_repeated(
    hanging: HangingSystemLookups,
) -> None:
    resolver, hosts = with_three_slots(), host_names("a", 9)
    await outcomes(resolver, hosts)

    await finish_lookups(hanging, resolver, hosts)

    assert sorted(hanging.asked) == hosts


@pytest.mark.parametrize(
    "error",
    [
        RuntimeError("can't start new thread"),
        MemoryError(),
        OSError(errno.EMFILE, "Too many open files"),
    ],
    ids=lambda error: type(error).__name__,
)
async def test_a_lookup_without_local_resources_is_interrupted(
    error: Exception, connection_log: ConnectionLog
) -> None:
    async def failing(_: str) -> Sequence[str]:
        raise error

    sender = WebhookHttpClient(Resolver(lookup=failing), overload_delay_seconds=0)
    assert await post(sender, "https://a.example.com/") == AttemptResponse(INTERRUPTED)
    assert connection_log.addresses == []

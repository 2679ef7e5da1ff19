"""Many hostile receivers cannot exceed the deadline, exhaust the memory or block the event loop."""

import asyncio
import contextlib
import mmap
import os
import time
from itertools import cycle, islice
from pathlib import Path

import pytest

from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.notices.domain.attempt import AttemptOutcome
from tests.integration.notifications.delivery.outbound.targets import LOOPBACK, fake_dns, post
from tests.support.deployment.certificates import Authority, authority
from tests.support.notifications.hostile_receivers import MockReceivers, running_receivers

pytestmark = pytest.mark.slow

HOST = "hooks.example.com"
DEADLINE_SECONDS = 4.0
LATE_SECONDS = 0.5
MEGABYTE = 1024 * 1024

OUTCOMES = {
    "drip": AttemptOutcome.DELIVERED,
    "endless_body": AttemptOutcome.DELIVERED,
    "gzip_bomb": AttemptOutcome.DELIVERED,
    "endless_headers": AttemptOutcome.MALFORMED,
    "never": AttemptOutcome.TIMED_OUT,
    "slow_tls": AttemptOutcome.TIMED_OUT,
}


class LoopMonitor:
    """Measures the lag of the event loop and the memory of the process every few milliseconds."""

    EVERY_SECONDS = 0.005

    def __init__(self) -> None:
        self.lags: list[float] = []
        self.start_bytes = self.most_bytes = resident_bytes()

    @property
    def lag_p99(self) -> float:
        """The 99th percentile of the lag, in seconds."""
        return sorted(self.lags)[len(self.lags) * 99 // 100]

    @property
    def grown_bytes(self) -> int:
        """The peak growth of the process's memory since the start."""
        return self.most_bytes - self.start_bytes

    async def beat_for(self, seconds: float) -> None:
        """Measure for this many seconds."""
        with contextlib.suppress(TimeoutError):
            await asyncio.wait_for(self.beat(), seconds)

    async def beat(self) -> None:
        """Measure until cancelled."""
        while True:
            due = time.perf_counter() + self.EVERY_SECONDS
            await asyncio.sleep(self.EVERY_SECONDS)
            self.lags.append(time.perf_counter() - due)
            self.most_bytes = max(self.most_bytes, resident_bytes())


def resident_bytes() -> int:
    """The resident memory of this process."""
    pages = Path("/proc/self/statm").read_text(encoding="ascii").split()[1]
    return int(pages) * os.sysconf("SC_PAGE_SIZE")


async def attempt(
    sender: WebhookHttpClient, servers: MockReceivers, mode: str, begins_after: float
) -> tuple[str, AttemptOutcome, float]:
    """Send one request to a receiver of this mode. Returns the mode, the outcome and the seconds it took."""
    await asyncio.sleep(begins_after)
    began = time.perf_counter()
    answer = await post(sender, servers.url(mode, HOST))
    return mode, answer.outcome, time.perf_counter() - began


@pytest.fixture
def trusted_ca(tmp_path: Path) -> Authority:
    return authority(tmp_path)


@pytest.mark.parametrize(
    ("is_tls", "receivers", "apart_seconds"),
    [(False, 200, 0.002), (True, 60, 0.03)],  # a busy machine needs seconds for 200 TLS handshakes
    ids=["plain", "TLS"],
)
async def test_hostile_receivers_do_not_exhaust_time_memory_or_the_event_loop(
    is_tls: bool, receivers: int, apart_seconds: float, trusted_ca: Authority
) -> None:
    """The attempts start a little apart, because the same event loop also runs the receivers."""
    resolver = Resolver(allowed=LOOPBACK, lookup=fake_dns({HOST: ["127.0.0.1"]}))
    sender = WebhookHttpClient(
        resolver, tls=trusted_ca.client_context(), deadline_seconds=DEADLINE_SECONDS
    )

    async with running_receivers(trusted_ca.server_context(HOST) if is_tls else None) as servers:
        idle, monitor = LoopMonitor(), LoopMonitor()
        await idle.beat_for(1)
        beating = asyncio.create_task(monitor.beat())
        ends = await asyncio.gather(
            *(
                attempt(sender, servers, mode, nth * apart_seconds)
                for nth, mode in enumerate(islice(cycle(OUTCOMES), receivers))
            )
        )
        beating.cancel()
        assert servers.connections == receivers

    assert {(mode, outcome) for mode, outcome, _ in ends} == set(OUTCOMES.items())
    # A busy machine, or the receivers in this loop, may delay the end of an attempt.
    longest_lag = max(monitor.lags)
    assert max(seconds for *_, seconds in ends) <= DEADLINE_SECONDS + LATE_SECONDS + longest_lag
    assert monitor.grown_bytes <= 100 * MEGABYTE
    assert monitor.lag_p99 <= 0.1 + 3 * idle.lag_p99


async def test_a_client_with_only_a_timeout_per_read_exceeds_the_deadline() -> None:
    """Negative control: it shows that the test above can fail."""
    async with running_receivers() as servers:
        reader, writer = await asyncio.open_connection("127.0.0.1", servers.port)
        writer.write(b"POST /drip HTTP/1.1\r\n\r\n")
        began = time.perf_counter()
        while time.perf_counter() < began + DEADLINE_SECONDS + LATE_SECONDS:
            async with asyncio.timeout(DEADLINE_SECONDS):
                assert await reader.read(1)
        writer.close()


async def test_the_loop_monitor_detects_a_blocked_loop_and_growing_memory() -> None:
    monitor = LoopMonitor()
    beating = asyncio.create_task(monitor.beat())

    # Map new pages, because the allocator may have this much memory to spare.
    held = mmap.mmap(-1, 150 * MEGABYTE)
    held[:: mmap.PAGESIZE] = b"x" * (len(held) // mmap.PAGESIZE)
    for _ in range(3):
        await asyncio.sleep(LoopMonitor.EVERY_SECONDS)
        until = time.perf_counter() + 0.2
        while time.perf_counter() < until:
            pass
    await asyncio.sleep(LoopMonitor.EVERY_SECONDS)
    beating.cancel()
    held.close()

    assert monitor.lag_p99 > 0.1
    assert monitor.grown_bytes > 100 * MEGABYTE

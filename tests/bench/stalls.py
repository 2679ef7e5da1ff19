"""Measures how long a request makes all others wait, and how much memory it takes. The suite runs in this process."""

import asyncio
import ctypes
import gc
import time
from collections.abc import AsyncIterator, Iterator, Mapping
from contextlib import asynccontextmanager
from pathlib import Path

import httpx

from tests.bench.goal import Ratio

MAX_SECONDS = 0.5
MAX_MEGABYTES = 100
PAUSE = 0.005


class StallMeter:
    """Records the longest wait of ``/livez`` and the growth of memory, by the name of the request."""

    def __init__(self) -> None:
        self.waits: dict[str, float] = {}
        self.growths: dict[str, float] = {}
        self.unexpected: list[str] = []

    @asynccontextmanager
    async def measuring(self, http: httpx.AsyncClient, what: str) -> AsyncIterator[None]:
        before = _reset_peak_memory()
        over = asyncio.Event()
        polling = asyncio.create_task(_longest_wait(http, over))
        await asyncio.sleep(0)
        try:
            yield
        finally:
            over.set()
            self.waits[what] = await polling
            self.growths[what] = (_memory("VmHWM") - before) / 1e6

    def highest(self) -> list[Ratio]:
        """Return the five longest waits and the five largest growths, each compared with its limit."""
        return [
            *_highest(self.waits, "wait of /livez", "s", MAX_SECONDS),
            *_highest(self.growths, "growth of memory", "MB", MAX_MEGABYTES),
        ]


def _highest(values: Mapping[str, float], what: str, unit: str, limit: float) -> Iterator[Ratio]:
    for name in sorted(values, key=values.__getitem__, reverse=True)[:5]:
        title = f"{what}: {name}"
        yield Ratio(
            what=title, unit=unit, ours=[values[name]], peer="limit", peers=[limit], at_most=1
        )


async def _longest_wait(http: httpx.AsyncClient, over: asyncio.Event) -> float:
    """Poll ``/livez`` until ``over`` is set, and return the highest latency in seconds.

    Latency counts from when the request was due, because the client shares the event loop with the suite.
    """
    longest = 0.0
    while not over.is_set():
        due = time.perf_counter() + PAUSE
        await asyncio.sleep(PAUSE)
        (await http.get("/livez")).raise_for_status()
        longest = max(longest, time.perf_counter() - due)
    return longest


def _reset_peak_memory() -> int:
    """Reset the peak memory counter and return the resident size in bytes.

    Free memory is first released to the operating system, so that it cannot hide growth.
    """
    gc.collect()
    ctypes.CDLL(None).malloc_trim(0)
    Path("/proc/self/clear_refs").write_text("5")
    return _memory("VmRSS")


def _memory(name: str) -> int:
    return int(Path("/proc/self/status").read_text().partition(f"{name}:")[2].split()[0]) * 1024

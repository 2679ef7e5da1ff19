"""The time from an event's commit until another service has handled it."""

import asyncio
import contextlib
import signal
import sys
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager

from sqlalchemy import text

from shared.db.database import Database
from shared.kernel.ids import new_id
from shared.messaging.rabbit import RabbitBus
from tests.bench.goal import Count, Figure, Measured, interleaved, p99, size
from tests.bench.parts import EFFECTS, LISTENER, Effects, consumer, in_background, relay
from tests.bench.servers import Servers, open_database
from tests.support.messaging.events import a_numbered_event

EVENTS, WARMING_UP, EVENTS_PER_SECOND = size(300, 10), size(30, 2), 50
TIMEOUT_SECONDS = 30.0


class LatencyRecorder:
    """Records when events are committed and when they are handled, by the machine's monotonic clock."""

    def __init__(self) -> None:
        self._begun: dict[str, float] = {}
        self._ended: dict[str, float] = {}
        self._progress = asyncio.Event()

    def begin(self, id: str) -> None:
        """Record the start of an event."""
        self._begun[id] = time.monotonic()

    def end(self, id: str, instant: float) -> None:
        """Record the end of an event. If the event arrives twice, the first arrival counts."""
        self._ended.setdefault(id, instant)
        self._progress.set()

    async def run(self, begin: Callable[[str], Awaitable[None]]) -> float:
        """Start events at a constant rate. Returns the 99th percentile in milliseconds, without the warm-up events."""
        ids = [new_id("bul") for _ in range(WARMING_UP + EVENTS)]
        async with asyncio.TaskGroup() as beginning, asyncio.timeout(TIMEOUT_SECONDS):
            for id in ids[:WARMING_UP]:
                await begin(id)
            await self._all_ended(WARMING_UP)
            start = time.monotonic()
            for i, id in enumerate(ids[WARMING_UP:]):
                await asyncio.sleep(start + i / EVENTS_PER_SECOND - time.monotonic())
                beginning.create_task(_begun(begin, id))
            await self._all_ended(len(ids))
        return p99([(self._ended[id] - self._begun[id]) * 1000 for id in ids[WARMING_UP:]])

    async def _all_ended(self, count: int) -> None:
        while len(self._ended) < count:
            self._progress.clear()
            await self._progress.wait()


async def measure(servers: Servers) -> Measured:
    """Measure with relay and consumer in the publishing process, and with each in a separate process."""
    counts: list[Count] = []

    async def one_process() -> float:
        recorder, bus = LatencyRecorder(), RabbitBus(servers.broker)
        effects = Effects(recorder.end)
        async with (
            _pair(servers, "one process", counts) as (publisher, listener),
            in_background(
                relay(publisher, bus),
                *consumer(listener, bus, effects.handlers, effects.on_commit),
            ),
        ):
            figure = await recorder.run(lambda event: _commit(publisher, recorder, event))
        await bus.close()
        return figure

    async def three_processes() -> float:
        recorder = LatencyRecorder()
        async with (
            _pair(servers, "three processes", counts) as (publisher, listener),
            AsyncExitStack() as stack,
        ):
            urls = [
                d.engine.url.render_as_string(hide_password=False) for d in (publisher, listener)
            ]
            await stack.enter_async_context(_process("relay", urls[0], servers.broker, recorder))
            await stack.enter_async_context(_process("consumer", urls[1], servers.broker, recorder))
            await stack.enter_async_context(
                in_background(publisher.wakeups.notify_other_processes())
            )
            return await recorder.run(lambda event: _commit(publisher, recorder, event))

    inside, outside = await interleaved(one_process, three_processes)
    what = "from an event's commit until it is handled, p99"
    figures = [
        Figure(f"{what}, one process", "ms", inside),
        Figure(f"{what}, three processes", "ms", outside),
    ]
    return Measured(counts=counts, figures=figures)


@asynccontextmanager
async def _pair(
    servers: Servers, shape: str, counts: list[Count]
) -> AsyncIterator[tuple[Database, Database]]:
    """Yields the databases of a publisher and a consumer. Counts the consumer's effects at the end of the block."""
    await servers.listening_queue(LISTENER)
    publisher, listener = (
        open_database(await servers.new_database()),
        open_database(await servers.new_database()),
    )
    async with listener.begin() as tx:
        await tx.run(text(EFFECTS))
    yield publisher, listener
    async with listener.begin() as tx:
        effects = await tx.rows(text("SELECT aggregate_id FROM effects"))
    expected = WARMING_UP + EVENTS
    counts.append(Count(f"{shape}: effects", expected, len(effects)))
    counts.append(Count(f"{shape}: events with an effect", expected, len(set(effects))))
    await publisher.close()
    await listener.close()


async def _commit(publisher: Database, recorder: LatencyRecorder, id: str) -> None:
    async with publisher.begin() as tx:
        await tx.publish(a_numbered_event(id, 1))
    recorder.begin(id)


@asynccontextmanager
async def _process(
    part: str, url: str, broker: str, recorder: LatencyRecorder
) -> AsyncIterator[None]:
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "tests.bench.parts", part, url, broker),
        stdout=asyncio.subprocess.PIPE,
    )

    async def read() -> None:
        assert process.stdout is not None
        async for line in process.stdout:
            id, instant = line.decode().split()
            recorder.end(id, float(instant))

    try:
        async with in_background(read()):
            yield
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.send_signal(signal.SIGKILL)
        await process.wait()


async def _begun(begin: Callable[[str], Awaitable[None]], id: str) -> None:
    await begin(id)

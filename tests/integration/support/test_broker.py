"""``RabbitNode`` starts, kills and freezes real RabbitMQ processes, and leaves none behind."""

import asyncio
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from tempfile import gettempdir

import aio_pika
import pytest

from deploy.trial.broker import RabbitNode, RabbitUnavailable
from tests.support.eventually import eventually

pytestmark = [pytest.mark.rabbit, pytest.mark.soak]

OTHER_PROCESS = """
import sys
from deploy.trial.broker import RabbitNode
node = RabbitNode()
node.start()
print(*node.pids, flush=True)
sys.stdin.readline()
"""


@pytest.fixture
def nodes() -> Iterator[tuple[RabbitNode, RabbitNode]]:
    with ExitStack() as stack:
        yield stack.enter_context(RabbitNode()), stack.enter_context(RabbitNode())


async def publish(url: str, queue: str, body: bytes) -> None:
    async with await aio_pika.connect(url) as connection:
        channel = await connection.channel(publisher_confirms=True)
        await channel.declare_queue(queue, durable=True, arguments={"x-queue-type": "quorum"})
        message = aio_pika.Message(body, delivery_mode=aio_pika.DeliveryMode.PERSISTENT)
        await channel.default_exchange.publish(message, queue)


async def take(url: str, queue: str) -> bytes | None:
    async with await aio_pika.connect(url) as connection:
        channel = await connection.channel()
        message = await (await channel.get_queue(queue)).get(fail=False)
        if message is None:
            return None
        await message.ack()
        return message.body


def with_descendants(pids: list[int]) -> set[int]:
    """Return ``pids`` and all their descendant processes."""
    parents = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = stat.read_text().rpartition(")")[2].split()
        except FileNotFoundError, ProcessLookupError:
            continue
        parents[int(stat.parent.name)] = int(fields[1])
    found = set(pids)
    while more := {pid for pid, parent in parents.items() if parent in found} - found:
        found |= more
    return found


def running(pids: set[int]) -> set[int]:
    """Return the ``pids`` that are still running, excluding zombies."""
    alive = set()
    for pid in pids:
        try:
            state = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
        except FileNotFoundError, ProcessLookupError:
            continue
        alive |= set() if state == "Z" else {pid}
    return alive


def working_folder(pid: int) -> Path:
    return Path(f"/proc/{pid}/cwd").resolve()


async def assert_a_killed_node_keeps_its_url_and_messages(
    first: RabbitNode, second: RabbitNode
) -> None:
    await publish(first.url, "orders", b"kept")
    await publish(second.url, "orders", b"other")

    url, before = first.url, first.pids
    await asyncio.to_thread(first.kill)
    assert not running(set(before))
    assert await take(second.url, "orders") == b"other"
    with pytest.raises(aio_pika.exceptions.AMQPConnectionError):
        await take(url, "orders")

    await asyncio.to_thread(first.start)
    assert first.url == url
    assert await take(url, "orders") == b"kept"
    assert await take(url, "orders") is None


async def assert_a_frozen_node_confirms_only_when_resumed(node: RabbitNode) -> None:
    node.send_signal(signal.SIGSTOP)
    frozen = asyncio.create_task(publish(node.url, "orders", b"late"))
    done, _ = await asyncio.wait([frozen], timeout=1)
    assert not done

    node.send_signal(signal.SIGCONT)
    await frozen
    assert await take(node.url, "orders") == b"late"


async def assert_stopping_leaves_no_process_even_if_frozen(
    first: RabbitNode, second: RabbitNode
) -> None:
    second.send_signal(signal.SIGSTOP)
    everything = with_descendants(first.pids + second.pids)
    assert len(everything) > 4

    for node in (first, second):
        await asyncio.to_thread(node.stop)
    assert not first.pids

    async def all_gone() -> bool:
        return not running(everything)

    assert await eventually(all_gone, within=5)
    with pytest.raises(RabbitUnavailable):
        first.send_signal(signal.SIGSTOP)


async def test_nodes_keep_messages_through_kill_and_freeze_and_stop_completely(
    nodes: tuple[RabbitNode, RabbitNode],
) -> None:
    first, second = nodes
    assert first.url != second.url

    await assert_a_killed_node_keeps_its_url_and_messages(first, second)
    await assert_a_frozen_node_confirms_only_when_resumed(second)
    await assert_stopping_leaves_no_process_even_if_frozen(first, second)


async def test_node_listens_on_loopback_only(rabbit: RabbitNode) -> None:
    lines = [
        line.split()
        for table in ("/proc/net/tcp", "/proc/net/tcp6")
        for line in Path(table).read_text().splitlines()[1:]  # noqa: ASYNC240 - not a disk
    ]
    sockets = {
        os.readlink(link)  # noqa: PTH115 - not a path
        for pid in rabbit.pids
        for link in Path(f"/proc/{pid}/fd").iterdir()  # noqa: ASYNC240
    }
    ours = {row[1].partition(":")[0] for row in lines if f"socket:[{row[9]}]" in sockets}
    loopback = {"0100007F", "00000000000000000000000001000000", "0000000000000000FFFF00000100007F"}
    assert ours
    assert ours <= loopback


async def test_killed_test_run_leaves_no_process_and_no_folder() -> None:
    process = subprocess.Popen(  # noqa: ASYNC220 - read below in a thread
        [sys.executable, "-c", OTHER_PROCESS],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        env={"PYTHONPATH": os.pathsep.join(sys.path), "TMPDIR": gettempdir()},
    )
    assert process.stdout is not None
    pids = [int(pid) for pid in (await asyncio.to_thread(process.stdout.readline)).split()]
    everything, folder = with_descendants(pids), working_folder(pids[0])
    assert len(everything) > 2, "the broker's processes were not found"
    assert folder.name.startswith("gongyue-rabbit-"), "the broker's folder was not found"

    process.send_signal(signal.SIGKILL)
    process.communicate()

    async def all_gone() -> bool:
        return not running(everything) and not folder.exists()

    assert await eventually(all_gone, within=10)

"""Runs the commands of ``docs/operations/cluster.md`` verbatim, then kills the first PostgreSQL and RabbitMQ servers to test
failover.
"""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.e2e.cluster.servers import GROW, JOIN, QUEUES, TAKE_OVER, Servers
from tests.support.eventually import eventually

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(900)]


async def test_failover_to_the_replica_loses_no_confirmed_write(servers: Servers) -> None:
    servers.on("suite", "python -m deploy.cli migrate")
    servers.add_replica()

    async def both_have_rows() -> bool:
        return servers.stored("db2") > 0

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(servers.write, "rows")
        await eventually(both_have_rows, within=60)
        servers.compose("kill db1")
        before = servers.stored("db2")
        servers.on("db2", TAKE_OVER)
        confirmed = writing.result()
    assert confirmed > before, "nothing was written after the loss"
    assert servers.stored("db2") >= confirmed


async def test_queues_survive_the_loss_of_their_original_node(servers: Servers) -> None:
    servers.on("suite", "python -m deploy.cli topology")
    for node in ("mq2", "mq3"):
        servers.on(node, JOIN)
    # Each queue is still on its original node only. A node's name has one "@".
    assert all(members.count("@") == 1 for _, members in servers.queues("mq1").values())
    servers.on("mq1", GROW)

    async def messages_arrive() -> bool:
        return servers.queues("mq2")["notifications.events.v1"][0] != "0"

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(servers.write, "messages")
        await eventually(messages_arrive, within=60)
        servers.compose("kill mq1")
        confirmed = writing.result()

    assert len(servers.queues("mq2")) == QUEUES

    async def all_are_there() -> bool:
        """RabbitMQ updates its message counts only every few seconds."""
        return int(servers.queues("mq2")["notifications.events.v1"][0]) >= confirmed

    await eventually(all_are_there, within=20)

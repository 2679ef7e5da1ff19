"""Checks of RabbitMQ: its queues, its users and its nodes."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import httpx

from deploy.checks.connections import started
from deploy.checks.errors import CheckFailed
from deploy.docker.broker_nodes import nodes_without_copies
from deploy.docker.broker_users import users_lacking_rights, vhost_of
from shared.messaging.rabbit import (
    QueuesHidden,
    UserRefused,
    dead_letter_queue_name,
    queue_name,
    read_queues,
)
from shared.service.declaration import Service

_AFTER_LOSS = ". Check the password. If RabbitMQ has lost its data, create its administrator and run gongyue topology"


async def check_broker(services: Sequence[Service]) -> str:
    """Check that all queues exist, and that each started service consumes its queue."""
    try:
        queues = await read_queues(services[0].suite.broker(), _names(services))
    except QueuesHidden:  # the workers' heartbeats still show whether they take their events
        return "answers, but does not show its queues to this user"
    except UserRefused as error:
        raise CheckFailed("it refuses the user in GONGYUE_BROKER_URL", _AFTER_LOSS) from error

    consumer_counts = {name: queue.consumers for name, queue in queues.items() if queue}
    if missing := [name for name in queues if name not in consumer_counts]:
        raise CheckFailed(f"lacks the queues {', '.join(missing)}", ": run gongyue topology")

    without_consumer = [
        service.name
        for service in await started(services)
        if not consumer_counts[queue_name(service.name)]
    ]
    if without_consumer:
        raise CheckFailed(
            f"nobody takes the events for {', '.join(without_consumer)}",
            ". Does a worker run? If its log has part_failed with ACCESS_REFUSED, its user lacks rights:"
            " run gongyue topology",
        )
    return "has the queues of all services, and those that run take their events"


async def check_broker_users(services: Sequence[Service], management: str) -> str:
    vhost = vhost_of(services[0].suite.broker())
    with _explaining_refusals():
        users = await users_lacking_rights(management, vhost, _names(services))

    if users:
        raise CheckFailed(
            f"{', '.join(users)} may not do all that this release does", ": run gongyue topology"
        )
    return "may do what this release does"


async def check_broker_nodes(services: Sequence[Service], management: str) -> str:
    vhost = vhost_of(services[0].suite.broker())
    queues = [
        queue_of(name)
        for name in _names(services)
        for queue_of in (queue_name, dead_letter_queue_name)
    ]
    with _explaining_refusals():
        nodes = await nodes_without_copies(management, vhost, queues)

    if nodes:
        commands = " and ".join(f"rabbitmq-queues grow {node} all" for node in nodes)
        raise CheckFailed(
            "queues have too few copies to survive the loss of a node", f": run {commands}"
        )
    return "have copies of the queues"


@contextmanager
def _explaining_refusals() -> Iterator[None]:
    try:
        yield
    except httpx.HTTPStatusError as error:
        if not error.response.is_client_error:
            raise
        finding = f"the management API answers {error.response.status_code}"
        raise CheckFailed(finding, _AFTER_LOSS) from error


def _names(services: Sequence[Service]) -> list[str]:
    return [service.name for service in services]

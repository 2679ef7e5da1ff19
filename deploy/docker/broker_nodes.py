"""Finds RabbitMQ cluster nodes that have no replica of a queue because they joined after it was declared."""

from collections.abc import Collection
from urllib.parse import quote

from deploy.docker.broker_users import management_api

COPIES = 3
"""Number of replicas that RabbitMQ creates for a new queue if the cluster has enough nodes."""


async def nodes_without_copies(management: str, vhost: str, queues: Collection[str]) -> list[str]:
    """Return the names of the nodes that should have a replica of one of the ``queues`` but do not.

    ``management`` is the URL of the management API. Raises ``HTTPStatusError`` if a request to it fails.
    """
    async with management_api(management) as http:
        nodes = (await http.get("/api/nodes?columns=name")).raise_for_status().json()
        path = f"/api/queues/{quote(vhost, safe='')}?columns=name,members"
        all_queues = (await http.get(path)).raise_for_status().json()

    node_names = {node["name"] for node in nodes}
    lacking: set[str] = set()
    for queue in all_queues:
        if queue["name"] in queues:
            replica_nodes = set(queue["members"])
            if len(replica_nodes) < COPIES:
                lacking |= node_names - replica_nodes
    return sorted(lacking)

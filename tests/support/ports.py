"""Opening and closing the ports of test servers."""

import asyncio
import itertools
import os
import random
import socket
from contextlib import suppress

_WORKER = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))  # noqa: TID251 - set by pytest
_WORKERS = int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1"))  # noqa: TID251 - set by pytest
# Below the ephemeral range, so that no outgoing connection takes a port before its server binds it.
_OWN_PORTS = range(10_000 + _WORKER, 30_000, _WORKERS)
_CANDIDATES = itertools.cycle(random.SystemRandom().sample(_OWN_PORTS, len(_OWN_PORTS)))


def free_port() -> int:
    """Return a free port on 127.0.0.1.

    A server binds its port seconds later, so a port that is free now may already be promised. Therefore each pytest
    worker has its own ports, and uses all of them before it repeats one.
    """
    while True:
        port = next(_CANDIDATES)
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port


async def close_server(server: asyncio.Server) -> None:
    """Stop listening, after the connections that have just been accepted have reached their protocols.

    ``Server.close`` alone leaks such a connection, and its ``ResourceWarning`` fails whichever test is running when the
    garbage collector finds it.
    """
    for listener in server.sockets:
        asyncio.get_running_loop().remove_reader(listener.fileno())
    for _ in range(
        3
    ):  # asyncio accepts, creates the transport and calls the protocol in separate iterations
        await asyncio.sleep(0)
    server.close()

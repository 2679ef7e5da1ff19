"""Port allocation for test servers."""

import secrets
import socket
from contextlib import suppress


def free_port() -> int:
    """Return a free port on 127.0.0.1, below the ephemeral range so that no outgoing connection takes it before use."""
    while True:
        port = secrets.choice(range(10_000, 30_000))
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port

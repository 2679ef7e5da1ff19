"""Ports for the servers of tests."""

import secrets
import socket
from contextlib import suppress


def free_port() -> int:
    """A free port on 127.0.0.1, below those that the system gives to outgoing connections meanwhile."""
    while True:
        port = secrets.choice(range(10_000, 30_000))
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port

"""Records the addresses to which the tests connect."""

import asyncio
import sys
from collections.abc import AsyncIterator, Callable, Mapping
from ipaddress import ip_address
from typing import Any

import pytest
import uvloop

PUBLIC = "93.184.215.14"
"""A public address. No test really connects to it."""


def pytest_asyncio_loop_factories() -> Mapping[str, Callable[[], asyncio.AbstractEventLoop]]:
    """Run these tests on uvloop, as in production, because they depend on how the event loop connects.

    Other tests use the standard library's loop: uvloop can hang when closing a loop that many tests have used.
    """
    return {"uvloop": uvloop.new_event_loop}


class ConnectionLog:
    """Records the addresses to which the test connects, from calls to the event loop and to Python's ``socket``.

    Connections to other machines are refused, so that no request leaves this machine.
    """

    def __init__(self) -> None:
        self.addresses: list[str] = []

    @property
    def non_public(self) -> list[str]:
        """The recorded addresses, except the public one."""
        return [address for address in self.addresses if address != PUBLIC]

    def note(self, host: object) -> None:
        """Record a connection.

        Raises ValueError for a host name, because connecting to a name would look it up a second time.
        Raises ConnectionRefusedError for addresses outside of loopback.
        """
        address = ip_address(str(host))
        self.addresses.append(str(address))
        if not address.is_loopback:
            raise ConnectionRefusedError(f"{address} is not on this machine")


_watching: list[ConnectionLog] = []


def _listen(event: str, arguments: tuple[Any, ...]) -> None:
    if event == "socket.connect" and isinstance(arguments[1], tuple):
        for dials in _watching:
            dials.note(arguments[1][0])


@pytest.fixture(scope="session")
def _hook() -> None:
    """Install the audit hook. Python cannot remove it again, so it does nothing while no test records."""
    sys.addaudithook(_listen)


@pytest.fixture
async def connection_log(
    _hook: None, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[ConnectionLog]:
    """Records the addresses to which this test connects."""
    dials = ConnectionLog()
    loop = asyncio.get_running_loop()
    connect: Any = loop.create_connection

    async def create_connection(factory: Any, host: Any = None, *more: Any, **named: Any) -> Any:
        dials.note(host)
        return await connect(factory, host, *more, **named)

    monkeypatch.setattr(loop, "create_connection", create_connection)
    _watching.append(dials)
    yield dials
    _watching.remove(dials)

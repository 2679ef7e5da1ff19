"""Records the addresses to which the tests connect."""

import asyncio
import sys
from collections.abc import AsyncIterator, Callable, Mapping
from typing import Any

import pytest
import uvloop

from tests.support.notifications.connection_log import ConnectionLog


def pytest_asyncio_loop_factories() -> Mapping[str, Callable[[], asyncio.AbstractEventLoop]]:
    """Run these tests on uvloop, as in production, because they depend on how the event loop connects.

    Other tests use the standard library's loop: uvloop can hang when closing a loop that many tests have used.
    """
    return {"uvloop": uvloop.new_event_loop}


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

"""A mock server that stops while a client connects leaves no connection open."""

import asyncio
import socket

import pytest

from tests.support.notifications.webhook_receiver import running_receiver


@pytest.mark.parametrize("iterations", range(5))
async def test_the_receiver_closes_a_connection_at_any_stage_of_accepting_it(iterations):
    with socket.socket() as client:
        async with running_receiver() as receiver:
            host, port = receiver.address.split(":")
            client.connect((host, int(port)))
            for _ in range(iterations):
                await asyncio.sleep(0)
        client.settimeout(5)
        with pytest.raises(ConnectionError):
            await asyncio.to_thread(read_or_raise, client)


def read_or_raise(client):
    if not client.recv(1):
        raise ConnectionError("closed")

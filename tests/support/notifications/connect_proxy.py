"""A local HTTP CONNECT proxy, which lets a test intercept requests addressed to third-party hosts."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress


@asynccontextmanager
async def proxy(port: int, status: str = "200 OK") -> AsyncIterator[tuple[int, list[str]]]:
    """Run a CONNECT proxy that routes every tunnel to the local ``port``, or rejects them all if ``status`` is not 2xx.

    Yield the proxy's port and the list of requested hosts.
    """
    requested: list[str] = []

    async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(ConnectionError):
            while data := await reader.read(65_536):
                writer.write(data)
        writer.close()

    async def tunnel(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        head = await reader.readuntil(b"\r\n\r\n")
        target = head.split(b" ")[1]
        assert b"\r\nHost: " + target + b"\r\n" in head
        requested.append(target.decode())
        writer.write(f"HTTP/1.1 {status}\r\n\r\n".encode())
        if not status.startswith("2"):
            writer.close()
            return
        there, to_there = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(copy(reader, to_there), copy(there, writer))

    async with await asyncio.start_server(tunnel, "127.0.0.1") as server:
        yield server.sockets[0].getsockname()[1], requested

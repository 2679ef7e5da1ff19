"""Parsing the HTTP responses of witnesses, including variations that HTTP allows."""

import asyncio
from pathlib import Path

import pytest

from services.notifications.optional.public_log.outbound import WitnessResponse, send_checkpoint

CONFLICT = (Path(__file__).parents[3] / "data/ordinary/witness-409.http").read_bytes()
SIGNED = b"HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=latin-1\r\n\r\n" + "— w\n".encode()


@pytest.mark.parametrize(
    ("sent", "read"),
    [
        (CONFLICT, WitnessResponse(409, size=17)),
        (CONFLICT.replace(b"text/x.tlog", b"Text/X.Tlog"), WitnessResponse(409, size=17)),
        (CONFLICT.replace(b"x.tlog.size", b"plain"), WitnessResponse(409)),
        (CONFLICT.replace(b"17", b"-1"), WitnessResponse(409)),
        (SIGNED, WitnessResponse(200, "— w\n")),
    ],
)
async def test_witness_response_is_parsed(sent: bytes, read: WitnessResponse) -> None:
    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"old 0\n")
        writer.write(sent)
        writer.close()

    async with await asyncio.start_server(answer, "127.0.0.1", 0) as witness:
        url = f"http://127.0.0.1:{witness.sockets[0].getsockname()[1]}"
        assert await send_checkpoint(url, "old 0\n", None) == read

"""An SMTP server in its own process that accepts each e-mail after a delay, and can log it."""

import asyncio
import json
import os
import subprocess
import sys
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import NamedTuple, TextIO

from aiosmtpd.smtp import SMTP, Envelope, Session

SECONDS = 0.05


class ReceivedEmail(NamedTuple):
    """A line of the server's log. ``at`` is a Unix time."""

    at: float
    recipient: str
    content: str


class Handler:
    """Accepts every e-mail."""

    def __init__(self, delay: float, log: TextIO) -> None:
        self._delay = delay
        self._log = log

    async def handle_DATA(self, _server: SMTP, _session: Session, envelope: Envelope) -> str:
        await asyncio.sleep(self._delay)
        for recipient in envelope.rcpt_tos:
            email = ReceivedEmail(time.time(), recipient, envelope.content.decode())
            print(json.dumps(email), file=self._log, flush=True)
        return "250 OK"


class DistantSMTP(SMTP):
    """Delays each answer by ``round_trip`` seconds, as a network would."""

    def __init__(self, handler: Handler, round_trip: float) -> None:
        super().__init__(handler, loop=asyncio.get_running_loop())
        self._round_trip = round_trip

    async def push(self, status: str) -> None:
        is_last_line = status[3:4] != "-"
        if self._round_trip and is_last_line:
            await asyncio.sleep(self._round_trip)
        await super().push(status)


async def serve(handler: Handler, round_trip: float) -> None:
    """Print the URL of the server, and run until killed."""
    loop = asyncio.get_running_loop()
    server = await loop.create_server(lambda: DistantSMTP(handler, round_trip), "127.0.0.1", 0)
    print(f"smtp://127.0.0.1:{server.sockets[0].getsockname()[1]}", flush=True)
    await server.serve_forever()


@asynccontextmanager
async def mail_server(
    *, delay: float = SECONDS, log: Path = Path(os.devnull), round_trip: float = 0
) -> AsyncIterator[str]:
    """Run the server until the block ends. Yields its URL."""
    process = await asyncio.create_subprocess_exec(
        sys.executable, "-m", __name__, str(delay), log, str(round_trip), stdout=subprocess.PIPE
    )
    assert process.stdout is not None
    try:
        yield (await process.stdout.readline()).decode().strip()
    finally:
        process.kill()
        await process.wait()


def received_emails(log: Path) -> list[ReceivedEmail]:
    return [ReceivedEmail(*json.loads(line)) for line in log.read_text().splitlines()]


if __name__ == "__main__":
    with Path(sys.argv[2]).open("w") as log_file:
        asyncio.run(serve(Handler(delay=float(sys.argv[1]), log=log_file), float(sys.argv[3])))

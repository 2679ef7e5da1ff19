"""An SMTP server in its own process that accepts each e-mail after a short delay and discards it."""

import asyncio
import subprocess
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from aiosmtpd.smtp import SMTP

SECONDS = 0.05


class Handler:
    """Accepts every e-mail."""

    async def handle_DATA(self, _server: Any, _session: Any, _envelope: Any) -> str:
        await asyncio.sleep(SECONDS)
        return "250 OK"


async def serve() -> None:
    """Print the URL of the server, and run until killed."""
    loop = asyncio.get_running_loop()
    server = await loop.create_server(lambda: SMTP(Handler(), loop=loop), "127.0.0.1", 0)
    print(f"smtp://127.0.0.1:{server.sockets[0].getsockname()[1]}", flush=True)
    await server.serve_forever()


@asynccontextmanager
async def mail_server() -> AsyncIterator[str]:
    """Run the server until the block ends. Yields its URL."""
    process = await asyncio.create_subprocess_exec(
        sys.executable, "-m", __name__, stdout=subprocess.PIPE
    )
    assert process.stdout is not None
    try:
        yield (await process.stdout.readline()).decode().strip()
    finally:
        process.kill()
        await process.wait()


if __name__ == "__main__":
    asyncio.run(serve())

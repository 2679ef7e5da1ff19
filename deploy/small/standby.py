"""Standby: the state of a server that has the association's data, but may not be the one that people use.

Such a server lacks later votes and entries. So it sends no notice, runs no deadline and changes nothing in the SFTP
folder, until the operator runs ``gongyue-server take-over``. ``standby_guard.py`` is the running service's part.
"""

import asyncio
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from deploy.small.server_id import fetch_server_id
from deploy.small.system import LOCAL_URL, Stop

MARKER = Path("/var/lib/gongyue/standby")
"""The server is on standby while this file exists. ``gongyue.service`` names it too."""


def explanation() -> Stop:
    """Return what the operator is told about the standby. It names the machine, because two share the address."""
    name = socket.gethostname()
    return Stop(
        f"服务器 {name} 处于待命状态：不发送消息，不处理到期事项，也不上传备份。原因是它恢复了另一台服务器的备份，或发现域名指向了另一台服务器。"
        "如果它已被取代，请将其关闭。如果应由它接管，请先关闭另一台，再运行：sudo gongyue-server take-over",
        f"The server {name} is on standby: it sends no notices, runs no deadlines and uploads no backups. It has"
        " restored another server's backup, or has found another server at its address. If it has been replaced, switch"
        " it off. If it is the one to use, switch off the other, and run: sudo gongyue-server take-over",
    )


def is_on() -> bool:
    return MARKER.exists()


def require_off() -> None:
    """Raise ``Stop`` if this server is on standby."""
    if is_on():
        raise explanation()


def create_marker(marker: Path) -> None:
    """Create the marker so that it survives a power failure."""
    with suppress(FileExistsError):
        marker.touch(exist_ok=False)  # follows no link that the service's user may have put there

    folder = os.open(marker.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


@contextmanager
def entering() -> Iterator[None]:
    """Go on standby before the block puts another server's data in place. Undo that if it raises ``Stop``."""
    was_on = is_on()
    create_marker(MARKER)
    try:
        yield
    except Stop:
        if not was_on:
            MARKER.unlink()
        raise


def require_own_address(public_url: str) -> None:
    """Raise ``Stop`` if another Gongyue server answers at ``public_url``."""
    # Ask the address first: Caddy holds that request while this server's own service is starting.
    found_id = asyncio.run(fetch_server_id(public_url))
    if found_id and found_id != asyncio.run(fetch_server_id(LOCAL_URL)):
        raise Stop(
            f"{public_url} 指向另一台服务器。如果应由本服务器接管，请关闭那一台，并将域名指向本服务器。",
            f"{public_url} leads to another server. If this is the server to use, switch off the other one, and point"
            " the host name here.",
        )

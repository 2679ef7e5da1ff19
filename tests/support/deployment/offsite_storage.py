"""An SFTP server on loopback, as a small server's off-site storage."""

from collections.abc import AsyncIterator
from functools import partial
from pathlib import Path

import asyncssh
import pytest

from deploy.small.sftp_folder import SftpFolder


class _NoAuthServer(asyncssh.SSHServer):
    def begin_auth(self, username: str) -> bool:
        return False


@pytest.fixture
async def offsite_storage(tmp_path: Path) -> AsyncIterator[SftpFolder]:
    """Off-site storage on an SFTP server whose root is the folder ``away``."""
    key = asyncssh.generate_private_key("ssh-ed25519")
    (tmp_path / "away").mkdir()
    files = partial(asyncssh.SFTPServer, chroot=bytes(tmp_path / "away"))
    async with asyncssh.listen(
        "127.0.0.1", 0, server_factory=_NoAuthServer, server_host_keys=[key], sftp_factory=files
    ) as server:
        port, public = str(server.get_port()), key.export_public_key().decode()
        yield SftpFolder("127.0.0.1", port, public, "keeper", "secret", "/")

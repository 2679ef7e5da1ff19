"""Off-site backup storage: a folder on an SFTP server.

``asyncssh`` is imported lazily, because importing it starts a subprocess that searches for a library.
"""

import asyncio
import re
import secrets
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import asdict, dataclass, field, fields
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Self

lazy import asyncssh

from deploy.small import standby
from deploy.small.system import Stop

SFTP_TIMEOUT_SECONDS = 30


@dataclass(frozen=True, slots=True)
class SftpFolder:
    """A backup folder on an SFTP server, with the credentials to access it.

    The password is sent only to a server that has ``host_key``. All operations raise ``Stop`` on failure. On
    standby, so do all that would change the folder.
    """

    host: str
    port: str
    host_key: str
    account: str
    password: str = field(repr=False)
    folder: str

    @classmethod
    def of(cls, settings: Mapping[str, str]) -> Self | None:
        """Return the SFTP folder configured in the ``SFTP_*`` settings, or None if there is none."""
        if not settings.get("SFTP_HOST"):
            return None
        return cls(*(settings[f"SFTP_{part.name.upper()}"] for part in fields(cls)))

    def settings(self) -> dict[str, str]:
        """Return the ``SFTP_*`` settings that describe this folder. This is the inverse of ``of``."""
        return {f"SFTP_{name.upper()}": value for name, value in asdict(self).items()}

    def sizes(self) -> dict[str, int]:
        """Return the sizes of the files in the folder, by file name."""

        async def list_sizes(sftp: asyncssh.SFTPClient) -> dict[str, int]:
            return {str(entry.filename): entry.attrs.size or 0 for entry in await sftp.readdir(".")}

        return self._run_connected(list_sizes)

    def put(self, file: Path) -> None:
        """Upload a file under a temporary name, and rename it when it is complete."""

        async def upload(sftp: asyncssh.SFTPClient) -> None:
            draft = f"{file.name}.part"
            await sftp.put(file, draft, sparse=False)
            if await sftp.getsize(draft) != size:
                raise asyncssh.SFTPFailure("the uploaded file has the wrong size")
            await sftp.rename(draft, file.name)

        standby.require_off()
        size = file.stat().st_size
        self._run_connected(upload)

    def get(self, name: str, file: Path) -> None:
        """Download the remote file ``name`` to ``file``."""
        self._run_connected(lambda sftp: sftp.get(name, file, follow_symlinks=True, sparse=False))

    def delete(self, *names: str) -> None:
        """Delete the named files from the SFTP folder."""

        async def remove_all(sftp: asyncssh.SFTPClient) -> None:
            for name in names:
                await sftp.remove(name)

        standby.require_off()
        self._run_connected(remove_all)

    def verify_access(self) -> None:
        """Test the SFTP account by uploading, listing, downloading and deleting a small file. On standby, only list."""
        if standby.is_on():
            self.sizes()
            return

        with TemporaryDirectory() as folder:
            trial = Path(folder, f"trial-{secrets.token_hex(4)}")
            copy = Path(folder, "copy")
            trial.write_text("Gongyue")
            self.put(trial)

            try:
                if trial.name not in self.sizes():
                    raise _sftp_error(
                        self.host,
                        ValueError("the uploaded test file is missing from the folder listing"),
                    )

                self.get(trial.name, copy)
                if copy.read_bytes() != trial.read_bytes():
                    raise _sftp_error(
                        self.host,
                        ValueError("the downloaded test file differs from the uploaded one"),
                    )
            finally:
                self.delete(trial.name)

    def _run_connected[Result](
        self, job: Callable[[asyncssh.SFTPClient], Awaitable[Result]]
    ) -> Result:
        """Connect to the server, and run ``job`` in the backup folder, which is created if needed."""

        async def connected() -> Result:
            async with (
                asyncssh.connect(
                    self.host,
                    int(self.port),
                    username=self.account,
                    password=self.password,
                    known_hosts=([asyncssh.import_public_key(self.host_key)], [], []),
                    client_keys=None,
                    config=None,
                    connect_timeout=SFTP_TIMEOUT_SECONDS,
                    keepalive_interval=SFTP_TIMEOUT_SECONDS,
                ) as connection,
                # Other files in the folder may have GBK-encoded names.
                connection.start_sftp_client(path_errors="surrogateescape") as sftp,
            ):
                folder = await _literal_or_home_path(sftp, self.folder)
                if not await sftp.isdir(folder) and not standby.is_on():
                    await sftp.makedirs(folder)
                await sftp.chdir(folder)
                return await job(sftp)

        try:
            return asyncio.run(connected())
        except asyncssh.HostKeyNotVerifiable:
            raise Stop(
                f"{self.host} 的指纹已改变。若确实更换了该服务器，请运行：sudo gongyue-server change backups",
                f"The fingerprint of {self.host} has changed. If that server was replaced, run: sudo gongyue-server change backups",
            ) from None
        except (asyncssh.Error, OSError) as error:
            raise _sftp_error(self.host, error) from error


async def _literal_or_home_path(sftp: asyncssh.SFTPClient, folder: str) -> str:
    """Return ``folder`` as typed if it exists, and otherwise relative to the home folder.

    Earlier releases created a folder literally named "~". If it exists, it holds the backups.
    """
    return folder if await sftp.isdir(folder) else _in_home(folder)


def _in_home(folder: str) -> str:
    """Strip a leading ``~`` from a path. SFTP does not expand it, but sessions start in the home folder."""
    return re.sub(r"^[~～](?:/+|$)", "", folder) or "."


def fetch_host_key(host: str, port: int) -> tuple[str, str]:
    """Fetch an SFTP server's host key and return ``(public key, fingerprint)``. Raises ``Stop`` on failure."""

    async def fetch() -> asyncssh.SSHKey | None:
        async with asyncio.timeout(SFTP_TIMEOUT_SECONDS):
            return await asyncssh.get_server_host_key(host, port, config=None)

    try:
        key = asyncio.run(fetch())
    except (asyncssh.Error, OSError, UnicodeError) as error:
        raise _sftp_error(host, error) from error
    if key is None:
        raise _sftp_error(host, ValueError("the server did not present a host key"))
    return key.export_public_key().decode().strip(), key.get_fingerprint()


def _sftp_error(host: str, error: Exception) -> Stop:
    text = str(error) or type(error).__name__
    return Stop(f"无法使用备份服务器 {host}：", f"The backup server {host} cannot be used:", text)

"""An OpenSSH SFTP server as a backup destination. It listens only on sockets of the test servers attached to it."""

import os
import socket
import subprocess
import threading
from contextlib import suppress
from pathlib import Path
from typing import Self

from tests.support.bare import system
from tests.support.bare.server import BareServer

HOST, ACCOUNT, PASSWORD = "backups.association.local", "keeper", "kept-far-away"

_USER_ID = 2000
_SETTINGS = """UsePAM no
HostKey /mnt/host_key
PasswordAuthentication yes
Subsystem sftp internal-sftp
ForceCommand internal-sftp
DisableForwarding yes
"""
# Builds an overlay layer on top of a fresh Debian system. The packages are only unpacked, which is much faster than
# installing them.
_LAYER = f"""
mkdir layer work root unpacked
for package in "$2"/*.deb; do dpkg-deb --extract "$package" unpacked; done
unshare --mount sh -ec '
mount -t overlay -o "lowerdir=$0,upperdir=layer,workdir=work" overlay root
tar -C unpacked -c . | tar -C root -x --keep-directory-symlink
mkdir -p root/run/sshd
chroot root useradd --system sshd
chroot root useradd --create-home --uid {_USER_ID} {ACCOUNT}
echo {ACCOUNT}:{PASSWORD} | chroot root chpasswd --crypt-method SHA512
' "$1"
rm -r unpacked
printf %s '{_SETTINGS}' >layer/etc/ssh/sshd_config
"""
_INSIDE = f"""
mount -t overlay -o "ro,lowerdir=$1" overlay root
mount --rbind /dev root/dev
mount --bind keys root/mnt
mount --bind files root/home/{ACCOUNT}
shift
exec chroot root "$@"
"""


class SftpServer:
    """An SFTP server for backups that stores its data in ``folder``.

    ``files`` is the home directory of the SFTP account. While ``on`` is false, the server closes every connection
    immediately.
    """

    url = f"sftp://{ACCOUNT}:{PASSWORD}@{HOST}"

    def __init__(self, folder: Path, *, suite: str = system.SUITE) -> None:
        debian, packages = system.debian(suite), system.packages(suite, ["openssh-server"])
        layer = system.build_cached(f"{suite}-sftp", _LAYER, debian, packages) / "layer"
        namespaces = ["--mount", "--net", "--pid", "--fork", "--kill-child"]
        self._inside = ["unshare", *namespaces, "sh", "-ec", _INSIDE, "sftp", f"{layer}:{debian}"]
        self._folder = folder
        self._listeners: list[tuple[socket.socket, threading.Thread]] = []
        self._sessions: list[subprocess.Popen[bytes]] = []
        self.files = folder / "files"
        self.on = True

    def __enter__(self) -> Self:
        for name in ("root", "keys", "files"):
            (self._folder / name).mkdir(parents=True)
        os.chown(self.files, _USER_ID, _USER_ID)
        self.change_host_key()
        return self

    def __exit__(self, *_: object) -> None:
        for listener, thread in self._listeners:
            listener.shutdown(socket.SHUT_RDWR)
            thread.join()
            listener.close()
        for session in self._sessions:
            session.kill()
            session.wait()

    def serve(self, server: BareServer) -> None:
        """Make this SFTP server reachable from ``server`` under the name ``HOST``, on port 22."""
        listener = server.listen(HOST, 22)
        thread = threading.Thread(target=self._accept, args=(listener,), daemon=True)
        thread.start()
        self._listeners.append((listener, thread))

    def change_host_key(self) -> None:
        """Generate a new SSH host key, as if another machine had replaced this one."""
        (self._folder / "keys/host_key").unlink(missing_ok=True)
        keygen = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "/mnt/host_key"]
        subprocess.run([*self._inside, *keygen], cwd=self._folder, check=True)

    def _accept(self, listener: socket.socket) -> None:
        sshd = [*self._inside, "/usr/sbin/sshd", "-i", "-e"]
        with suppress(OSError), (self._folder / "log").open("a") as log:
            while True:
                with listener.accept()[0] as connection:
                    if self.on:
                        line = connection.fileno()
                        self._sessions.append(
                            subprocess.Popen(
                                sshd, cwd=self._folder, stdin=line, stdout=line, stderr=log
                            )
                        )

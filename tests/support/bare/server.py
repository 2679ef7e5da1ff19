"""A fresh Debian server, booted by a real systemd in a container.

The server has no outside network access, and shuts down when the process that started it exits.
"""

import socket
import ssl
import subprocess
import tempfile
import time
from collections.abc import Iterable
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Self

import httpx
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.support.bare import python_download, system
from tests.support.containers.machine import ADDRESS, Machine
from tests.support.deployment.certificates import Authority, authority, pem

HOST = "gongyue.association.local"
"""The server's host name. Caddy issues certificates for ``.local`` names from its own CA."""
MEMORY = 1024**3
BOOT_SECONDS = 60

_PATH = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
# Waits until the pipe closes, which happens when the test process exits, even if it is killed. A cgroup can be removed
# only after its processes have exited.
_CLEANUP = """
read -r _
folder=$1
shift
for group; do
    for _ in $(seq 600); do
        [ -d "$group" ] || break
        find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.1
    done
done
rm -rf "$folder"
"""
# systemd-nspawn gives the server the cgroup version that it finds mounted, and Debian uses the unified hierarchy (v2).
_COPY = """
mkdir upper work root
mount -t overlay -o "lowerdir=$DEBIAN,upperdir=upper,workdir=work,volatile" overlay root
mkdir /run/cgroup /run/memory
mount --bind "$CGROUP" /run/cgroup
[ -z "$MEMORY" ] || mount --bind "$MEMORY" /run/memory
[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup
"""
_JOIN_MEMORY = "[ ! -e /run/memory/cgroup.procs ] || echo $$ >/run/memory/cgroup.procs"
_BOOT = f"""
echo $$ >/run/cgroup/cgroup.procs
{_JOIN_MEMORY}
export SYSTEMD_NSPAWN_TMPFS_TMP=0 SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
exec systemd-nspawn --boot --register=no --keep-unit --console=pipe --machine=server --link-journal=no \\
    --resolv-conf=off --timezone=off --bind=/run/hosts:/etc/hosts "$@"
"""
_LOG_IN = f"""
first=$(sort -n /run/cgroup/payload/init.scope/cgroup.procs | head -n 1)
[ -n "$first" ]
mkdir -p /run/cgroup/payload/login
echo $$ >/run/cgroup/payload/login/cgroup.procs
{_JOIN_MEMORY}
exec nsenter --target="$first" --all runuser --login {system.ACCOUNT} --command "$1"
"""
# The caddy user does not exist until its package is installed, so the service copies the CA files itself at startup.
_CADDY = """[Service]
ExecStartPre=mkdir -p /var/lib/caddy/.local/share/caddy/pki/authorities
ExecStartPre=cp -rT /usr/local/share/authority /var/lib/caddy/.local/share/caddy/pki/authorities/local
"""


class BareServer:
    """A fresh Debian server on which apt can install ``packages`` and pip can install the requirements in ``locks``.

    uv can download Python there. Attributes:

    - ``authority``: the CA that the server trusts and that Caddy uses as its root.
    - ``root``: the path of the server's file system. Absolute symlinks in it resolve to the host's files.

    On a host with only cgroup v2, ``memory`` is not enforced.
    """

    authority: Authority
    root: Path

    def __init__(
        self,
        packages: Iterable[str],
        locks: system.Locks | None = None,
        *,
        suite: str = system.SUITE,
        trusting: Authority | None = None,
        memory: int = MEMORY,
    ) -> None:
        self._memory = memory
        self._debian = system.debian(suite)
        self._packages = system.packages(suite, packages)
        locks = locks or system.Locks()
        self._wheels = system.wheels(system.python_version(self._packages), locks.for_debian)
        self._python = python_download.published()
        self._python_wheels = system.wheels(python_download.VERSION, locks.for_download)
        self._trusting = trusting

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            self._folder = Path(tempfile.mkdtemp(prefix="bare-"))
            unified, memory = (_new_cgroup(kind, self._folder.name) for kind in ("", "memory"))
            groups = [str(group or "") for group in (unified, memory)]
            clear = ["sh", "-c", _CLEANUP, "clear", str(self._folder), *groups]
            stack.enter_context(
                subprocess.Popen(clear, stdin=subprocess.PIPE, start_new_session=True)
            )
            assert unified, "this machine has no unified cgroups"
            self._started: list[subprocess.Popen[Any]] = []
            stack.callback(lambda: [process.wait() for process in self._started])
            self._machine = stack.enter_context(Machine(tools=()))
            places = {
                "DEBIAN": str(self._debian),
                "CGROUP": str(unified),
                "MEMORY": str(memory or ""),
            }
            _assert_succeeded(
                self._machine.run(f"set -e\n{_COPY}", folder=self._folder, environment=places)
            )
            self.root = self._machine.root / self._folder.relative_to("/") / "root"
            if memory:
                (memory / "memory.limit_in_bytes").write_text(str(self._memory))
            self._write_config_files()
            self._boot()
            self.run("sudo update-ca-certificates")
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def start(self, command: str, **options: Any) -> subprocess.Popen[str]:
        """Start a shell command on the server, logged in as a user with sudo. ``options`` go to
        ``subprocess.Popen``.
        """
        pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
        return self._machine.start(
            ["sh", "-ec", _LOG_IN, "log-in", command],
            **{"env": _PATH, "encoding": "utf-8", **pipes, **options},
        )

    def run(
        self, command: str, *, input: str = "", check: bool = True, timeout: float = 600
    ) -> subprocess.CompletedProcess[str]:
        """Run a shell command on the server and wait for it to finish.

        With ``check``, a non-zero exit status fails the test and shows the command's output.
        """
        process = self.start(command)
        printed = process.communicate(input, timeout)
        done = subprocess.CompletedProcess(command, process.returncode, *printed)
        return _assert_succeeded(done) if check else done

    def write_file(self, path: str, content: str | bytes) -> None:
        """Write a root-owned file on the server, creating its parent directories."""
        file = self.root / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode() if isinstance(content, str) else content)

    def listen(self, host: str, port: int) -> socket.socket:
        """Return a listening socket for a mock service, which this Debian server can reach as ``host`` on ``port``."""
        return self._machine.listen(host, port)

    def forward_port(self, number: int) -> int:
        """Forward a free local port on 127.0.0.1 to port ``number`` on the server's loopback, and return the local
        port.
        """
        return self._machine.forward_port(number)

    def client(self, **options: Any) -> httpx.AsyncClient:
        """Return an HTTP client for ``https://HOST`` that verifies the certificate. ``options`` go to httpx."""
        socket_path = self._folder / "https"
        if not socket_path.exists():
            with socket.create_server(
                str(socket_path), family=socket.AF_UNIX, backlog=1024
            ) as listener:
                self._machine.forward(listener, 443)
        transport = httpx.AsyncHTTPTransport(
            uds=str(socket_path), verify=self.authority.client_context()
        )
        usual: dict[str, Any] = {"base_url": f"https://{HOST}", "timeout": 60, "trust_env": False}
        return httpx.AsyncClient(transport=transport, **(usual | options))

    def reboot(self) -> None:
        """Reboot the server. Listening sockets, forwarded ports and clients remain usable."""
        self.run("sudo systemctl poweroff", check=False)
        self._started[-1].wait(3 * BOOT_SECONDS)
        empty = "find /run/cgroup -mindepth 1 -depth -type d -exec rmdir {} +"
        _assert_succeeded(self._machine.run(empty))
        self._boot()

    def _write_config_files(self) -> None:
        self.authority = self._trusting or authority(self._folder)
        key = self.authority.key.private_bytes(
            Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()
        )
        self.write_file("/usr/local/share/authority/root.key", key)
        self.write_file("/usr/local/share/authority/root.crt", pem(self.authority.certificate))
        self.write_file(
            "/usr/local/share/ca-certificates/tests.crt", pem(self.authority.certificate)
        )
        self.write_file("/etc/systemd/system/caddy.service.d/authority.conf", _CADDY)
        self.write_file("/etc/profile.d/language.sh", "export LANG=C.UTF-8\n")
        self.write_file("/etc/uv/uv.toml", python_download.UV_SETTINGS)
        # The real download trusts the system's certificates. The stand-in looks for them where it was built.
        trusted = self.root / ssl.get_default_verify_paths().openssl_cafile.lstrip("/")
        trusted.parent.mkdir(parents=True, exist_ok=True)
        trusted.symlink_to("/etc/ssl/certs/ca-certificates.crt")
        names = f"127.0.0.1 localhost\n127.0.1.1 server\n{ADDRESS} {HOST}\n"
        (self._machine.root / "run/hosts").write_text(names)

    def _boot(self) -> None:
        folders = [
            f"--directory={self._folder}/root",
            f"--bind-ro={self._packages}:/mnt/packages",
            f"--bind-ro={self._wheels}:/mnt/wheels",
            f"--bind-ro={self._python}:{python_download.MOUNT}",
            f"--bind-ro={self._python_wheels}:/mnt/python-wheels",
        ]
        console = self._folder / "console"
        with console.open("w") as log:
            boot = ["sh", "-ec", _BOOT, "boot", *folders]
            nspawn = self._machine.start(
                boot, env=_PATH, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self._started.append(nspawn)
        deadline = time.monotonic() + BOOT_SECONDS
        ask = "systemctl is-system-running"  # no --wait: it can miss the end of the boot and hang
        while self.run(ask, check=False).stdout.strip() not in ("running", "degraded"):
            assert nspawn.poll() is None, console.read_text()
            assert time.monotonic() < deadline, console.read_text()
            time.sleep(0.2)


def _new_cgroup(controller: str, name: str) -> Path | None:
    """Create a child of this process's cgroup, so that the parent's limits still apply, and return its path.

    Pass ``""`` as ``controller`` for the unified hierarchy. Return None if the host does not have the controller.
    """
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, kind, path = line.split(":", 2)
        if kind == controller:
            tree = Path("/sys/fs/cgroup", controller or "unified")
            group = (tree if tree.exists() else tree.parent) / path.lstrip("/") / name
            group.mkdir()
            return group
    return None


def _assert_succeeded(done: subprocess.CompletedProcess[str]) -> subprocess.CompletedProcess[str]:
    assert done.returncode == 0, f"{done.args}\n{done.stdout}{done.stderr}"
    return done

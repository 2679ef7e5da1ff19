"""A new Debian server that a real systemd has booted. It has no way out, and ends with the process that started it."""

import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterable
from contextlib import ExitStack
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Self

import httpx
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.support.bare import system
from tests.support.certificates import Authority, authority, pem
from tests.support.containers.machine import ADDRESS, Machine

HOST = "gongyue.association.local"
"""The server's name. For a name in ``.local``, Caddy signs the certificate itself."""
MEMORY = 1024**3
BOOT_SECONDS = 60

_PATH = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
# The test closes the pipe at its end, even if it was killed. A cgroup can only go after its processes.
_CLEAR_AWAY = """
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
# nspawn gives a server the kind of cgroups that it finds, and Debian has the unified kind.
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
# Caddy's account comes with its package, so it fetches the authority itself.
_CADDY = """[Service]
ExecStartPre=mkdir -p /var/lib/caddy/.local/share/caddy/pki/authorities
ExecStartPre=cp -rT /usr/local/share/authority /var/lib/caddy/.local/share/caddy/pki/authorities/local
"""


class BareServer:
    """On it, apt can install ``packages``, and pip what the texts in ``locks`` name.

    ``authority``: the server trusts it, and its Caddy signs below it. ``root``: the server's files; an absolute link
    among them leads out of it. ``peak``: the most bytes that its programs held, without the cache of files.
    It stays 0, and memory has no limit, where this machine has only unified cgroups.
    """

    authority: Authority
    root: Path

    def __init__(
        self,
        packages: Iterable[str],
        locks: Iterable[str] = (),
        *,
        suite: str = system.SUITE,
        trusting: Authority | None = None,
    ) -> None:
        self._debian = system.debian(suite)
        self._packages = system.packages(suite, packages)
        self._wheels = system.wheels(self._packages, locks)
        self._trusting = trusting
        self.peak = 0

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            self._folder = Path(tempfile.mkdtemp(prefix="bare-"))
            unified, memory = (_new_cgroup(kind, self._folder.name) for kind in ("", "memory"))
            groups = [str(group or "") for group in (unified, memory)]
            clear = ["sh", "-c", _CLEAR_AWAY, "clear", str(self._folder), *groups]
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
            _checked(self._machine.run(f"set -e\n{_COPY}", folder=self._folder, environment=places))
            self.root = self._machine.root / self._folder.relative_to("/") / "root"
            if memory:
                (memory / "memory.limit_in_bytes").write_text(str(MEMORY))
                ended = threading.Event()
                watcher = threading.Thread(target=self._watch, args=(memory, ended), daemon=True)
                watcher.start()
                stack.callback(watcher.join)
                stack.callback(ended.set)
            self._furnish()
            self._boot()
            self.run("sudo update-ca-certificates")
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def start(self, command: str, **options: Any) -> subprocess.Popen[str]:
        """Start a shell line after the login of an account with sudo. ``options``: those of ``subprocess.Popen``."""
        pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
        return self._machine.start(
            ["sh", "-ec", _LOG_IN, "log-in", command],
            **{"env": _PATH, "encoding": "utf-8", **pipes, **options},
        )

    def run(
        self, command: str, *, input: str = "", check: bool = True, timeout: float = 600
    ) -> subprocess.CompletedProcess[str]:
        """Like ``start``, but wait for the end. With ``check``, a failure fails the test with all that was printed."""
        process = self.start(command)
        printed = process.communicate(input, timeout)
        done = subprocess.CompletedProcess(command, process.returncode, *printed)
        return _checked(done) if check else done

    def put(self, path: str, content: str | bytes) -> None:
        """Write a file of root's, and the folders above it."""
        file = self.root / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode() if isinstance(content, str) else content)

    def listen(self, host: str, port: int) -> socket.socket:
        """A socket for a server of the test, which this server finds as ``host``."""
        return self._machine.listen(host, port)

    def port(self, number: int) -> int:
        """A port here, on 127.0.0.1, that leads to the port ``number`` on the server's 127.0.0.1."""
        return self._machine.port(number)

    def client(self, **options: Any) -> httpx.AsyncClient:
        """A client for ``https://HOST``, which checks the certificate. ``options``: those of httpx."""
        admission = self._folder / "https"
        if not admission.exists():
            with socket.create_server(
                str(admission), family=socket.AF_UNIX, backlog=1024
            ) as listener:
                self._machine.forward(listener, 443)
        transport = httpx.AsyncHTTPTransport(uds=str(admission), verify=self.authority.trusting())
        usual: dict[str, Any] = {"base_url": f"https://{HOST}", "timeout": 60, "trust_env": False}
        return httpx.AsyncClient(transport=transport, **(usual | options))

    def reboot(self) -> None:
        """Shut down and boot. Sockets, ports and clients stay."""
        self.run("sudo systemctl poweroff", check=False)
        self._started[-1].wait(3 * BOOT_SECONDS)
        empty = "find /run/cgroup -mindepth 1 -depth -type d -exec rmdir {} +"
        _checked(self._machine.run(empty))
        self._boot()

    def _furnish(self) -> None:
        self.authority = self._trusting or authority(self._folder, datetime.now(UTC))  # noqa: TID251
        key = self.authority.key.private_bytes(
            Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()
        )
        self.put("/usr/local/share/authority/root.key", key)
        self.put("/usr/local/share/authority/root.crt", pem(self.authority.certificate))
        self.put("/usr/local/share/ca-certificates/tests.crt", pem(self.authority.certificate))
        self.put("/etc/systemd/system/caddy.service.d/authority.conf", _CADDY)
        self.put("/etc/profile.d/language.sh", "export LANG=C.UTF-8\n")
        names = f"127.0.0.1 localhost\n127.0.1.1 server\n{ADDRESS} {HOST}\n"
        (self._machine.root / "run/hosts").write_text(names)

    def _boot(self) -> None:
        folders = [
            f"--directory={self._folder}/root",
            f"--bind-ro={self._packages}:/mnt/packages",
            f"--bind-ro={self._wheels}:/mnt/wheels",
        ]
        console = self._folder / "console"
        with console.open("w") as log:
            boot = ["sh", "-ec", _BOOT, "boot", *folders]
            nspawn = self._machine.start(
                boot, env=_PATH, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self._started.append(nspawn)
        deadline = time.monotonic() + BOOT_SECONDS
        ask = "systemctl is-system-running"  # with --wait, it can miss the end of the boot and hang
        while self.run(ask, check=False).stdout.strip() not in ("running", "degraded"):
            assert nspawn.poll() is None, console.read_text()
            assert time.monotonic() < deadline, console.read_text()
            time.sleep(0.2)

    def _watch(self, memory: Path, ended: threading.Event) -> None:
        while not ended.wait(0.25):
            held = dict(map(str.split, (memory / "memory.stat").read_text().splitlines()))
            self.peak = max(self.peak, int(held["total_rss"]) + int(held["total_shmem"]))


def _new_cgroup(controller: str, name: str) -> Path | None:
    """A cgroup below that of this process, so that its limits hold. The controller of the unified ones is ``""``."""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, kind, path = line.split(":", 2)
        if kind == controller:
            tree = Path("/sys/fs/cgroup", controller or "unified")
            group = (tree if tree.exists() else tree.parent) / path.lstrip("/") / name
            group.mkdir()
            return group
    return None


def _checked(done: subprocess.CompletedProcess[str]) -> subprocess.CompletedProcess[str]:
    assert done.returncode == 0, f"{done.args}\n{done.stdout}{done.stderr}"
    return done

"""The data folder of an embedded PostgreSQL server, and the system account that runs the server.

The folder contains ``pgdata`` (the cluster), ``run`` (the Unix socket's folder, or a symlink to it if the path would be
too long), ``server.log`` and ``owner.pid`` (the lock file of the process that uses the folder). When started as root,
the server runs under an existing unprivileged account and its files are below ``/var/lib/gongyue``.
"""

import fcntl
import os
import pwd
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import IO, NamedTuple

_ROOT_HOME = Path("/var/lib/gongyue")
_TEMPORARY = "gongyue-pg-"
_SOCKET_PATH_LIMIT = 100
SERVER_TIMEOUT_SECONDS = 60.0
_ENVIRONMENT = {"PATH": os.defpath, "LC_ALL": "C", "TZ": "UTC"}


class PostgresUnavailable(RuntimeError):
    """Raised when the embedded PostgreSQL server cannot be started or a command on it fails."""


class FolderInUse(PostgresUnavailable):
    """Raised when another process is already running a PostgreSQL server in the data folder."""


class UnixAccount(NamedTuple):
    """The system account that runs the PostgreSQL server. All fields are None for the current user."""

    user: int | None = None
    group: int | None = None
    groups: list[int] | None = None

    def spawn(
        self,
        command: Sequence[str | Path],
        stdin: int,
        output: int | IO[bytes],
        folder: Path = Path("/"),
    ) -> subprocess.Popen[str]:
        """Start a command as this account, in a new session and with a minimal environment."""
        return subprocess.Popen(  # noqa: S603 - fixed programs, no shell
            command,
            stdin=stdin,
            stdout=output,
            stderr=subprocess.STDOUT,
            text=True,
            cwd=folder,
            env=_ENVIRONMENT,
            start_new_session=True,
            user=self.user,
            group=self.group,
            extra_groups=self.groups,
        )

    def run(
        self, *command: str | Path, script: str = "", folder: Path = Path("/")
    ) -> tuple[int, str]:
        """Run a command with ``script`` as its input, and return its exit code and output."""
        with self.spawn(command, subprocess.PIPE, subprocess.PIPE, folder) as process:
            output, _ = process.communicate(script)
        return process.returncode, output.strip()

    def can_run(self, *command: str | Path) -> bool:
        with suppress(PermissionError):
            return self.run(*command)[0] == 0
        return False

    def mkdir(self, folder: Path) -> None:
        folder.mkdir(mode=0o700)
        if self.user is not None and self.group is not None:
            os.chown(folder, self.user, self.group)


def remove_abandoned(parent: Path, prefix: str) -> None:
    """Remove the data folders in ``parent`` whose names start with ``prefix`` and whose owner process has died.

    Servers still running in them are stopped first. Folders of running processes and of other users are left alone.
    """
    for folder in parent.glob(f"{prefix}*"):
        # owner.pid is empty if its process has created but not yet locked it.
        with suppress(OSError):
            is_ours = folder.stat().st_uid == os.geteuid()
            if not is_ours or not lines_of(folder / "owner.pid"):
                continue

            # The lock is free only if the owner process has ended.
            lock = lock_folder(folder)
            if lock is not None:
                stop_orphaned_server(folder / "pgdata")
                remove_sockets(folder)
                shutil.rmtree(folder)
                os.close(lock)


def account_for(cluster: Path) -> UnixAccount:
    """Return the system account that should run the server for ``cluster``.

    This is the current user or, when running as root, the cluster's owner or an unprivileged account.
    """
    if os.geteuid() != 0:
        return UnixAccount()
    if cluster.exists():
        owner = cluster.stat()
        return UnixAccount(owner.st_uid, owner.st_gid, [])

    for name in ("postgres", "nobody"):
        with suppress(KeyError):
            entry = pwd.getpwnam(name)
            return UnixAccount(entry.pw_uid, entry.pw_gid, [])
    raise PostgresUnavailable(
        "PostgreSQL cannot run as root, and neither the user postgres nor the user nobody exists"
    )


def new_folder(prefix: str, base: str | None = None) -> Path:
    """Create a folder with a unique name in ``base``, or below ``/var/lib/gongyue`` when running as root."""
    if os.geteuid() != 0:
        return Path(tempfile.mkdtemp(prefix=prefix, dir=base))

    if not _ROOT_HOME.exists():
        _ROOT_HOME.mkdir(exist_ok=True)
        _ROOT_HOME.chmod(0o711)
    folder = Path(tempfile.mkdtemp(prefix=prefix, dir=_ROOT_HOME))
    folder.chmod(0o711)
    return folder


def temporary_home() -> Path:
    """Create the data folder for a temporary server, and remove those left behind by dead processes."""
    home = new_folder(_TEMPORARY)
    remove_abandoned(home.parent, _TEMPORARY)
    return home


def persistent_home(data: Path) -> Path:
    """Return the resolved path of the data folder ``data``, creating the folder if needed.

    If the server's account cannot access the folder and it is empty, it is replaced by a symlink to an accessible one.
    Raises ``PostgresUnavailable`` if the folder is unusable.
    """
    home = data.resolve()
    if not home.exists():
        home.mkdir(parents=True, exist_ok=True)
        # Under root, the server runs as another account, which must be able to enter the folder.
        home.chmod(0o711 if os.geteuid() == 0 else 0o700)

    if home.stat().st_uid != os.geteuid():
        raise PostgresUnavailable(f"data folder {home} belongs to another account")
    if account_for(home / "pgdata").can_run("test", "-x", home):
        return home

    if any(home.iterdir()):
        raise PostgresUnavailable(f"PostgreSQL's account cannot access data folder {home}")
    accessible_folder = new_folder(f"{home.name}-")
    home.rmdir()
    home.symlink_to(accessible_folder)
    return accessible_folder


def lock_folder(home: Path, create: int = 0) -> int | None:
    """Lock a data folder until this process exits. Returns the lock's file descriptor, or None if it is in use."""
    lock = os.open(home / "owner.pid", os.O_RDWR | os.O_NOFOLLOW | create, 0o644)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(lock)
        return None

    os.ftruncate(lock, 0)
    os.write(lock, b"%d\n" % os.getpid())
    return lock


def make_sockets(home: Path, account: UnixAccount) -> Path:
    """Create and return an empty folder for the server's Unix socket, with a path short enough for a socket address."""
    remove_sockets(home)
    folder = home / "run"
    if len(os.fsencode(folder / ".s.PGSQL.65535.lock")) >= _SOCKET_PATH_LIMIT:
        parent = new_folder("gongyue-run-", "/tmp")  # noqa: S108 - a short path
        folder.symlink_to(parent)
        folder = parent / "s"
    account.mkdir(folder)
    return folder


def remove_sockets(home: Path) -> None:
    """Remove the Unix socket's folder, and the symlink to it if there is one."""
    folder = home / "run"
    shutil.rmtree(folder.resolve(), ignore_errors=True)
    folder.unlink(missing_ok=True)


def stop_orphaned_server(cluster: Path) -> None:
    """Stop a PostgreSQL server whose owner process has died. The caller must hold the data folder's lock."""
    pid_file = cluster / "postmaster.pid"
    first_line = "".join(lines_of(pid_file)[:1])
    pid = int(first_line) if first_line.isdigit() else 0

    deadline = time.monotonic() + SERVER_TIMEOUT_SECONDS
    while _has_working_directory(pid, cluster):
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGINT if time.monotonic() < deadline else signal.SIGQUIT)
        time.sleep(0.02)

    if Path(f"/proc/{pid}").exists():
        # Another process has reused the PID. PostgreSQL would mistake it for a running server and not start.
        pid_file.unlink(missing_ok=True)


def _has_working_directory(pid: int, cluster: Path) -> bool:
    with suppress(OSError):
        return cluster.samefile(f"/proc/{pid}/cwd")
    return False


def lines_of(path: Path) -> list[str]:
    """Return the lines of a file, or an empty list if it does not exist."""
    with suppress(FileNotFoundError):
        return path.read_text(errors="replace").splitlines()
    return []

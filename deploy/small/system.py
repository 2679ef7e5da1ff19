"""Paths and system accounts of the small server, and helpers for running programs and printing messages."""

import fcntl
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

RELEASE = Path(__file__).resolve().parents[2]
"""The folder of the running release, which is named after its commit."""

KEYS = Path("/var/lib/gongyue/keys")
BACKUPS = Path("/var/backups/gongyue")
LOCK = Path("/run/gongyue-server.lock")
LOCAL_URL = "http://127.0.0.1:8000"

SERVICE = "gongyue"
"""The system user that runs Gongyue."""

ADMINISTRATOR = "postgres"
"""The system user that administers PostgreSQL."""

ADMINISTRATOR_URL = "postgresql://postgres@/postgres?host=/var/run/postgresql"
MINIMAL_ENV = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/nonexistent", "LANG": "C.UTF-8"}


class Stop(Exception):
    """An error shown to the operator in Chinese and English. ``detail`` is extra text, such as a program's output."""

    def __init__(self, zh: str, en: str, detail: object = "") -> None:
        super().__init__(f"{zh}\n{en}\n{detail}".strip())


def say(zh: str, en: str) -> None:
    """Print a message in Chinese and English."""
    show(f"{zh}\n{en}")


def show(text: str) -> None:
    """Print a line and flush it, so that it appears immediately even when the output goes to a log."""
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def run(
    *command: str | Path,
    account: str | None = None,
    settings: Mapping[str, str] | None = None,
    stdin: str = "",
    seconds: float | None = None,
) -> str:
    """Run a program and return its standard output. Raises ``Stop`` if it fails or exceeds ``seconds``.

    ``account`` is the system user to run it as. If ``settings`` is passed, the program gets those variables and a
    minimal environment instead of inheriting this one. ``stdin`` is its standard input, for secrets that must not
    appear in the process list.
    """
    name = Path(command[0]).name
    try:
        result = run_unchecked(
            *command, account=account, settings=settings, stdin=stdin, seconds=seconds
        )
    except subprocess.TimeoutExpired:
        raise Stop(
            f"{name} 在 {seconds} 秒内未能完成。",
            f"{name} did not finish within {seconds} seconds.",
        ) from None

    if result.returncode:
        raise Stop(f"{name} 未能完成：", f"{name} failed:", result.stdout + result.stderr)
    return result.stdout.strip()


def run_unchecked(
    *command: str | Path,
    account: str | None = None,
    settings: Mapping[str, str] | None = None,
    stdin: str = "",
    seconds: float | None = None,
) -> subprocess.CompletedProcess[str]:
    """Run a program like ``run``, but return the completed process instead of raising on a non-zero exit status."""
    return subprocess.run(  # noqa: S603 - programs that we name, without a shell
        command,
        cwd="/",
        user=account,
        group=account,
        extra_groups=None if account is None else [],
        env=None if settings is None else {**MINIMAL_ENV, **settings},
        input=stdin,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
        timeout=seconds,
    )


def as_administrator(
    *arguments: str | Path, settings: Mapping[str, str], release: Path = RELEASE
) -> str:
    """Run a ``gongyue`` command as the PostgreSQL superuser. The serving process never has these privileges."""
    environment = {**settings, "GONGYUE_DATABASE_ADMINISTRATOR_URL": ADMINISTRATOR_URL}
    return run(release / "gongyue", *arguments, account=ADMINISTRATOR, settings=environment)


def free_disk_bytes() -> int:
    """Return the space that is left for the databases or for the backups, whichever is less."""
    return min(shutil.disk_usage(folder).free for folder in (BACKUPS.parent, "/var/lib/postgresql"))


@contextmanager
def server_lock(file: Path = LOCK) -> Iterator[None]:
    """Hold the server-wide lock, first waiting for any other command that is changing the server."""
    with file.open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say(
                "另一项备份或升级正在进行，请稍候。",
                "Waiting for another backup or upgrade to finish.",
            )
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield

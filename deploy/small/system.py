"""Where things are on the server, and how programs run there."""

import fcntl
import os
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

RELEASE = Path(__file__).resolve().parents[2]
"""The folder of the release that runs this code. Its name is the commit."""

KEYS = Path("/var/lib/gongyue/keys")
BACKUPS = Path("/var/backups/gongyue")
LOCK = Path("/run/gongyue-server.lock")
INSIDE = "http://127.0.0.1:8000"

SERVICE, ADMINISTRATOR = "gongyue", "postgres"
"""The accounts that serve, and that own the databases."""

ADMINISTRATOR_URL = "postgresql://postgres@/postgres?host=/var/run/postgresql"
PLAIN = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/nonexistent", "LANG": "C.UTF-8"}


class Stop(Exception):
    """Something cannot be done. The message says why, in Chinese and English. ``detail``: what another program said."""

    def __init__(self, zh: str, en: str, detail: object = "") -> None:
        super().__init__(f"{zh}\n{en}\n{detail}".strip())


def say(zh: str, en: str) -> None:
    """Print a sentence in both languages."""
    show(f"{zh}\n{en}")


def show(text: str) -> None:
    """Print a line at once, also into a log."""
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def run(
    *command: str | Path,
    account: str | None = None,
    settings: Mapping[str, str] | None = None,
    given: str = "",
    seconds: float | None = None,
) -> str:
    """Run a program and return what it prints. Raises Stop.

    With ``settings``, it has no other environment. ``given``: its input, for what must not stand in the list of processes.
    ``seconds``: its time limit.
    """
    name = Path(command[0]).name
    try:
        done = attempt(*command, account=account, settings=settings, given=given, seconds=seconds)
    except subprocess.TimeoutExpired:
        raise Stop(
            f"{name} 在 {seconds} 秒内未能完成。", f"{name} has not finished in {seconds} seconds."
        ) from None
    if done.returncode:
        raise Stop(f"{name} 未能完成：", f"{name} has failed:", done.stdout + done.stderr)
    return done.stdout.strip()


def attempt(
    *command: str | Path,
    account: str | None = None,
    settings: Mapping[str, str] | None = None,
    given: str = "",
    seconds: float | None = None,
) -> subprocess.CompletedProcess[str]:
    """Like ``run``, for a program that may fail."""
    return subprocess.run(  # noqa: S603 - programs that we name, without a shell
        command,
        cwd="/",
        user=account,
        group=account,
        extra_groups=None if account is None else [],
        env=None if settings is None else {**PLAIN, **settings},
        input=given,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
        timeout=seconds,
    )


def as_administrator(
    *arguments: str | Path, settings: Mapping[str, str], release: Path = RELEASE
) -> str:
    """Run ``gongyue`` with all rights in PostgreSQL. The process that serves never has them."""
    rights = {**settings, "GONGYUE_DATABASE_ADMINISTRATOR_URL": ADMINISTRATOR_URL}
    return run(release / "gongyue", *arguments, account=ADMINISTRATOR, settings=rights)


def replace(file: Path, text: str, mode: int = 0o644) -> None:
    """Write a file so that a power cut or a full disk leaves the old or the new one."""
    draft = file.with_name(f".{file.name}.new")
    draft.touch(mode)
    with draft.open("w", encoding="utf-8") as opened:
        opened.write(text)
        opened.flush()
        os.fsync(opened.fileno())
    draft.replace(file)


@contextmanager
def alone() -> Iterator[None]:
    """Wait until no other command changes the server."""
    with LOCK.open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say("另一项备份或升级正在进行，请稍候。", "Waiting for another backup or upgrade.")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield

"""Creates backups that include settings and keys, and uploads them, encrypted, to the SFTP server.

A backup is a ``gongyue backup`` archive with two extra entries: the files that a container deployment stores next to
its backups.
"""

import hashlib
import os
import re
import time
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path
from shutil import rmtree
from zipfile import ZipFile
from zoneinfo import ZoneInfo

from deploy.backups.backup_file import MIN_BACKUPS_RETAINED
from deploy.backups.sign_in import pack
from deploy.files import format_env
from deploy.small import folders, lists, settings, standby
from deploy.small.sftp_folder import SftpFolder
from deploy.small.system import BACKUPS, KEYS, RELEASE, Stop, run

SETTINGS = "server/.env"
SIGN_IN = "server/sign-in.tar"
LAST_UPLOAD_FILE = BACKUPS / "sent"
"""Touched after each successful upload."""

BACKUP_ERROR_FILE = BACKUPS / "fault"
"""Holds the error of a failed backup."""

FORMER_MARKS = "FORMER_MARKS"
"""Name of the setting that lists the marks (backup file name suffixes) of the servers that this server replaces."""

LOCAL_RETENTION_DAYS = 7
REMOTE_RETENTION_DAYS = 30
WAY_BACK_DAYS = 30
"""How long the backup from before a migration stays on the server, for ``gongyue-server back``."""

_TIME = "%Y-%m-%d-%H%M%S"
NAME = re.compile(r"gongyue-(\d{4}-\d\d-\d\d-\d{6})-([0-9a-f]{6})\.zip(\.age)?")


def make(release: Path = RELEASE, *, was_in_use: bool = False) -> Path:
    """Back up data, settings and keys to a local file that only root can read, and return its path.

    ``release`` is the one that runs on the databases. ``was_in_use`` is passed to ``extend_lists``. Expired local
    backups are deleted. Raises ``Stop`` or ``OSError`` on failure.
    """
    current_settings = settings.read()
    zone = ZoneInfo(current_settings.get("GONGYUE_ZONE", "Asia/Shanghai"))
    now = datetime.fromtimestamp(time.time(), zone)

    with scratch_folder() as folder:
        local_names = [file.name for file in BACKUPS.iterdir()]
        for name in expired_locally(local_names, managed_marks(), folders.backups_for_going_back()):
            (BACKUPS / name).unlink()  # delete first, in case the disk is full

        draft = folder / f"gongyue-{now:{_TIME}}-{server_mark()}.zip"
        run(release / "gongyue", "backup", draft, settings=current_settings)
        extend_lists(folder, was_in_use=was_in_use)

        with ZipFile(draft, "a") as archive:
            archive.writestr(SETTINGS, format_env(settings.portable(current_settings)))
            archive.writestr(SIGN_IN, pack(KEYS))
        with draft.open("rb") as file:  # `back` deletes the databases that this saves
            os.fsync(file.fileno())
        return draft.rename(BACKUPS / draft.name)


def extend_lists(source: Path, *, was_in_use: bool) -> None:
    """Add the deletions and removals of a new backup, which are in the folder ``source``, to the server's lists.

    On standby they may be trials, which a later restore must not repeat on the real data. They are then listed only if
    the operator has said that the server ``was_in_use``, or by the first backup after it takes over.
    """
    if was_in_use or not standby.is_on():
        lists.extend(BACKUPS, source=source)


def exempt_from_cleanup(file: Path, label: str) -> Path:
    """Rename the local backup ``file``, so that it is never deleted automatically, and return its new path."""
    return file.rename(file.with_name(file.name.replace("gongyue", label, 1)))


def local_time_of(file: Path) -> datetime:
    """Return when the backup ``file`` was made, in the association's time zone."""
    (timestamp, _mark, _extension), *_ = NAME.findall(file.name)
    return datetime.strptime(timestamp, _TIME)  # noqa: DTZ007 - only for display


def send(file: Path) -> SftpFolder:
    """Upload a backup, encrypted, and the lists of deletions and removals to the SFTP folder. Return that folder.

    Expired backups in the folder are deleted. Raises ``Stop`` or ``OSError`` on failure.
    """
    server_settings = settings.read(settings.SERVER_ENV_FILE)
    sftp_folder = SftpFolder.of(server_settings)
    if sftp_folder is None:
        raise Stop(
            "备份只存放在本服务器上，会随服务器一同丢失。请运行：sudo gongyue-server change backups",
            "Backups are stored only on this server and would be lost with it. Run: sudo gongyue-server change backups",
        )

    # After a reboot, the missed nightly backup can run before the service has found that it is replaced.
    try:
        standby.require_off()
        standby.require_own_address(settings.read()["GONGYUE_PUBLIC_URL"])
    except Stop as error:
        raise Stop(
            f"备份只保存在本服务器上：{file}", f"The backup is only on this server: {file}", error
        ) from error

    remote_sizes = sftp_folder.sizes()
    unfinished = [name for name in remote_sizes if name.endswith(f"-{server_mark()}.zip.age.part")]
    expired = outdated(remote_sizes, managed_marks(), REMOTE_RETENTION_DAYS)
    sftp_folder.delete(*expired, *unfinished)  # delete first, to free space

    lists.send(BACKUPS, sftp_folder, server_mark())
    with scratch_folder() as folder:
        encrypted = folder / f"{file.name}.age"
        run("age", "--recipient", server_settings["BACKUP_PUBLIC_KEY"], "--output", encrypted, file)
        sftp_folder.put(encrypted)
    LAST_UPLOAD_FILE.touch()
    return sftp_folder


def make_and_send() -> tuple[Path, SftpFolder]:
    """Create and upload a backup, and return the local file and the SFTP folder.

    On failure, the error is saved for the morning health check and raised again.
    """
    try:
        file = make()
        sftp_folder = send(file)
    except (Stop, OSError) as error:
        BACKUP_ERROR_FILE.write_text(str(error))
        raise

    BACKUP_ERROR_FILE.unlink(missing_ok=True)
    return file, sftp_folder


def server_mark() -> str:
    """Return this server's mark: a short hash of its id, used as the suffix of its backup file names."""
    server_id = settings.read(settings.SERVER_ENV_FILE)["SERVER_ID"]
    return hashlib.sha256(server_id.encode()).hexdigest()[:6]


def is_own(name: str) -> bool:
    """Check whether the backup file ``name`` has this server's mark. The keys cannot tell, because a restore copies them."""
    return re.search(rf"-{server_mark()}\b", name) is not None


def managed_marks() -> set[str]:
    """Return the marks (file name suffixes) of the servers whose expired backups this server deletes.

    These are its own mark and those of the servers that it replaces.
    """
    return {server_mark(), *settings.read(settings.SERVER_ENV_FILE).get(FORMER_MARKS, "").split()}


def adopt_backups(name: str) -> None:
    """Take over the cleanup of expired backups from the server that made the restored backup ``name``.

    A new server deletes none of another server's backups until it has restored one of them.
    """
    match = NAME.fullmatch(name)
    if match is None:
        return

    _timestamp, mark, _extension = match.groups()
    if mark not in managed_marks():
        former = " ".join(sorted({*managed_marks(), mark} - {server_mark()}))
        settings.write(
            {**settings.read(settings.SERVER_ENV_FILE), FORMER_MARKS: former},
            settings.SERVER_ENV_FILE,
        )


def expired_locally(
    names: Collection[str], marks: Collection[str], for_going_back: Collection[str]
) -> list[str]:
    """Return the names of the backups on this server to delete. Those ``for_going_back`` stay longer."""
    too_old_for_going_back = outdated(names, marks, WAY_BACK_DAYS)
    return [
        name
        for name in outdated(names, marks, LOCAL_RETENTION_DAYS)
        if name not in for_going_back or name in too_old_for_going_back
    ]


def outdated(names: Iterable[str], marks: Collection[str], days: int) -> list[str]:
    """Return the names of the backups that are more than ``days`` days older than the newest backup.

    Only backups of the servers in ``marks`` (file name suffixes) count, and the newest three are never returned.
    """
    dated_names = []
    for name in names:
        if match := NAME.fullmatch(name):
            timestamp, mark, _extension = match.groups()
            if mark in marks:
                dated_names.append((datetime.strptime(timestamp, _TIME).replace(tzinfo=UTC), name))
    if not dated_names:
        return []

    dated_names.sort()
    newest_at, _ = dated_names[-1]
    return [
        name
        for made_at, name in dated_names[:-MIN_BACKUPS_RETAINED]
        if newest_at - made_at > timedelta(days=days)
    ]


@contextmanager
def scratch_folder() -> Iterator[Path]:
    """Yield an empty on-disk folder for large temporary files. Leftovers of a killed command are deleted first."""
    folder = BACKUPS / "unfinished"
    BACKUPS.mkdir(mode=0o700, exist_ok=True)
    rmtree(folder, ignore_errors=True)
    folder.mkdir()
    try:
        yield folder
    finally:
        rmtree(folder)

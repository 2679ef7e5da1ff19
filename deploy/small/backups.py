"""Makes a backup with settings and keys, and sends it away, encrypted.

It is a file of ``gongyue backup`` with two more entries, which are those that a deployment in containers keeps beside its backups.
"""

import hashlib
import re
import tarfile
import time
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path
from shutil import rmtree
from zipfile import ZipFile
from zoneinfo import ZoneInfo

from deploy.backups.backup_file import LAST_KEPT
from deploy.backups.deletion_list import LIST, add, lines_in
from deploy.small import deletions, settings
from deploy.small.place import Place
from deploy.small.system import BACKUPS, KEYS, RELEASE, Stop, run

SETTINGS, SIGN_IN = "server/.env", "server/sign-in.tar"
SENT, FAULT = BACKUPS / "sent", BACKUPS / "fault"
"""The first is as old as the last backup that left. The second says why the one after it failed."""

DELETIONS = BACKUPS / LIST
FORMER_MARKS = "FORMER_MARKS"
"""The setting with the marks of the servers that this one replaces."""

HERE_DAYS, AWAY_DAYS = 7, 30

_TIME = "%Y-%m-%d-%H%M%S"
NAME = re.compile(r"gongyue-(\d{4}-\d\d-\d\d-\d{6})-([0-9a-f]{6})\.zip(\.age)?")


def make() -> Path:
    """Save data, settings and keys in a new file on this server, which only root can read. Raises Stop and OSError."""
    present = settings.read()
    zone = ZoneInfo(present.get("GONGYUE_ZONE", "Asia/Shanghai"))
    now = datetime.fromtimestamp(time.time(), zone)
    with workshop() as folder:
        for name in outdated((file.name for file in BACKUPS.iterdir()), marks(), HERE_DAYS):
            (BACKUPS / name).unlink()  # first, so that a full disk gets room
        draft = folder / f"gongyue-{now:{_TIME}}-{mark()}.zip"
        run(RELEASE / "gongyue", "backup", draft, settings=present)
        add(DELETIONS, lines_in(folder / LIST))
        with ZipFile(draft, "a") as archive:
            archive.writestr(SETTINGS, settings.text_of(settings.portable(present)))
            with archive.open(SIGN_IN, "w") as entry, tarfile.open(fileobj=entry, mode="w|") as tar:
                tar.add(KEYS, KEYS.name)
        return draft.rename(BACKUPS / draft.name)


def send(file: Path) -> Place:
    """Encrypt a backup, send it to the place for backups, and delete the old ones there. Raises Stop and OSError."""
    server = settings.read(settings.SERVER)
    place = Place.of(server)
    if place is None:
        raise Stop(
            "备份只存放在本服务器上，会随服务器一同丢失。请运行：sudo gongyue-server change backups",
            "Backups lie only on this server, and would be lost with it. Run: sudo gongyue-server change backups",
        )
    there = place.sizes()
    unfinished = [name for name in there if name.endswith(f"-{mark()}.zip.age.part")]
    place.delete(*outdated(there, marks(), AWAY_DAYS), *unfinished)  # first, as on the disk
    deletions.send(DELETIONS, place, mark())
    with workshop() as folder:
        sealed = folder / f"{file.name}.age"
        run("age", "--recipient", server["BACKUP_PUBLIC_KEY"], "--output", sealed, file)
        place.put(sealed)
    SENT.touch()
    return place


def make_and_send() -> tuple[Path, Place]:
    """Make a backup and send it. Raises Stop, and notes the reason for the check in the morning."""
    try:
        file = make()
        place = send(file)
    except (Stop, OSError) as error:
        FAULT.write_text(str(error))
        raise
    FAULT.unlink(missing_ok=True)
    return file, place


def mark() -> str:
    """What the names of this server's backups end with."""
    return hashlib.sha256(settings.read(settings.SERVER)["SERVER_ID"].encode()).hexdigest()[:6]


def marks() -> set[str]:
    """The marks of the backups that this server deletes when they are old."""
    return {mark(), *settings.read(settings.SERVER).get(FORMER_MARKS, "").split()}


def inherit(name: str) -> None:
    """Look after the backups of the server that made the restored one. Until then, a new server deletes none of them."""
    if (found := NAME.fullmatch(name)) and found[2] not in marks():
        former = " ".join(sorted({*marks(), found[2]} - {mark()}))
        settings.write({**settings.read(settings.SERVER), FORMER_MARKS: former}, settings.SERVER)


def outdated(names: Iterable[str], own: Collection[str], days: int) -> list[str]:
    """The backups with a mark in ``own`` that are ``days`` older than the newest of them. The last three always stay."""
    found = (NAME.fullmatch(name) for name in names)
    made = sorted(
        (datetime.strptime(one[1], _TIME).replace(tzinfo=UTC), one[0])
        for one in found
        if one and one[2] in own
    )
    return [name for at, name in made[:-LAST_KEPT] if made[-1][0] - at > timedelta(days=days)]


@contextmanager
def workshop() -> Iterator[Path]:
    """An empty folder for large files, on the disk. What a killed command has left in it is deleted."""
    folder = BACKUPS / "unfinished"
    BACKUPS.mkdir(mode=0o700, exist_ok=True)
    rmtree(folder, ignore_errors=True)
    folder.mkdir()
    try:
        yield folder
    finally:
        rmtree(folder)

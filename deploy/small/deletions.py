"""Keeps the list of deletions in the place for backups too, so that a new server finds it.

It has only ids, so it is not encrypted, and needs no sheet with a password.
"""

import re
from collections.abc import Sequence
from pathlib import Path
from shutil import copyfile
from tempfile import TemporaryDirectory

from deploy.backups import deletion_list
from deploy.small.place import Place
from deploy.small.system import Stop

NAME = re.compile(r"deletions-([0-9a-f]{6})-(\d+)\.jsonl")
"""With the mark of the server and the number of lines. SFTP cannot replace a file in one step, so a longer list gets a new name."""


def send(file: Path, place: Place, mark: str) -> None:
    """Send the list if it has grown or was cut off there, and then delete this server's shorter ones. Raises Stop."""
    count = len(deletion_list.lines_in(file))
    name, there = f"deletions-{mark}-{count}.jsonl", place.sizes()
    if not count or there.get(name, 0) >= file.stat().st_size:
        return
    if name in there:
        place.delete(name)
    with TemporaryDirectory() as folder:
        place.put(copyfile(file, Path(folder, name)))
    lists = filter(None, map(NAME.fullmatch, there))
    place.delete(*(one[0] for one in lists if one[1] == mark and int(one[2]) < count))


def gather(file: Path, place: Place) -> None:
    """Add the lists of all servers that have used ``place`` to ``file``. Raises Stop."""
    with TemporaryDirectory() as folder:
        lists = [Path(folder, name) for name in filter(NAME.fullmatch, place.sizes())]
        for one in lists:
            place.get(one.name, one)
        take(file, lists)


def take(file: Path, lists: Sequence[Path]) -> None:
    """Add all that can be read in ``lists`` to ``file``. Then raises Stop if one is damaged."""
    deletion_list.add(file, (line for one in lists for line in readable_in(one)))
    try:
        for one in lists:
            deletion_list.read(one)
    except ValueError as error:
        raise Stop("删除清单已损坏：", "A list of deletions is damaged:", error) from None


def readable_in(file: Path) -> list[str]:
    """The lines of a list without the damaged ones."""
    return list(filter(deletion_list.is_readable, deletion_list.lines_in(file)))

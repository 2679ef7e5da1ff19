"""Copies the list of personal data deletions to and from the SFTP backup folder, so that a new server finds it.

The list contains only ids, so it is not encrypted and can be read without the backup password.
"""

import re
from collections.abc import Sequence
from pathlib import Path
from shutil import copyfile
from tempfile import TemporaryDirectory

from deploy.backups import deletion_list
from deploy.small.sftp_folder import SftpFolder
from deploy.small.system import Stop

NAME = re.compile(r"deletions-([0-9a-f]{6})-(\d+)\.jsonl")
"""Pattern for the file name of an uploaded deletion list, which contains the server's mark and the line count.

SFTP cannot replace a file atomically, so a longer list gets a new name.
"""


def send(file: Path, place: SftpFolder, mark: str) -> None:
    """Upload the deletion list if it has grown or the remote copy is truncated.

    This server's shorter lists are then deleted from the SFTP folder. Raises ``Stop`` on failure.
    """
    count = len(deletion_list.lines_in(file))
    name = f"deletions-{mark}-{count}.jsonl"
    remote_sizes = place.sizes()
    if not count or remote_sizes.get(name, 0) >= file.stat().st_size:
        return
    if name in remote_sizes:
        place.delete(name)
    with TemporaryDirectory() as folder:
        place.put(copyfile(file, Path(folder, name)))
    lists = filter(None, map(NAME.fullmatch, remote_sizes))
    place.delete(*(one[0] for one in lists if one[1] == mark and int(one[2]) < count))


def merge_remote_lists(file: Path, place: SftpFolder) -> None:
    """Download the deletion lists of all servers from the SFTP folder and merge them into ``file``.

    Raises ``Stop`` if a download fails or a list is damaged.
    """
    with TemporaryDirectory() as folder:
        lists = [Path(folder, name) for name in filter(NAME.fullmatch, place.sizes())]
        for one in lists:
            place.get(one.name, one)
        merge_lists(file, lists)


def merge_lists(file: Path, lists: Sequence[Path]) -> None:
    """Merge the valid lines of the deletion ``lists`` into ``file``, then raise ``Stop`` if any list is damaged."""
    deletion_list.add(file, (line for one in lists for line in valid_lines(one)))
    try:
        for one in lists:
            deletion_list.read(one)
    except ValueError as error:
        raise Stop("删除清单已损坏：", "A deletion list is damaged:", error) from None


def valid_lines(file: Path) -> list[str]:
    """Return the valid lines of a deletion list, skipping damaged ones."""
    return list(filter(deletion_list.is_readable, deletion_list.lines_in(file)))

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


def send(file: Path, sftp_folder: SftpFolder, mark: str) -> None:
    """Upload the list of personal data deletions if it has grown or the remote copy is truncated.

    ``mark`` identifies this server, whose shorter lists are then deleted remotely. Raises ``Stop`` on failure.
    """
    line_count = len(deletion_list.lines_in(file))
    name = f"deletions-{mark}-{line_count}.jsonl"
    remote_sizes = sftp_folder.sizes()
    if not line_count or remote_sizes.get(name, 0) >= file.stat().st_size:
        return

    if name in remote_sizes:
        sftp_folder.delete(name)
    with TemporaryDirectory() as folder:
        sftp_folder.put(copyfile(file, Path(folder, name)))

    shorter_lists = []
    for remote_name in remote_sizes:
        if match := NAME.fullmatch(remote_name):
            remote_mark, remote_line_count = match.groups()
            if remote_mark == mark and int(remote_line_count) < line_count:
                shorter_lists.append(remote_name)
    sftp_folder.delete(*shorter_lists)


def merge_remote_lists(file: Path, sftp_folder: SftpFolder) -> None:
    """Download the deletion lists of all servers from the SFTP folder and merge them into ``file``.

    Raises ``Stop`` if a download fails or a list is damaged.
    """
    with TemporaryDirectory() as folder:
        lists = [Path(folder, name) for name in filter(NAME.fullmatch, sftp_folder.sizes())]
        for list_file in lists:
            sftp_folder.get(list_file.name, list_file)
        merge_lists(file, lists)


def merge_lists(file: Path, lists: Sequence[Path]) -> None:
    """Merge the valid lines of the deletion ``lists`` into ``file``, then raise ``Stop`` if any list is damaged."""
    deletion_list.add(file, (line for list_file in lists for line in valid_lines(list_file)))
    try:
        for list_file in lists:
            deletion_list.read(list_file)
    except ValueError as error:
        raise Stop("删除清单已损坏：", "A deletion list is damaged:", error) from None


def valid_lines(file: Path) -> list[str]:
    """Return the valid lines of a deletion list, skipping damaged ones."""
    return list(filter(deletion_list.is_readable, deletion_list.lines_in(file)))

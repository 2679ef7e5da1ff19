"""Merges the deletion list and the removal list, and copies them to and from the SFTP folder for a new server.

The lists contain only ids and hashes, so they are not encrypted and can be read without the backup password.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from shutil import copyfile
from tempfile import TemporaryDirectory
from typing import Any

from deploy.backups.deletion_list import DELETIONS
from deploy.backups.list_files import ListFormat, add, lines_in
from deploy.backups.removal_list import REMOVALS
from deploy.small.sftp_folder import SftpFolder
from deploy.small.system import Stop

FORMATS: Sequence[ListFormat[Any]] = (DELETIONS, REMOVALS)


def _uploaded_name(list_format: ListFormat[Any]) -> re.Pattern[str]:
    """Return the pattern for the name of an uploaded list, which contains the server's mark and the line count.

    SFTP cannot replace a file atomically, so a longer list gets a new name.
    """
    return re.compile(rf"{list_format.stem}-([0-9a-f]{{6}})-(\d+)\.jsonl")


def send(folder: Path, sftp_folder: SftpFolder, mark: str) -> None:
    """Upload each list in ``folder`` that has grown, or whose remote copy is truncated.

    ``mark`` identifies this server, whose shorter lists are then deleted remotely. Raises ``Stop`` on failure.
    """
    remote_sizes = sftp_folder.sizes()
    for list_format in FORMATS:
        file = folder / list_format.file_name
        line_count = len(lines_in(file))
        name = f"{list_format.stem}-{mark}-{line_count}.jsonl"
        if not line_count or remote_sizes.get(name, 0) >= file.stat().st_size:
            continue

        if name in remote_sizes:
            sftp_folder.delete(name)
        with TemporaryDirectory() as scratch:
            sftp_folder.put(copyfile(file, Path(scratch, name)))

        shorter_lists = []
        for remote_name in remote_sizes:
            if match := _uploaded_name(list_format).fullmatch(remote_name):
                remote_mark, remote_line_count = match.groups()
                if remote_mark == mark and int(remote_line_count) < line_count:
                    shorter_lists.append(remote_name)
        sftp_folder.delete(*shorter_lists)


def extend(folder: Path, source: Path) -> None:
    """Add the lists that ``gongyue backup`` has written to ``source`` to those in ``folder``. Raises ``Stop``."""
    try:
        for list_format in FORMATS:
            add(folder / list_format.file_name, lines_in(source / list_format.file_name))
    except ValueError as error:
        raise _damaged(error) from None


def merge_remote(folder: Path, sftp_folder: SftpFolder) -> None:
    """Download the lists of all servers from the SFTP folder, and merge them into those in ``folder``.

    Raises ``Stop`` if a download fails or a list is damaged.
    """
    with TemporaryDirectory() as scratch:
        for name in sftp_folder.sizes():
            if any(_uploaded_name(list_format).fullmatch(name) for list_format in FORMATS):
                sftp_folder.get(name, Path(scratch, name))
        merge(folder, [Path(scratch)])


def merge(folder: Path, sources: Sequence[Path]) -> None:
    """Merge the valid lines of the lists in the folders ``sources`` into the lists in ``folder``.

    Raises ``Stop`` afterwards if any list is damaged.
    """
    found = [
        (list_format, file)
        for list_format in FORMATS
        for source in sources
        for file in sorted(source.glob(f"{list_format.stem}*.jsonl"))
    ]
    errors = []
    for list_format, file in found:
        try:
            add(folder / list_format.file_name, _valid_lines(list_format, file))
            list_format.read(file)
        except ValueError as error:
            errors.append(error)
    if errors:
        raise _damaged(errors[0])


def copy_valid_lines(folder: Path, target: Path) -> None:
    """Copy the lists in ``folder`` to the folder ``target``, without their damaged lines."""
    for list_format in FORMATS:
        copy = target / list_format.file_name
        copy.unlink(missing_ok=True)
        with copy.open("x", encoding="utf-8") as opened:
            lines = _valid_lines(list_format, folder / list_format.file_name)
            opened.writelines(f"{line}\n" for line in lines)


def _valid_lines(list_format: ListFormat[Any], file: Path) -> list[str]:
    with suppress(ValueError):
        return list(filter(list_format.is_readable, lines_in(file)))
    return []


def _damaged(error: ValueError) -> Stop:
    return Stop("删除清单或撤销清单已损坏：", "A deletion list or removal list is damaged:", error)

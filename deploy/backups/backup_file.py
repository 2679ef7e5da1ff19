"""Opens backup archives, including ones that were extracted and zipped again, and finds expired backups."""

from contextlib import suppress
from datetime import date
from pathlib import Path
from zipfile import BadZipFile, ZipFile

REVISIONS = "revisions.json"
MIN_BACKUPS_RETAINED = 3
"""Number of recent backups that are retained regardless of age.

The clock may be wrong, or the server may have been off for weeks.
"""

_SYSTEM_FILES = ("", ".ds_store", "thumbs.db", "desktop.ini")
"""Names of files that Windows and macOS add to folders. The empty name matches directory entries."""


class BackupFile(ZipFile):
    """A backup zip file whose entries have their original names, even if it was repacked inside a folder.

    Raises ``BadZipFile`` unless the archive contains exactly one backup.
    """

    def __init__(self, file: Path) -> None:
        """Open a ZIP file that must contain exactly one backup, recognized by its ``REVISIONS`` file."""
        super().__init__(file)
        entries = {entry.filename.replace("\\", "/"): entry for entry in self.filelist}
        backup_folders = [
            name.removesuffix(REVISIONS) for name in entries if _basename(name) == REVISIONS
        ]
        if len(backup_folders) != 1:
            self.close()
            raise BadZipFile(f"{len(backup_folders)} backups")

        (folder,) = backup_folders
        # Rewrite ZipFile's index, so that a repacked backup reads as if its files were at the top level.
        self.NameToInfo = {
            name.removeprefix(folder): entry
            for name, entry in sorted(entries.items())
            if name.startswith(folder) and not _is_system_file(name)
        }
        for name, entry in self.NameToInfo.items():
            entry.filename = name
        self.filelist = list(self.NameToInfo.values())


def backup_date(file: Path) -> date | None:
    """Return the date on which a backup was made, or None if ``file`` is not a backup.

    The date is read from inside the archive, so copying the file does not change it.
    """
    with suppress(BadZipFile, OSError, ValueError), BackupFile(file) as archive:
        return date(*archive.getinfo(REVISIONS).date_time[:3])
    return None


def older_than(days: int, newest: Path) -> list[Path]:
    """Return the backups in the folder of ``newest`` that are at least ``days`` days older than it.

    The three most recent backups are never included.
    """
    newest_day = backup_date(newest)
    oldest_first = sorted(
        (day, file) for file in newest.parent.glob("*.zip") if (day := backup_date(file))
    )
    return [
        file
        for day, file in oldest_first[:-MIN_BACKUPS_RETAINED]
        if newest_day and (newest_day - day).days >= days
    ]


def _basename(name: str) -> str:
    return name.rpartition("/")[2]


def _is_system_file(name: str) -> bool:
    return _basename(name).lower() in _SYSTEM_FILES or _basename(name).startswith("._")

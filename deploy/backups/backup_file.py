"""Opens a backup, also one that somebody has unpacked and packed again, and finds the old ones in a folder."""

from contextlib import suppress
from datetime import date
from pathlib import Path
from zipfile import BadZipFile, ZipFile

REVISIONS = "revisions.json"
LAST_KEPT = 3
"""So many backups stay however old they are: the clock can be wrong, or the server was off for weeks."""

_EXTRAS = ("", ".ds_store", "thumbs.db", "desktop.ini")
"""What Windows and macOS add to folders. The entry of a folder itself has an empty name."""


class BackupFile(ZipFile):
    """Has the entries under their first names, without a folder on top. Raises BadZipFile unless it has exactly one backup."""

    def __init__(self, file: Path) -> None:
        super().__init__(file)
        entries = {entry.filename.replace("\\", "/"): entry for entry in self.filelist}
        tops = [name.removesuffix(REVISIONS) for name in entries if _last(name) == REVISIONS]
        if len(tops) != 1:
            self.close()
            raise BadZipFile(f"{len(tops)} backups")
        self.NameToInfo = {
            name.removeprefix(tops[0]): entry
            for name, entry in sorted(entries.items())
            if name.startswith(tops[0]) and not _is_extra(name)
        }
        for name, entry in self.NameToInfo.items():
            entry.filename = name
        self.filelist = list(self.NameToInfo.values())


def day_of(file: Path) -> date | None:
    """The day on which a backup was made, which a copy keeps. None for any other file."""
    with suppress(BadZipFile, OSError, ValueError), BackupFile(file) as archive:
        return date(*archive.getinfo(REVISIONS).date_time[:3])
    return None


def older_than(days: int, newest: Path) -> list[Path]:
    """The backups beside ``newest`` that were made ``days`` or more before it, except the last three."""
    today = day_of(newest)
    made = sorted((day, file) for file in newest.parent.glob("*.zip") if (day := day_of(file)))
    return [file for day, file in made[:-LAST_KEPT] if today and (today - day).days >= days]


def _last(name: str) -> str:
    return name.rpartition("/")[2]


def _is_extra(name: str) -> bool:
    return _last(name).lower() in _EXTRAS or _last(name).startswith("._")

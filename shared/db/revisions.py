"""The numbering of migrations. A revision's file is ``NNNN_name.py``, and its id is that number with five digits.

The numbers let a release recognize a database that a later release has migrated: its revision is unknown, but higher.

The revisions up to 0.7.0 have ids of four digits, which databases and backups store. Those releases would run on any
higher id of four digits, and fail on its data. The fifth digit makes their ``migrate`` stop instead.
"""

import re
from pathlib import Path

_ID = re.compile("0?[0-9]{4}")
_FILE_NAME = re.compile(r"[0-9]{4}_\w+\.py")


class InvalidRevision(ValueError):
    """A revision does not follow the numbering, so it cannot be compared with others."""


def revision_id(number: int) -> str:
    """Return the id for a new revision with this number."""
    return f"{number:05}"


def revision_number(revision: str) -> int:
    """Return the number of a revision id. Raises ``InvalidRevision``."""
    if not _ID.fullmatch(revision):
        raise InvalidRevision(f"the revision id {revision} must have five digits, such as 00027")
    return int(revision)


def newest_revision(migrations: Path) -> int:
    """Return the number of a service's latest migration, or 0 if it has none. Raises ``InvalidRevision``."""
    names: dict[int, str] = {}
    for file in (migrations / "versions").glob("[!._]*.py"):
        if not _FILE_NAME.fullmatch(file.name):
            raise InvalidRevision(f"the migration {file.name} must be named NNNN_name.py")

        number = int(file.name[:4])
        if number in names:
            raise InvalidRevision(f"{names[number]} and {file.name} have the same number")
        names[number] = file.name

    return max(names, default=0)

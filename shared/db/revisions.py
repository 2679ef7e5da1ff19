"""The numbering of migrations. A revision's id has four digits, and its file is ``NNNN_name.py``.

The numbers let a release recognize a database that a later release has migrated: its revision is unknown, but higher.
"""

import re
from pathlib import Path

_ID = re.compile("[0-9]{4}")
_FILE_NAME = re.compile(r"[0-9]{4}_\w+\.py")


class InvalidRevision(ValueError):
    """A revision does not follow the numbering, so it cannot be compared with others."""


def revision_number(revision: str) -> int:
    """Return the number of a revision id. Raises ``InvalidRevision``."""
    if not _ID.fullmatch(revision):
        raise InvalidRevision(f"the revision id {revision} must have four digits, such as 0027")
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

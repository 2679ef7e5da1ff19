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


class OtherSchema(ValueError):
    """A database has another revision than this code. A release runs only on its own schema."""

    def __init__(self, finding: str, advice: str) -> None:
        super().__init__(f"{finding}: {advice}")
        self.finding = finding
        self.advice = advice


class MigrationPending(OtherSchema):
    """A database is empty, or has the schema of an earlier release."""

    def __init__(self) -> None:
        super().__init__("its schema is that of an earlier release", "run gongyue migrate")


class LaterRelease(OtherSchema):
    """A later release has migrated the database."""

    def __init__(self, revision: str) -> None:
        super().__init__(
            f"a later release has migrated it to revision {revision}",
            "upgrade to that release, or restore the backup from before the upgrade",
        )


def is_behind(revision: str | None, migrations: Path) -> bool:
    """Check whether a database at ``revision`` needs a migration. Raises ``LaterRelease`` and ``InvalidRevision``."""
    if revision is None:
        return True

    newest = newest_revision(migrations)
    if revision_number(revision) > newest:
        raise LaterRelease(revision)
    return revision_number(revision) < newest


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

"""Reads and writes ``deletions.jsonl``, the list of personal data deletions to reapply after a restore.

The list is stored next to the backups, because a backup cannot contain deletions made after it. Each line identifies a
record by id only. The values to delete are looked up in the restored database, so the list contains no personal data.
"""

import os
from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Iterable
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Annotated, Literal

from pydantic import AwareDatetime, BaseModel, Field, ValidationError

from shared.kernel.personal import PlaceKind

DELETION_LIST_NAME = "deletions.jsonl"


class Deletion(BaseModel, frozen=True):
    """A deletion of personal data, stored as one line of the deletion list.

    ``is_promised`` means that the person was told the data will be deleted as soon as it need not be retained.

    ``entered_at`` is set for contact details and is the time at which their register version was recorded. After a
    restore, the register reuses lost version numbers for other changes, so the version alone could identify a different
    address. Lines written by the later build of 0.2.0 do not have this field.

    ``field`` is the one contact detail that was deleted. A line about contact details without it means all three.
    """

    kind: PlaceKind
    id: Annotated[str, Field(pattern=r"^[a-z]{3}_[0-9a-f]{32}$")]
    version: Annotated[int, Field(ge=0, lt=2**31)]
    is_promised: bool = False
    entered_at: AwareDatetime | None = None
    field: Literal["", "contact_person", "contact_email", "contact_phone"] = ""


def lines_in(file: Path) -> list[str]:
    """Return the lines of a deletion list, or an empty list if the file does not exist.

    The encodings that Notepad and PowerShell write are accepted.
    """
    content = file.read_bytes() if file.exists() else b""
    encoding = "utf-16" if content.startswith((BOM_UTF16_LE, BOM_UTF16_BE)) else "utf-8-sig"
    return [line.strip() for line in content.decode(encoding, "replace").splitlines()]


def is_readable(line: str) -> bool:
    """Check whether a line of the deletion list is a valid deletion that this release can apply."""
    try:
        Deletion.model_validate_json(line)
    except ValidationError:
        return False
    return True


def read(file: Path) -> list[Deletion]:
    """Parse a deletion list. Raises ``ValueError`` with the number of the first invalid line."""
    lines = lines_in(file)
    for number, line in enumerate(lines, start=1):
        if line and not is_readable(line):
            raise ValueError(
                f"line {number} of {file.name} is damaged or was written by a later release."
                " Use an intact copy of the list. If there is none, remove that line"
            )
    return [Deletion.model_validate_json(line) for line in lines if line]


def add(file: Path, lines: Iterable[str]) -> None:
    """Append those of ``lines`` that are not yet in the deletion list.

    A truncated line is replaced by its complete version. Other damaged lines are left in place.
    """
    existing_lines = lines_in(file)
    new_lines = sorted(set(lines) - {*existing_lines, ""})
    if not new_lines:
        return

    retained_lines = [line for line in existing_lines if not _is_truncated_copy(line, new_lines)]
    with NamedTemporaryFile("w", encoding="utf-8", dir=file.parent, delete=False) as draft:
        draft.writelines(f"{line}\n" for line in (*retained_lines, *new_lines))
        draft.flush()
        os.fsync(draft.fileno())
    Path(draft.name).replace(file)


def _is_truncated_copy(line: str, complete_lines: Iterable[str]) -> bool:
    return not line.endswith("}") and any(complete.startswith(line) for complete in complete_lines)

"""The list of deletions. It lies beside the backups, because a backup does not know what was deleted after it.

Each line names a place by its id. Whoever repeats the deletion reads the values there, so the list has no personal data.
"""

import os
from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Iterable
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Annotated

from pydantic import AwareDatetime, BaseModel, Field, ValidationError

from shared.kernel.personal import PlaceKind

LIST = "deletions.jsonl"


class Deletion(BaseModel, frozen=True):
    """A line of the list. ``is_promised``: a person was told that the data go as soon as they need not be kept.

    ``entered_at``: for a contact, when its register version was entered. After a restore, the register gives the lost versions to
    other changes, so the version alone can name another address. Lines of 4706886b lack it.
    """

    kind: PlaceKind
    id: Annotated[str, Field(pattern=r"^[a-z]{3}_[0-9a-f]{32}$")]
    version: Annotated[int, Field(ge=0, lt=2**31)]
    is_promised: bool = False
    entered_at: AwareDatetime | None = None


def lines_in(file: Path) -> list[str]:
    """The lines of a list, also as Notepad and PowerShell save it. A missing file has none."""
    content = file.read_bytes() if file.exists() else b""
    encoding = "utf-16" if content.startswith((BOM_UTF16_LE, BOM_UTF16_BE)) else "utf-8-sig"
    return [line.strip() for line in content.decode(encoding, "replace").splitlines()]


def is_readable(line: str) -> bool:
    """Whether a line names a deletion that this release can repeat."""
    try:
        Deletion.model_validate_json(line)
    except ValidationError:
        return False
    return True


def read(file: Path) -> list[Deletion]:
    """The deletions in a list. Raises ValueError with the first line that is none."""
    lines = lines_in(file)
    for number, line in enumerate(lines, start=1):
        if line and not is_readable(line):
            raise ValueError(
                f"line {number} of {file.name} is damaged, or from a later release."
                " Use a whole copy of the list. If there is none, remove that line"
            )
    return [Deletion.model_validate_json(line) for line in lines if line]


def add(file: Path, lines: Iterable[str]) -> None:
    """Add the lines that a list lacks. One that was cut off gives way to the whole one. Other damaged ones stay."""
    known = lines_in(file)
    if new := sorted(set(lines) - {*known, ""}):
        kept = [k for k in known if k.endswith("}") or not any(n.startswith(k) for n in new)]
        with NamedTemporaryFile("w", encoding="utf-8", dir=file.parent, delete=False) as draft:
            draft.writelines(f"{line}\n" for line in (*kept, *new))
            draft.flush()
            os.fsync(draft.fileno())
        Path(draft.name).replace(file)

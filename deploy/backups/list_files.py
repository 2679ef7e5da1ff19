"""Reads and writes the lists of changes that are repeated after a restore, each a file with one JSON object per line.

The lists are stored next to the backups, because a backup cannot contain what happened after it.
"""

import os
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from tempfile import NamedTemporaryFile

from pydantic import BaseModel, ValidationError


@dataclass(frozen=True, slots=True)
class ListFormat[Line: BaseModel]:
    """The start of a list's file names, and the model of its lines."""

    stem: str
    model: type[Line]

    @property
    def file_name(self) -> str:
        return f"{self.stem}.jsonl"

    def is_readable(self, line: str) -> bool:
        try:
            self.model.model_validate_json(line)
        except ValidationError:
            return False
        return True

    def read(self, file: Path) -> list[Line]:
        """Parse a list. Raises ``ValueError`` if it is not UTF-8, or with the number of the first invalid line."""
        lines = lines_in(file)
        for number, line in enumerate(lines, start=1):
            if line and not self.is_readable(line):
                raise ValueError(
                    f"line {number} of {file.name} is damaged or was written by a later release."
                    " Use an intact copy of the list. If there is none, remove that line"
                )
        return [self.model.model_validate_json(line) for line in lines if line]


def lines_in(file: Path) -> list[str]:
    """Return the lines of a list, or none if the file does not exist. Raises ``ValueError`` if it is not UTF-8."""
    try:
        text = file.read_text(encoding="utf-8-sig") if file.exists() else ""
    except UnicodeDecodeError:
        raise ValueError(
            f"{file.name} is not in UTF-8. Save it as UTF-8, or use an intact copy of the list"
        ) from None
    return [line.strip() for line in text.splitlines()]


def add(file: Path, lines: Iterable[str]) -> None:
    """Append those of ``lines`` that are not yet in the list.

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

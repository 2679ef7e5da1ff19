"""Small JSON files next to the signing key, with state that must survive a restart."""

import json
from contextlib import suppress
from pathlib import Path
from typing import Any


class StateFile:
    """A JSON object in the file ``name``. Without a ``folder``, nothing is stored."""

    def __init__(self, folder: Path | None, name: str) -> None:
        self._file = folder / name if folder else None

    def load(self) -> dict[str, Any]:
        """Return the stored object, or an empty one if the file is missing or damaged."""
        if self._file:
            with suppress(FileNotFoundError, ValueError):
                return dict(json.loads(self._file.read_bytes()))
        return {}

    def save(self, state: dict[str, Any]) -> None:
        if self._file:
            draft = self._file.with_suffix(".draft")
            with suppress(OSError):  # a full disk must not block signing in or out
                draft.write_text(json.dumps(state))
                draft.replace(self._file)

"""The folders of the installed releases, and the links and files that say what each one is to this server.

The ``build`` script installs each release in a folder of ``HOME`` that is named after its commit.
"""

import json
import re
import shutil
from dataclasses import asdict, dataclass
from pathlib import Path

from deploy.files import write_atomically
from deploy.small.system import RELEASE

HOME = Path("/opt/gongyue")
CURRENT = HOME / "current"
PREVIOUS = HOME / "before"
ABANDONED = HOME / "left"
"""Symlink that names the release that failed to start or was left with ``back``. Automatic upgrades skip that release.

It points to no folder. 0.7.0 would restore a newer backup with the release in it, and then be left on its schema.
"""

COMMAND = Path("/usr/local/bin/gongyue-server")
_WAY_BACK = "way-back.json"


@dataclass(frozen=True, slots=True)
class WayBack:
    """The commit of the release that ran before a migration, and the name of the last backup of its data.

    It is stored in the folder of the release that has migrated the databases.
    """

    release: str
    backup: str

    def save(self) -> None:
        write_atomically(RELEASE / _WAY_BACK, json.dumps(asdict(self)))


def find_way_back(release: Path = RELEASE) -> WayBack | None:
    """Return the way back from ``release``, or None if it has not migrated the databases."""
    file = release / _WAY_BACK
    return WayBack(**json.loads(file.read_text())) if file.exists() else None


def backups_for_going_back() -> set[str]:
    """Return the names of the backups from before the migrations of the installed releases."""
    return {way_back.backup for way_back in map(find_way_back, _installed()) if way_back}


def previous_release() -> Path | None:
    """Return the folder of the release that ran before this one, if it is still installed."""
    way_back = find_way_back()  # the link is reset if an upgrade is interrupted
    previous = HOME / way_back.release if way_back else PREVIOUS.resolve()
    return previous if previous.exists() and previous != RELEASE else None


def mark_abandoned(commit: str) -> None:
    link(ABANDONED, Path("/nonexistent", commit))


def was_abandoned(commit: str) -> bool:
    """Check whether the release at ``commit`` failed to start on this server or was left with ``back``."""
    return ABANDONED.resolve().name == commit


def is_switch_unfinished() -> bool:
    """Check whether an upgrade to this release, or the way back from it, has been interrupted."""
    return was_abandoned(RELEASE.name) and CURRENT.resolve() == RELEASE


def name_of(release: Path) -> str:
    """Return the display name of the release in a folder: its version number and short commit hash."""
    (number,) = re.findall(r'^VERSION = "(.*)"', (release / "shared/__init__.py").read_text(), re.M)
    return f"{number} ({release.name[:7]})"


def delete_unused() -> None:
    used = {CURRENT.resolve(), PREVIOUS.resolve(), RELEASE}
    for folder in _installed():
        if folder not in used:
            shutil.rmtree(folder)


def _installed() -> list[Path]:
    return [folder for folder in HOME.glob("*") if re.fullmatch("[0-9a-f]{40}", folder.name)]


def link(symlink: Path, target: Path) -> None:
    """Create or replace ``symlink`` atomically."""
    draft = symlink.with_suffix(".new")
    draft.unlink(missing_ok=True)
    draft.symlink_to(target)
    draft.replace(symlink)

"""The build id, which tells apart builds that have the same version number. It is normally the short commit hash.

Every build records it in ``build_id.txt``: ``git archive`` fills in the placeholder there, and ``setup.py`` and the
Dockerfile run this module. It must not import anything but the standard library, because it runs before installation.
"""

import hashlib
import re
import subprocess
from contextlib import suppress
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
RECORD = Path("shared/build_id.txt")
PACKAGES = ("deploy", "services", "shared")
LENGTH = 8

_HASH = re.compile("[0-9a-f]{40,64}")


@cache
def build_id() -> str:
    """Return the build id of the running code."""
    return find_build_id(ROOT)


def find_build_id(root: Path) -> str:
    """Return the build id of the source tree or installation in ``root``.

    The id ends in ``-dirty`` if git reports uncommitted changes. If the commit is unknown, the id is ``files-`` and a
    hash of the source files.
    """
    recorded = (root / RECORD).read_text(encoding="utf-8").strip()
    if not recorded.startswith("$Format"):
        return recorded[:LENGTH] if _HASH.fullmatch(recorded) else recorded

    return _ask_git(root) or _read_head(root / ".git") or f"files-{_hash_files(root)}"


def record_build_id(root: Path, target: Path) -> None:
    """Write the build id of the source tree in ``root`` into its copy in ``target``."""
    source_id = find_build_id(root)
    # setuptools may have made the copy a hard link to the source.
    (target / RECORD).unlink(missing_ok=True)
    (target / RECORD).write_text(f"{source_id}\n", encoding="utf-8")


def _ask_git(root: Path) -> str | None:
    """Return the checked-out commit, with ``-dirty`` if there are uncommitted changes, or None if git fails."""

    def git(*arguments: str) -> str:
        command = ["git", "--no-optional-locks", "--git-dir=.git", *arguments]
        process = subprocess.run(command, cwd=root, capture_output=True, check=True)  # noqa: S603 - fixed arguments
        return process.stdout.decode(errors="replace")

    with suppress(OSError, subprocess.CalledProcessError):
        commit = git("rev-parse", "HEAD")[:LENGTH]
        return f"{commit}-dirty" if git("status", "--porcelain", "--", *PACKAGES) else commit
    return None


def _read_head(git_dir: Path) -> str | None:
    """Read the checked-out commit without git, which the images do not have."""
    with suppress(OSError):
        head = (git_dir / "HEAD").read_text(encoding="utf-8").strip()
        branch = head.removeprefix("ref: ")
        is_on_branch = branch != head
        if is_on_branch and (git_dir / branch).is_file():
            head = (git_dir / branch).read_text(encoding="utf-8").strip()
        elif is_on_branch:
            packed_refs = (git_dir / "packed-refs").read_text(encoding="utf-8").splitlines()
            head = next(
                (line.split()[0] for line in packed_refs if line.endswith(f" {branch}")), ""
            )

        return head[:LENGTH] if _HASH.fullmatch(head) else None
    return None


def _hash_files(root: Path) -> str:
    digest = hashlib.sha256()
    for file in sorted(file for package in PACKAGES for file in (root / package).rglob("*")):
        if file.is_file() and "__pycache__" not in file.parts:
            digest.update(file.relative_to(root).as_posix().encode() + b"\0" + file.read_bytes())
    return digest.hexdigest()[:LENGTH]


if __name__ == "__main__":
    record_build_id(ROOT, ROOT)

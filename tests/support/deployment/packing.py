"""Simulate a user unpacking a zip file, browsing it and zipping it again."""

from pathlib import Path
from zipfile import ZipFile

EXTRAS = (
    "",
    "cases/",
    "cases/.DS_Store",
    "cases/Thumbs.db",
    "cases/desktop.ini",
    "._revisions.json",
)


def repack_zip(file: Path, target: Path, top: str = "", slash: str = "/") -> Path:
    """Repack the zip ``file`` as ``target``, with the metadata files that Windows and macOS add, and return ``target``.

    The entries are in reverse order, below the directory ``top``, with ``slash`` as the path separator.
    """
    with ZipFile(file) as first, ZipFile(target, "w") as second:
        entries = {top + name: first.read(name) for name in reversed(first.namelist())}
        entries |= {top + name: b"" for name in EXTRAS if top + name}
        entries[f"__MACOSX/{top}cases/._matters"] = b"\0\5\26\7"
        for name, content in entries.items():
            second.writestr(name.replace("/", slash), content)
    return target

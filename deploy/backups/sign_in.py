"""Saves and restores the folder of the sign-in service, with its signing keys and the officers' authenticator apps.

The archive is a tar file with one folder, ``keys``. It is separate from the backups, which contain no keys.
"""

import shutil
import tarfile
from io import BytesIO
from pathlib import Path, PurePosixPath

from services.signin.authenticators import APPS_DIR, RESET_MARKERS_DIR

FOLDER = "keys"


def pack(folder: Path) -> bytes:
    """Return an archive of ``folder``."""
    archive = BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        tar.add(folder, FOLDER)
    return archive.getvalue()


def unpack(archive: bytes) -> dict[Path, bytes]:
    """Return the files in the archive's folder, by relative path. Raises ``TarError``."""
    files = {}
    with tarfile.open(fileobj=BytesIO(archive)) as tar:
        for entry in tar:
            parts = PurePosixPath(entry.name).parts
            is_key = entry.isfile() and parts[0] == FOLDER and ".." not in parts
            if is_key and (content := tar.extractfile(entry)):
                files[Path(*parts[1:])] = content.read()
    return files


def restore_folder(archive: bytes, key_file: Path, *, replace: bool) -> None:
    """Restore the sign-in service's keys into the folder of ``key_file``, and replace all officers' 2FA enrollments.

    Raises ``ValueError`` and changes nothing if that is unsafe.
    """
    try:
        files = unpack(archive)
    except tarfile.TarError:
        raise ValueError("the file is damaged, or is no tar file") from None
    if Path(key_file.name) not in files:
        raise ValueError(f"the file has no {FOLDER}/{key_file.name}")
    if key_file.exists() and not replace:
        raise ValueError(
            f"{key_file} exists. To replace it and all authenticator apps, add --replace"
        )

    folder = key_file.parent
    for subfolder in (APPS_DIR, RESET_MARKERS_DIR):
        shutil.rmtree(folder / subfolder, ignore_errors=True)
    for name, content in files.items():
        (folder / name).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        (folder / name).touch(0o600)
        (folder / name).write_bytes(content)

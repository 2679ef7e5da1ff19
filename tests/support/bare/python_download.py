"""A stand-in for the Python that uv downloads on a server: an archive of the Python that runs the tests.

That must be a build which works in another folder, such as conda-forge's or uv's.
"""

import hashlib
import json
import platform
import sys
from pathlib import Path

from tests.support.bare.system import build_cached

VERSION = f"{sys.version_info.major}.{sys.version_info.minor}"
MOUNT = "/mnt/python"
"""Where a server finds the folder that ``published`` returns."""
UV_SETTINGS = f'python-downloads-json-url = "file://{MOUNT}/downloads.json"\n'

_ARCHIVE = """
tar --create --directory "$1" --exclude '*/site-packages/*' --exclude __pycache__ \\
    --transform 's,^,python/,S' bin lib | gzip --fast >python.tar.gz
"""


def published() -> Path:
    """Return a folder with the archive, and with the list of downloads from which uv takes its address and hash."""
    folder = build_cached("python", _ARCHIVE, Path(sys.base_prefix).resolve(), sys.version)
    download = {
        "name": "cpython",
        "arch": {"family": platform.machine(), "variant": None},
        "os": "linux",
        "libc": "gnu",
        "major": sys.version_info.major,
        "minor": sys.version_info.minor,
        "patch": sys.version_info.micro,
        "prerelease": "",
        "variant": None,
        "url": f"file://{MOUNT}/python.tar.gz",
        "sha256": hashlib.sha256((folder / "python.tar.gz").read_bytes()).hexdigest(),
    }
    listing = folder / "downloads.json"
    if not listing.exists():
        listing.write_text(json.dumps({"cpython": download}))
    return folder

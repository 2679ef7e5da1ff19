"""Locate external programs that tests and benchmarks use, such as nginx and PgBouncer, downloading them if needed."""

import os
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from tests.support.downloads import CACHE, lock_folder

FOLDER = CACHE / "tools"
PACKAGES = {
    "nginx": ("nginx",),
    "caddy": ("caddy",),
    "wrk": ("wrk", "libluajit-5.1-2"),
    "pgbouncer": ("pgbouncer", "libc-ares2", "libevent-2.1-7"),
    "promtool": ("prometheus",),
    "haproxy": ("haproxy", "liblua5.3-0", "libopentracing-c-wrapper0", "libopentracing1"),
}


class ToolMissing(Exception):
    """Raised when a program is not installed and its package cannot be downloaded."""


@dataclass(frozen=True, slots=True)
class Tool:
    """A program's path and the environment variables that it needs."""

    path: str
    environment: Mapping[str, str]


def find_tool(name: str) -> Tool:
    """Locate a program listed in ``PACKAGES``. If it is not installed, download and unpack its packages in ``.cache``.

    Raise ``ToolMissing`` if that fails.
    """
    search = os.environ["PATH"]  # noqa: TID251 - the machine's PATH
    found = shutil.which(name, path=f"{search}:/usr/sbin:/usr/local/sbin")
    if found is not None:
        return Tool(found, {"PATH": search})
    with lock_folder(FOLDER):
        if (unpacked := _unpacked(name)) is None:
            _unpack(PACKAGES[name])
            unpacked = _unpacked(name)
    if unpacked is not None:
        libraries = ":".join(str(path) for path in FOLDER.glob("usr/lib/*-linux-*"))
        return Tool(unpacked, {"PATH": search, "LD_LIBRARY_PATH": libraries})
    raise ToolMissing(name)


def _unpacked(name: str) -> str | None:
    return shutil.which(name, path=f"{FOLDER}/usr/bin:{FOLDER}/usr/sbin")


def _unpack(packages: Sequence[str]) -> None:
    try:
        subprocess.run(
            ["apt-get", "download", *packages], cwd=FOLDER, check=True, capture_output=True
        )
        for package in FOLDER.glob("*.deb"):
            subprocess.run(["dpkg", "-x", package, FOLDER], check=True, capture_output=True)
            package.unlink()
    except (OSError, subprocess.CalledProcessError):
        raise ToolMissing("the packages cannot be downloaded") from None

"""Locate external programs that tests and benchmarks use, such as nginx and PgBouncer, downloading them if needed."""

import os
import re
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from tests.support.downloads import CACHE, lock_folder

FOLDER = CACHE / "tools"
PACKAGES = {
    "nginx": ("nginx",),
    "caddy": ("caddy",),
    "wrk": ("wrk",),
    "pgbouncer": ("pgbouncer",),
    "promtool": ("promtool", "prometheus"),
    "haproxy": ("haproxy",),
}
"""The packages that have each program, in some release of Debian or Ubuntu. The first that apt knows is used."""

_NEW_LIBRARY = re.compile(r"^Inst (lib\S+) \(", re.MULTILINE)
"""A library that apt would add. The line of an upgrade has the installed version in square brackets instead."""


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
            _unpack(_with_libraries(PACKAGES[name]))
            unpacked = _unpacked(name)
    if unpacked is not None:
        libraries = ":".join(str(path) for path in FOLDER.glob("usr/lib/*-linux-*"))
        return Tool(unpacked, {"PATH": search, "LD_LIBRARY_PATH": libraries})
    raise ToolMissing(name)


def _unpacked(name: str) -> str | None:
    return shutil.which(name, path=f"{FOLDER}/usr/bin:{FOLDER}/usr/sbin")


def _with_libraries(candidates: Sequence[str]) -> list[str]:
    """Return the first package that apt knows, and the libraries that it lacks. Their names depend on the release."""
    for package in candidates:
        command = ["apt-get", "install", "--simulate", "--no-install-recommends", package]
        try:
            plan = subprocess.run(command, check=True, capture_output=True, text=True).stdout
        except OSError, subprocess.CalledProcessError:
            continue
        return [package, *_NEW_LIBRARY.findall(plan)]
    raise ToolMissing(f"apt knows none of {', '.join(candidates)}")


def _unpack(packages: Sequence[str]) -> None:
    try:
        subprocess.run(
            ["apt-get", "download", *packages], cwd=FOLDER, check=True, capture_output=True
        )
        for package in FOLDER.glob("*.deb"):
            subprocess.run(["dpkg", "-x", package, FOLDER], check=True, capture_output=True)
            package.unlink()
    except OSError, subprocess.CalledProcessError:
        raise ToolMissing("the packages cannot be downloaded") from None

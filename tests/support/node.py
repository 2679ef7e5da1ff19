"""Node.js packages used by tests. They are installed once, in ``.cache``."""

import shutil
import subprocess

import pytest

from tests.support.downloads import CACHE, lock_folder

FOLDER = CACHE / "node"
INSTALL = ("--ignore-scripts", "--no-audit", "--no-fund")
SECONDS = 180


def node_with(*packages: str) -> str:
    """Install the npm ``packages`` (each with its version) in ``FOLDER`` if needed, and return the path of ``node``.

    Skip the test if Node.js or npm is not installed.
    """
    node, npm = shutil.which("node"), shutil.which("npm")
    if node is None or npm is None:
        pytest.skip("needs node and npm")
    installed = FOLDER / "installed"
    with lock_folder(FOLDER):
        known = installed.read_text().split() if installed.exists() else []
        if missing := [package for package in packages if package not in known]:
            command = [npm, "install", "--prefix", str(FOLDER), *INSTALL, *missing]
            subprocess.run(command, capture_output=True, timeout=SECONDS, check=True)
            installed.write_text("\n".join([*known, *missing]))
    return node

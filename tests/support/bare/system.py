"""Downloads for the Debian test server (base system, packages and wheels), cached in ``.cache``."""

import hashlib
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from tests.support.downloads import CACHE, lock_folder

FOLDER = (CACHE / "bare").resolve()
SUITE = os.environ.get("TEST_DEBIAN_SUITE", "trixie")  # noqa: TID251 - not a product setting
ACCOUNT = "office"

# The package lists are moved out of the system, so that it needs `apt-get update` like any new server.
_DEBIAN = f"""
mkdir -p root/etc/dpkg/dpkg.cfg.d
printf '%s\\n' force-unsafe-io 'path-exclude=/usr/share/doc/*' 'path-exclude=/usr/share/man/man?/*' \\
    'path-exclude=/usr/share/locale/*' >root/etc/dpkg/dpkg.cfg.d/cheap
unshare --mount --pid --fork --kill-child --mount-proc \\
    debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,sudo,ca-certificates "$1" root
mv root/var/lib/apt/lists root/etc/apt/sources.list .
rm -f root/var/cache/apt/archives/*.deb root/var/cache/apt/*.bin
mkdir -p root/var/lib/apt/lists/partial
echo 'deb [trusted=yes] file:/mnt/packages ./' >root/etc/apt/sources.list
printf '[global]\\nno-index = true\\nfind-links = /mnt/wheels /mnt/python-wheels\\n' >root/etc/pip.conf
: >root/etc/resolv.conf
: >root/etc/machine-id
echo server >root/etc/hostname
echo LANG=C.UTF-8 >root/etc/default/locale
chroot root useradd --create-home --shell /bin/bash {ACCOUNT}
echo '{ACCOUNT} ALL=(ALL:ALL) NOPASSWD: ALL' >root/etc/sudoers.d/{ACCOUNT}
"""
_PACKAGES = """
debian=$1
shift
mkdir partial
apt-get install --yes --download-only --no-install-recommends -o Dir::Cache::archives="$PWD" \\
    -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Debug::NoLocking=true \\
    -o Dir::State::status="$debian/root/var/lib/dpkg/status" -o Dir::State::lists="$debian/lists" \\
    -o Dir::State::extended_states="$debian/root/var/lib/apt/extended_states" \\
    -o Dir::Etc::sourcelist="$debian/sources.list" -o Dir::Etc::sourceparts=- "$@"
for fetched in *.deb; do
    sum=$(sha256sum "$fetched" | cut -c-64)
    dpkg-deb --field "$fetched"
    printf 'Filename: ./%s.deb\\nSize: %s\\nSHA256: %s\\n\\n' "$sum" "$(stat -c %s "$fetched")" "$sum"
    mv "$fetched" "$sum.deb"
done >Packages
printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' \\
    "$(date -Ru)" "$(sha256sum Packages | cut -c-64)" "$(stat -c %s Packages)" >Release
"""


@dataclass(frozen=True)
class Locks:
    """The contents of lock files, for Debian's Python and for the one that the server downloads."""

    for_debian: list[str] = field(default_factory=list)
    for_download: list[str] = field(default_factory=list)


def debian(suite: str) -> Path:
    """Return the root directory of a fresh Debian system. Skip the test if root access or the tools are missing."""
    if os.geteuid() != 0 or not all(map(shutil.which, ["debootstrap", "systemd-nspawn", "ip"])):
        pytest.skip("needs root, and the packages debootstrap, systemd-container and iproute2")
    return build_cached(suite, _DEBIAN, suite) / "root"


def packages(suite: str, names: Iterable[str]) -> Path:
    """Return a local apt repository with the named packages and the dependencies that a fresh system needs."""
    return build_cached(f"{suite}-packages", _PACKAGES, debian(suite).parent, *sorted(names))


def python_version(source: Path) -> str | None:
    """Return the version of Python in the apt repository ``source``, if it has one."""
    index = (source / "Packages").read_text()
    found = re.search(r"^Package: python(3\.\d+)$", index, re.MULTILINE)
    return found[1] if found else None


def wheels(python: str | None, locks: Iterable[str]) -> Path:
    """Download the wheels that ``locks`` pin for this version of Python, and return their directory."""
    folder = FOLDER / f"wheels-{python}"
    # Join continuation lines, so that each requirement is one line.
    entries = {line for lock in locks for line in lock.replace("\\\n", "").splitlines()}
    with lock_folder(folder):
        here = {hashlib.sha256(file.read_bytes()).hexdigest() for file in folder.glob("*.whl")}
        hashes = {entry: set(re.findall(r"sha256:(\w+)", entry)) for entry in entries}
        missing = {entry for entry, sums in hashes.items() if sums and not sums & here}
        while missing:
            assert python, "wheels need a Python among the packages"
            # pip accepts only one version of a package per run.
            batch = {entry.partition("==")[0]: entry for entry in missing}.values()
            pip = [sys.executable, "-m", "pip", "download", "--no-deps", "--only-binary=:all:"]
            wanted = [f"--python-version={python}", "--requirement=/dev/stdin"]
            _run([*pip, *wanted], folder, "\n".join(batch))
            missing -= set(batch)
    return folder


def build_cached(name: str, script: str, *arguments: str | Path) -> Path:
    """Run a shell script in a cache directory and return the directory.

    The script runs only once for the same script text and arguments.
    """
    key = hashlib.sha256(repr((script, arguments)).encode()).hexdigest()[:12]
    folder = FOLDER / f"{name}-{key}"
    with lock_folder(folder):
        if not (folder / "complete").exists():
            shutil.rmtree(folder)
            folder.mkdir()
            _run(["sh", "-ec", f"umask 022; chmod 755 .\n{script}", name, *arguments], folder)
            (folder / "complete").touch()
    return folder


def _run(command: Sequence[str | Path], folder: Path, text: str = "") -> None:
    done = subprocess.run(
        command, cwd=folder, input=text, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]

"""A Git repository from which test servers install Gongyue, with the releases that the scenario needs."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from deploy.service_definitions import services
from tests.architecture.source_code import ROOT, SOURCE_PACKAGES
from tests.support.bare.system import Locks
from tests.support.deployment.publisher import SigningKey
from tests.support.deployment.releases import next_release

LOCK, BUILD = "deploy/docker/requirements.lock", "deploy/small/build"
UV_LOCK = "deploy/small/requirements.lock"
NEVER_READY = 'import sys, time\nif "serve" in sys.argv:\n    time.sleep(3600)\n'
FAULTS = "/srv/faults"
"""The folder on the server whose files make the release ``fragile`` fail."""

FRAGILE_MIGRATION = f"""
import pathlib, time
_upgrade = upgrade
def upgrade():
    _upgrade()
    if pathlib.Path("{FAULTS}/failing-migration").exists():
        op.execute("SELECT 1 / 0")
    while pathlib.Path("{FAULTS}/endless-migration").exists():
        op.execute("SET LOCAL application_name = 'endless'")
        time.sleep(0.2)
"""
FRAGILE_READINESS = f"""
_is_ready = is_ready
def is_ready(app, state):
    return _is_ready(app, state) and not Path("{FAULTS}/not-ready").exists()
"""
FRAGILE_PATIENCE = f"""
if Path("{FAULTS}/impatient").exists():
    READY_SECONDS = 60
"""


class ReleaseRepository:
    """A Git repository with consecutive commits, which are in ``commits`` by name.

    - ``first``: the revision ``first`` of this project.
    - ``today``: a release of the current code.
    - ``between``: a commit that is not a release.
    - ``next``: another release of the current code.
    - ``broken``: a release that runs its migrations but never becomes ready.
    - ``fragile``: the current code with further migrations. It works unless there are files in ``FAULTS``.

    No release has a tag yet. ``key`` is the publisher's key.
    """

    def __init__(self, folder: Path, first: str) -> None:
        self.folder = folder
        folder.mkdir()
        self.key = SigningKey(folder.with_name("publisher-key"))
        if self._git("-C", ROOT, "rev-parse", "--is-shallow-repository").strip() == "true":
            pytest.skip("this clone has no released commit")
        first = self._git("-C", ROOT, "rev-parse", first).strip()
        self._git("init", "--initial-branch=work")
        source = ("--upload-pack=git -c uploadpack.allowAnySHA1InWant=true upload-pack", ROOT)
        # The installer recognizes a release by comparing its version with that of its parent.
        self._git("fetch", "--depth=2", *source, first)
        self._git("reset", "--hard", first)
        self.commits = {"first": first}
        for package in SOURCE_PACKAGES:
            shutil.rmtree(folder / package)
            shutil.copytree(ROOT / package, folder / package)
        self._release("today", "90.0.0")
        (folder / "deploy" / "unreleased.txt").touch()
        self._release("between", "90.0.0")
        self._release("next", "90.0.1")
        for package in SOURCE_PACKAGES:
            shutil.rmtree(folder / package)
        next_release(services(), folder)
        cli = folder / "deploy" / "cli.py"
        cli.write_text(NEVER_READY + cli.read_text())
        starting = folder / "deploy" / "small" / "starting.py"
        impatient, found = re.subn(
            r"(?m)^READY_SECONDS = \d+$", "READY_SECONDS = 3", starting.read_text()
        )
        assert found == 1
        starting.write_text(impatient)  # Shorten the timeout, because this release never starts.
        self._release("broken", "90.1.0")
        self._release_fragile()

    def _release_fragile(self) -> None:
        for package in SOURCE_PACKAGES:
            shutil.rmtree(self.folder / package)
        next_release(services(), self.folder)

        (third_migration,) = self.folder.glob(
            f"services/{services()[2].name}/migrations/versions/*_later.py"
        )
        additions = {
            third_migration: FRAGILE_MIGRATION,
            self.folder / "shared/http/server/health.py": FRAGILE_READINESS,
            self.folder / "deploy/small/starting.py": FRAGILE_PATIENCE,
        }
        for file, addition in additions.items():
            file.write_text(file.read_text() + addition)
        self._release("fragile", "90.2.0")

    def locks(self) -> Locks:
        """Return the lock files of all releases. A release without uv runs on Debian's Python."""
        locks = Locks()
        for commit in self.commits.values():
            packages = self._git("show", f"{commit}:{LOCK}")
            if self._git("ls-tree", commit, UV_LOCK):
                locks.for_debian.append(self._git("show", f"{commit}:{UV_LOCK}"))
                locks.for_download.append(packages)
            else:
                locks.for_debian.append(packages)
        return locks

    def packages(self) -> set[str]:
        """Return the apt packages that the manual and the releases need."""
        scripts = "\n".join(self._git("show", f"{c}:{BUILD}") for c in self.commits.values())
        return {"git", *" ".join(re.findall(r"^packages='(.*)'", scripts, re.MULTILINE)).split()}

    def _release(self, name: str, number: str) -> None:
        file = self.folder / "shared" / "__init__.py"
        file.write_text(re.sub(r'VERSION = ".*"', f'VERSION = "{number}"', file.read_text()))
        self._git("add", "--all")
        author = ("-c", "user.name=Test", "-c", "user.email=test@gongyue.example")
        self._git(
            *author, "commit", "--no-gpg-sign", "--no-verify", "--message", f"Release {number}"
        )
        self.commits[name] = self._git("rev-parse", "HEAD").strip()

    def _git(self, *arguments: str | Path) -> str:
        done = subprocess.run(
            ["git", *arguments], cwd=self.folder, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

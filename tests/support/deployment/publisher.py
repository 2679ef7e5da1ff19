"""A publisher's git repository and throwaway SSH keys, for tests of releases and their signatures."""

import shutil
import subprocess
from pathlib import Path

import pytest

AUTHOR = ("-c", "user.name=Test", "-c", "user.email=test@gongyue.example")
NO_AUTOMATIC_SIGNING = ("-c", "commit.gpgSign=false", "-c", "tag.gpgSign=false")


def git(folder, *arguments):
    """Run git in ``folder`` and return its output."""
    if not shutil.which("git"):
        pytest.skip("needs git")
    command = ["git", *AUTHOR, *NO_AUTOMATIC_SIGNING, *arguments]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


class SigningKey:
    """A new SSH key in ``file``. ``line`` is its public key as published, and ``public`` the same without comment."""

    def __init__(self, file: Path, type="ed25519"):
        if not shutil.which("ssh-keygen"):
            pytest.skip("needs ssh-keygen")
        subprocess.run(["ssh-keygen", "-q", "-t", type, "-N", "", "-f", file], check=True)
        self.file = file
        self.line = file.with_suffix(".pub").read_text().strip()
        self.public = " ".join(self.line.split()[:2])

    def sign(self, folder, tag, commit):
        """Create or replace a signed tag in the repository ``folder``."""
        signing = ("-c", "gpg.format=ssh", "-c", f"user.signingKey={self.file}")
        git(folder, *signing, "tag", "--force", "--sign", "--message", tag, tag, commit)


class Publisher:
    """A small repository that has only the files by which servers recognize a release."""

    def __init__(self, folder: Path):
        self.folder = folder
        folder.mkdir()
        self.git("init", "--initial-branch=main")
        self.commit()

    def git(self, *arguments):
        return git(self.folder, *arguments)

    def commit(self, files=None):
        """Commit ``files``, a dict of texts by path, and return the commit."""
        for path, text in (files or {}).items():
            (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / path).write_text(text)
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--no-verify", "--message", "Change something")
        return self.git("rev-parse", "HEAD")

    def release(self, version, *, with_installer=True):
        """Commit a new version number, and return the commit."""
        installer = {"deploy/small/build": ""} if with_installer else {}
        return self.commit({"shared/__init__.py": f'VERSION = "{version}"\n', **installer})

    def clone(self, folder, *options):
        """Clone the repository into ``folder``, and return that folder."""
        self.git("clone", *options, self.folder.as_uri(), folder)
        return folder

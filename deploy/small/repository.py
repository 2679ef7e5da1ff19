"""Finds releases in the server's clone of the repository, and verifies their signed tags.

Nothing here runs code from the repository.
"""

import re
from dataclasses import dataclass
from pathlib import Path
from tempfile import NamedTemporaryFile

from deploy.small.system import Stop, run, run_unchecked

VERSION_FILE = "shared/__init__.py"
FETCH_SECONDS = 600
"""Timeout for ``git fetch``. An upgrade holds the lock that backups need, so it must not hang on the remote."""


@dataclass(frozen=True, slots=True)
class Repository:
    """The git clone in ``folder``. Methods raise ``Stop`` if git fails."""

    folder: Path

    def find_newer_release(self, installed: str) -> str | None:
        """Fetch, and return the commit of the newest release after the commit ``installed``, or None.

        A release is a commit that changes the version number.
        """
        # Mirror the tags, so that the publisher can replace or withdraw a signature.
        run(
            "git",
            "-C",
            self.folder,
            "fetch",
            "--quiet",
            "--tags",
            "--force",
            "--prune",
            "--prune-tags",
            seconds=FETCH_SECONDS,
        )

        is_on_branch = self._git_or_none("symbolic-ref", "HEAD") is not None
        later_commits = f"{installed}..{'@{upstream}' if is_on_branch else 'origin/HEAD'}"
        newest = self._git(
            "log",
            "-1",
            "--format=%H",
            "--first-parent",
            "-G^VERSION",
            later_commits,
            "--",
            VERSION_FILE,
        )
        return newest or None

    def read(self, commit: str, path: str) -> str:
        """Return the text of a file in a commit."""
        return self._git("show", f"{commit}:{path}")

    def name_of(self, commit: str) -> str:
        """Return the display name of a commit: its version number and short hash."""
        return f"{self._version_of(commit)} ({commit[:7]})".strip()

    def verify_upgrade(self, installed: str, commit: str, key: str) -> None:
        """Raise ``Stop`` unless ``commit`` is signed with ``key`` and has a higher version than ``installed``.

        An older release has a valid signature too, so anyone who can move the branch could otherwise force a downgrade.
        """
        self.verify_tag(commit, key)

        old = self._version_of(installed)
        new = self._version_of(commit)
        if _as_numbers(new) <= _as_numbers(old):
            raise self._refusal(commit, f"其版本号不高于 {old}", f"it is not newer than {old}")

    def verify_tag(self, commit: str, key: str) -> None:
        """Raise ``Stop`` unless the tag ``v<version>`` points to ``commit`` and is signed with the SSH ``key``."""
        name = f"v{self._version_of(commit)}"
        tag = self._git_or_none("rev-parse", "--verify", f"refs/tags/{name}^{{tag}}")
        if tag is None:
            raise self._refusal(commit, f"没有签名的标签 {name}", f"it has no signed tag {name}")

        # The signature covers these lines, but not the name under which the repository stores the tag.
        signed_lines = f"object {commit}\ntype commit\ntag {name}\n"
        if not self._git("cat-file", "tag", tag).startswith(signed_lines):
            raise self._refusal(
                commit,
                f"标签 {name} 是为其他提交或其他用途创建的",
                f"the tag {name} was made for another commit or purpose",
            )

        if not self._is_signed(tag, key):
            raise self._refusal(
                commit,
                f"标签 {name} 不是用发布者的密钥签名的",
                f"the tag {name} is not signed with the publisher's key",
            )

    def _is_signed(self, tag: str, key: str) -> bool:
        with NamedTemporaryFile("w", encoding="utf-8") as signers:
            signers.write(f'publisher namespaces="git" {key}\n')
            signers.flush()

            options = {
                "gpg.ssh.allowedSignersFile": signers.name,
                "gpg.ssh.program": "ssh-keygen",
                "gpg.minTrustLevel": "fully",
                # Git would also accept a signature by any key in root's GnuPG keyring.
                "gpg.openpgp.program": "false",
                "gpg.x509.program": "false",
            }
            flags = [word for name, value in options.items() for word in ("-c", f"{name}={value}")]
            return self._git_or_none(*flags, "verify-tag", tag) is not None

    def _version_of(self, commit: str) -> str:
        """Return a commit's three-part version number, or an empty string. The commit may be an attacker's."""
        pattern = r'^VERSION = "([0-9]{1,9}\.[0-9]{1,9}\.[0-9]{1,9})"$'
        match = re.search(pattern, self.read(commit, VERSION_FILE), re.MULTILINE)
        return match[1] if match else ""

    def _refusal(self, commit: str, zh: str, en: str) -> Stop:
        name = self.name_of(commit)
        return Stop(f"无法验证 {name}：{zh}。", f"{name} cannot be verified: {en}.")

    def _git(self, *arguments: str) -> str:
        return run("git", "-C", self.folder, *arguments)

    def _git_or_none(self, *arguments: str) -> str | None:
        """Return the output of a git command, or None if it fails."""
        result = run_unchecked("git", "-C", self.folder, *arguments)
        return None if result.returncode else result.stdout.strip()


def _as_numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".") if part]

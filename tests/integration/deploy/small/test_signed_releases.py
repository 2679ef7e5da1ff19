"""A server finds the newest release in its clone, and accepts it only with the publisher's signature."""

import re
import socket
import subprocess

import pytest

from deploy.small import answers, repository
from deploy.small.repository import Repository
from deploy.small.system import Stop
from tests.architecture.source_code import ROOT
from tests.support.deployment.publisher import Publisher, SigningKey, git


@pytest.fixture
def publisher(tmp_path):
    return Publisher(tmp_path / "published")


@pytest.fixture
def key(tmp_path):
    return SigningKey(tmp_path / "key")


class Server:
    """A server that has installed release 1.9.0."""

    def __init__(self, publisher, folder, *options):
        self.installed = publisher.release("1.9.0")
        publisher.git("tag", "v1.9.0")
        self.repository = Repository(publisher.clone(folder, *options))

    def verified_upgrade(self, key):
        commit = self.repository.find_newer_release(self.installed)
        self.repository.verify_upgrade(self.installed, commit, key.public)
        return commit


@pytest.fixture
def server(publisher, tmp_path):
    return Server(publisher, tmp_path / "server")


def test_only_a_commit_that_changes_the_version_is_a_release(publisher, server):
    publisher.commit({"README.md": "A fix"})
    assert server.repository.find_newer_release(server.installed) is None
    publisher.release("1.10.0")
    newest = publisher.release("1.10.1")
    publisher.commit({"shared/__init__.py": 'VERSION = "1.10.1"\n"""A docstring."""\n'})
    assert server.repository.find_newer_release(server.installed) == newest
    assert server.repository.name_of(newest) == f"1.10.1 ({newest[:7]})"


def test_only_the_version_itself_starts_with_that_word():
    """Installed servers take a change of any such line for a release."""
    (line,) = re.findall("^VERSION.*", (ROOT / "shared/__init__.py").read_text(), re.MULTILINE)
    assert re.fullmatch(r'VERSION = "\d+\.\d+\.\d+"', line)


def test_a_clone_of_a_tag_finds_later_releases(publisher, tmp_path):
    server = Server(publisher, tmp_path / "server", "--branch=v1.9.0")
    release = publisher.release("1.10.0")
    assert server.repository.find_newer_release(server.installed) == release


@pytest.mark.parametrize("type", ["ed25519", "ecdsa"])
def test_a_signed_release_is_accepted(publisher, server, tmp_path, type):
    key, release = SigningKey(tmp_path / "key", type), publisher.release("1.10.0")
    key.sign(publisher.folder, "v1.10.0", release)
    assert server.verified_upgrade(key) == release


@pytest.mark.parametrize(
    ("tag", "reason"),
    [
        (["other"], "no signed tag v1.10.0"),
        (["v1.10.0"], "no signed tag v1.10.0"),
        (["--message=Release", "v1.10.0"], "not signed with the publisher's key"),
    ],
)
def test_an_unsigned_release_is_rejected(publisher, server, key, tag, reason):
    publisher.release("1.10.0")
    publisher.git("tag", *tag)
    with pytest.raises(Stop, match=reason):
        server.verified_upgrade(key)


def test_a_release_that_is_signed_with_another_key_is_rejected(publisher, server, key, tmp_path):
    SigningKey(tmp_path / "other").sign(publisher.folder, "v1.10.0", publisher.release("1.10.0"))
    with pytest.raises(Stop, match="not signed with the publisher's key"):
        server.verified_upgrade(key)


def test_a_valid_tag_of_another_commit_is_rejected(publisher, server, key):
    key.sign(publisher.folder, "v1.10.0", publisher.release("1.10.0"))
    publisher.release("1.11.0")
    publisher.git("update-ref", "refs/tags/v1.11.0", "refs/tags/v1.10.0")
    with pytest.raises(Stop, match="made for another commit"):
        server.verified_upgrade(key)
    publisher.release("1.10.0")
    with pytest.raises(Stop, match="made for another commit"):
        server.verified_upgrade(key)


def test_a_renamed_tag_of_the_same_commit_is_rejected(publisher, server, key):
    key.sign(publisher.folder, "candidate", publisher.release("1.10.0"))
    publisher.git("update-ref", "refs/tags/v1.10.0", "refs/tags/candidate")
    with pytest.raises(Stop, match="another commit or purpose"):
        server.verified_upgrade(key)


def replace_tag(publisher, name, text):
    file = publisher.folder.parent / "tag"
    file.write_text(f"{text}\n")
    tag = publisher.git("hash-object", "-w", "-t", "tag", file)
    publisher.git("update-ref", f"refs/tags/{name}", tag)


def test_a_tag_that_was_edited_after_signing_is_rejected(publisher, server, key):
    signed = publisher.release("1.10.0")
    key.sign(publisher.folder, "v1.10.0", signed)
    text = publisher.git("cat-file", "tag", "v1.10.0")
    forged = text.replace(signed, publisher.release("1.11.0")).replace("v1.10.0", "v1.11.0")
    replace_tag(publisher, "v1.11.0", forged)
    with pytest.raises(Stop, match="not signed with the publisher's key"):
        server.verified_upgrade(key)


def test_a_signature_that_gnupg_trusts_is_rejected(publisher, server, key, tmp_path):
    publisher.release("1.10.0")
    publisher.git("tag", "--message=Release", "v1.10.0")
    signature = "\n-----BEGIN PGP SIGNATURE-----\n\nAAAA\n-----END PGP SIGNATURE-----"
    replace_tag(publisher, "v1.10.0", publisher.git("cat-file", "tag", "v1.10.0") + signature)
    gpg = tmp_path / "gpg"
    verdict = r"\n[GNUPG:] GOODSIG 1 Somebody\n[GNUPG:] TRUST_ULTIMATE 0 pgp\n"
    gpg.write_text(f"#!/bin/sh\ncat >/dev/null\nprintf '{verdict}'\n")
    gpg.chmod(0o755)
    git(server.repository.folder, "config", "gpg.program", gpg)
    with pytest.raises(Stop, match="not signed with the publisher's key"):
        server.verified_upgrade(key)
    git(server.repository.folder, "verify-tag", "v1.10.0")  # git alone accepts it


def test_a_signed_older_release_is_rejected(publisher, server, key):
    publisher.git("reset", "--hard", "HEAD~")
    key.sign(publisher.folder, "v1.8.5", publisher.release("1.8.5"))
    with pytest.raises(Stop, match=r"not newer than 1\.9\.0"):
        server.verified_upgrade(key)


def test_the_publisher_can_replace_and_withdraw_a_signature(publisher, server, key, tmp_path):
    release = publisher.release("1.10.0")
    SigningKey(tmp_path / "former").sign(publisher.folder, "v1.10.0", release)
    server.repository.find_newer_release(server.installed)
    key.sign(publisher.folder, "v1.10.0", release)
    assert server.verified_upgrade(key) == release
    publisher.git("tag", "--delete", "v1.10.0")
    with pytest.raises(Stop, match="no signed tag"):
        server.verified_upgrade(key)


def test_the_text_of_a_version_line_does_not_reach_the_operator(publisher, server, key):
    release = publisher.release("2.0.0, see https://evil.example")
    assert server.repository.find_newer_release(server.installed) == release
    assert server.repository.name_of(release) == f"({release[:7]})"
    with pytest.raises(Stop, match="no signed tag v"):
        server.verified_upgrade(key)


def test_the_documented_commands_sign_a_release(publisher, server, tmp_path):
    manual = (ROOT / "docs/reference/releases.md").read_text(encoding="utf-8")
    create, sign = re.findall(r"```sh\n(.*?)```", manual, re.DOTALL)
    release = publisher.release("1.10.0")
    working = publisher.clone(tmp_path / "working")
    git(working, "config", "user.name", "Test")
    git(working, "config", "user.email", "test@gongyue.example")
    git(publisher.folder, "config", "core.bare", "true")
    (tmp_path / ".ssh").mkdir()

    script = create.replace("ssh-keygen", "ssh-keygen -N ''", 1) + sign.replace("X.Y.Z", "1.10.0")
    environment = {"HOME": str(tmp_path), "PATH": "/usr/local/bin:/usr/bin:/bin"}
    subprocess.run(["sh", "-ec", script], cwd=working, env=environment, check=True)

    (file,) = (tmp_path / ".ssh").glob("*.pub")
    assert server.repository.find_newer_release(server.installed) == release
    key = answers.publisher_key(file.read_text())
    server.repository.verify_upgrade(server.installed, release, key)


@pytest.mark.parametrize(
    "typed", ["{}", " “{} 发布者” ", "publisher@example.org {} comment", "\u200b{}\r"]
)
def test_a_pasted_key_is_read_without_the_text_around_it(key, typed):
    assert answers.publisher_key(typed.format(key.public)) == key.public


def test_an_incomplete_or_private_key_is_rejected(key):
    private = key.file.read_text()
    for typed in (key.public[:-4], key.public.split()[1], f"{key.line} {key.line}", private, "yes"):
        with pytest.raises(Stop, match="not one complete public SSH key"):
            answers.publisher_key(typed)


def test_unresponsive_git_remote_does_not_hang_an_upgrade(server, monkeypatch):
    monkeypatch.setattr(repository, "FETCH_SECONDS", 0.3)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        remote = f"git://127.0.0.1:{silent.getsockname()[1]}/gongyue"
        git(server.repository.folder, "remote", "set-url", "origin", remote)
        with pytest.raises(Stop, match="git did not finish"):
            server.repository.find_newer_release(server.installed)

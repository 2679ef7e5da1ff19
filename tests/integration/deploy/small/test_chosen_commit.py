"""Which commit the installer puts on a new server."""

import subprocess

import pytest

from tests.architecture.source_code import ROOT
from tests.support.deployment.publisher import Publisher


@pytest.fixture
def publisher(tmp_path):
    """A repository whose only release has no installer, like 0.2.0."""
    publisher = Publisher(tmp_path / "published")
    publisher.release("0.2.0", with_installer=False)
    publisher.commit({"deploy/small/build": ""})
    return publisher


def run(script, *arguments):
    command = ["sh", ROOT / "deploy/small" / script, *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("options", [(), ("--depth=1",)])
def test_the_newest_release_is_chosen_and_named(publisher, tmp_path, options):
    publisher.release("0.3.0")
    newest = publisher.release("0.3.1")
    publisher.commit({"README.md": "Not released yet"})
    done = run("choose-commit", publisher.clone(tmp_path / "clone", *options))
    assert done.stdout.split() == [newest]
    assert f"Installing the newest release: 0.3.1 ({newest[:7]})" in done.stderr
    assert f"即将安装最新版本：0.3.1 ({newest[:7]})" in done.stderr


def test_a_merged_release_is_the_merge_commit(publisher):
    publisher.git("switch", "--create", "release")
    publisher.release("0.3.0")
    publisher.git("switch", "main")
    publisher.git("merge", "--no-ff", "--message=Merge", "release")
    assert run("choose-commit", publisher.folder).stdout.strip() == publisher.git("rev-parse", "@")


def test_a_release_without_the_installer_is_never_chosen(publisher):
    done = run("choose-commit", publisher.folder)
    assert (done.returncode, done.stdout) == (1, "")
    assert "add --commit HEAD" in done.stderr
    usable = publisher.release("0.3.0")
    publisher.git("rm", "-r", "deploy")
    publisher.release("0.4.0", with_installer=False)
    assert run("choose-commit", publisher.folder).stdout.split() == [usable]


def test_another_commit_can_be_named(publisher):
    wanted = publisher.git("rev-parse", "HEAD")
    publisher.git("tag", "--message=Trial", "trial")
    publisher.release("0.3.0")
    for revision in (wanted[:8], "trial", "HEAD~"):
        done = run("choose-commit", publisher.folder, revision)
        assert done.stdout.split() == [wanted]
        assert f"Installing the chosen commit: 0.2.0 ({wanted[:7]})" in done.stderr


@pytest.mark.parametrize(
    ("revision", "error"),
    [("HEAD~", "cannot be installed"), ("nothing", "has no commit"), ("--all", "has no commit")],
)
def test_an_unusable_commit_is_rejected(publisher, revision, error):
    done = run("choose-commit", publisher.folder, revision)
    assert (done.returncode, done.stdout) == (1, "")
    assert error in done.stderr

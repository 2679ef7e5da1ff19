"""Every kind of build reports the commit that it was made from."""

import shutil
import subprocess
import sys
from zipfile import ZipFile

import pytest
from typer.testing import CliRunner

from deploy.cli import app
from shared import VERSION
from shared.build_id import build_id, find_build_id
from tests.architecture.source_code import ROOT
from tests.support.checks.openapi_checks import openapi_documents
from tests.support.deployment.publisher import Publisher

FILES = (
    *("shared/__init__.py", "shared/build_id.py", "shared/build_id.txt", "shared/.gitattributes"),
    *("setup.py", "pyproject.toml", "README.md", "LICENSE", ".gitignore"),
)


@pytest.fixture
def source(tmp_path):
    """A repository with the files that take part in a build."""
    source = Publisher(tmp_path / "source")
    source.commit({name: (ROOT / name).read_text(encoding="utf-8") for name in FILES})
    return source


def head_of(source):
    return source.git("rev-parse", "HEAD")[:8]


def test_the_command_and_the_api_show_the_build_beside_an_unchanged_version():
    assert CliRunner().invoke(app, ["--version"]).output == f"Gongyue {VERSION} ({build_id()})\n"
    for document in openapi_documents().values():
        assert (document["info"]["version"], document["info"]["x-build"]) == (VERSION, build_id())


def test_a_checkout_reports_its_commit_and_uncommitted_changes(source):
    assert find_build_id(source.folder) == head_of(source)
    (source.folder / "shared/new.py").touch()
    assert find_build_id(source.folder) == f"{head_of(source)}-dirty"


def test_an_archive_has_the_commit(source, tmp_path):
    """Small servers build from an archive."""
    source.git("archive", "--output", tmp_path / "code.zip", "HEAD", "shared")
    shutil.unpack_archive(tmp_path / "code.zip", tmp_path / "code")
    assert find_build_id(tmp_path / "code") == head_of(source)


@pytest.mark.parametrize("change", [("status",), ("pack-refs", "--all"), ("switch", "--detach")])
def test_an_image_records_the_commit_from_its_build_context(source, tmp_path, change):
    source.git("branch", "a/main", "HEAD~")
    source.git(*change)
    context = tmp_path / "context"
    (context / ".git").mkdir(parents=True)
    for line in (ROOT / ".dockerignore").read_text().splitlines():
        if line.startswith("!") and (found := source.folder / line[1:]).exists():
            (shutil.copytree if found.is_dir() else shutil.copy)(found, context / line[1:])
    subprocess.run([sys.executable, "-m", "shared.build_id"], cwd=context, env={}, check=True)
    shutil.rmtree(context / ".git")
    assert find_build_id(context) == head_of(source)


def test_copies_without_a_commit_differ_if_their_files_do(source):
    """The copy lies inside another repository, whose commit says nothing about it."""
    copy = source.folder / "copy"
    shutil.copytree(source.folder / "shared", copy / "shared")
    first = find_build_id(copy)
    assert first.startswith("files-")
    assert find_build_id(copy) == first
    (copy / "shared/__init__.py").write_text("changed")
    assert find_build_id(copy) != first


@pytest.mark.parametrize("hooks", [["build_wheel"], ["build_sdist", "build_wheel"]])
@pytest.mark.slow
def test_a_wheel_has_the_commit(source, tmp_path, hooks):
    folder = source.folder
    for hook in hooks:
        script = f"from setuptools import build_meta; build_meta.{hook}({str(tmp_path)!r})"
        subprocess.run([sys.executable, "-c", script], cwd=folder, capture_output=True, check=True)
        if hook == "build_sdist":
            shutil.unpack_archive(tmp_path / f"gongyue-{VERSION}.tar.gz", tmp_path)
            folder = tmp_path / f"gongyue-{VERSION}"
    (wheel,) = tmp_path.glob("*.whl")
    ZipFile(wheel).extractall(tmp_path / "installed")
    assert find_build_id(tmp_path / "installed") == head_of(source)
    assert source.git("status", "--porcelain") == ""

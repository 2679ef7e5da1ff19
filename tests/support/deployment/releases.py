"""Source trees of other releases for upgrade tests: the published releases and a simulated future one."""

import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest

from shared.db.revisions import newest_revision
from shared.service.declaration import Service
from tests.architecture.source_code import ROOT, SOURCE_PACKAGES

RELEASED = (
    "aa3fd47",
    "1e62f0d",
    "4706886b",
    "bc3e29d6",
    "3056d1cc",
    "40727c9a",
    "4097a5fe",
    "5e68ce92",
    "3986c985",
)
"""The released commits, oldest first."""

NEWEST = RELEASED[-1]

NEXT_MIGRATION = """
from alembic import op
revision, down_revision = "{number:05}", "{before}"
def upgrade():
    for table in {tables}:
        op.execute(f'ALTER TABLE "{{table}}" ADD COLUMN later text')
    op.execute("CREATE TABLE later (id text PRIMARY KEY)")
"""


def older_in_soak(commits: Sequence[str]) -> list[object]:
    """Return ``commits`` as test parameters. ``make check`` runs the newest release, and ``make soak`` the others."""
    return [pytest.param(one, marks=() if one == NEWEST else pytest.mark.soak) for one in commits]


def extract_release(revision: str, folder: Path) -> Path:
    """Extract the code, docs and tests of the git commit ``revision`` into ``folder``. Skip the test if it is
    missing.
    """
    folder.mkdir()
    archive = subprocess.run(
        ["git", "archive", revision, *SOURCE_PACKAGES, "docs", "tests", "pyproject.toml"],
        cwd=ROOT,
        capture_output=True,
        check=False,
    )
    if archive.returncode != 0:
        pytest.skip("this clone has no released commit")
    subprocess.run(["tar", "-x"], cwd=folder, input=archive.stdout, check=True)
    return folder


def next_release(services: Sequence[Service], folder: Path) -> Path:
    """Simulate the next release in ``folder``: the current code plus a migration per service that adds a column to
    every table.
    """
    for package in SOURCE_PACKAGES:
        shutil.copytree(ROOT / package, folder / package)
    for service in services:
        before = f"{newest_revision(service.migrations):05}"
        revision = NEXT_MIGRATION.format(
            number=int(before) + 1,
            before=before,
            tables=[table for metadata in service.tables for table in metadata.tables],
        )
        versions = folder / "services" / service.name / "migrations" / "versions"
        (versions / f"{int(before) + 1:04}_later.py").write_text(revision)
    return folder

"""Smoke test of the benchmark. Its timings are not checked, because they depend on the machine."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.bench.__main__ import GOALS
from tests.support.deployment.releases import NEWEST


@pytest.mark.timeout(900)
@pytest.mark.deploy
def test_every_goal_runs_and_finds_no_lost_data(tmp_path: Path) -> None:
    options = ["--briefly", "--json", tmp_path / "bench.json"]
    done = subprocess.run(
        [sys.executable, "-m", "tests.bench", *GOALS, *options],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "none lost or duplicated" in done.stdout


@pytest.mark.timeout(300)
@pytest.mark.soak
def test_the_main_job_runs_on_the_newest_release(tmp_path: Path) -> None:
    options = ["--commit", NEWEST, "--briefly", "--json", tmp_path / "bench.json"]
    done = subprocess.run(
        [sys.executable, "-m", "tests.bench", "main_job", *options],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "none lost or duplicated" in done.stdout

"""Smoke test of the benchmark. Its timings are not checked, because they depend on the machine."""

import subprocess
import sys
from pathlib import Path

import pytest


@pytest.mark.timeout(900)
@pytest.mark.deploy
def test_every_goal_runs_and_finds_no_lost_data(tmp_path: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "tests.bench", "--briefly", "--json", tmp_path / "bench.json"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "none lost or duplicated" in done.stdout

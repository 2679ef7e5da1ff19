"""Runs the commands of `docs/tour.md` as printed, in order, in one shell."""

import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from tests.architecture.source_code import ROOT
from tests.support.ports import free_port

BLOCK = re.compile(r"^```sh\n(.*?)^```$", re.MULTILINE | re.DOTALL)
START = re.compile(r"^(\.venv/bin/gongyue up[^#\n]*).*$", re.MULTILINE)
IN_BACKGROUND = """
\\1 > up.log 2>&1 &
until grep -q "Gongyue is running" up.log; do sleep 0.2; kill -0 $! || { cat up.log; exit 1; }; done
"""
CURL = """#!/bin/sh
exec {curl} --fail-with-body --noproxy '*' "$@"
"""
SECONDS = 280


def commands() -> str:
    """All commands of the page. They need only `.venv`."""
    text = (ROOT / "docs" / "tour.md").read_text(encoding="utf-8")
    script = START.sub(IN_BACKGROUND, "\n".join(BLOCK.findall(text)))
    return script.replace("9000", str(free_port()))


def remove_server(folder: Path) -> None:
    """Remove the files of PostgreSQL. They are in another folder if the test runs as root."""
    if folder.is_symlink():
        shutil.rmtree(folder.resolve(), ignore_errors=True)


def test_the_commands_of_the_tour_succeed(tmp_path: Path) -> None:
    """An HTTP error fails the test, although `curl -s` would ignore it."""
    (tmp_path / ".venv").symlink_to(Path(sys.prefix))
    tools = tmp_path / "tools"
    tools.mkdir()
    real = subprocess.run(["which", "curl"], capture_output=True, text=True, check=True)
    (tools / "curl").write_text(CURL.format(curl=real.stdout.strip()))
    (tools / "curl").chmod(0o755)
    script = f"set -euo pipefail\ntrap 'kill $(jobs -p); wait' EXIT\n{commands()}"
    environment = {"PATH": f"{tools}:{os.environ['PATH']}", "HOME": str(tmp_path)}  # noqa: TID251
    with subprocess.Popen(
        ["bash", "-c", script],
        cwd=tmp_path,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as shell:
        try:
            printed, _ = shell.communicate(timeout=SECONDS)
        finally:
            if shell.poll() is None:
                os.killpg(shell.pid, signal.SIGTERM)
            remove_server(tmp_path / ".gongyue" / "postgres")
    assert shell.returncode == 0, printed[-3000:]
    assert "adopted" in printed
    assert "notifications.circular.issued.v1 http" in printed

"""Runs the shell commands of the documentation, such as those of the tour."""

import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT
from tests.support.ports import free_port

needs_jq = pytest.mark.skipif(not shutil.which("jq"), reason="needs jq")

SHELL_BLOCK = re.compile(r"^```sh\n(.*?)^```$", re.MULTILINE | re.DOTALL)
START_COMMAND = re.compile(r"^(\.venv/bin/gongyue up[^#\n]*).*$", re.MULTILINE)
IN_BACKGROUND = """
\\1 > up.log 2>&1 &
until grep -q "Gongyue is running" up.log; do sleep 0.2; kill -0 $! || { cat up.log; exit 1; }; done
"""
STRICT_CURL = """#!/bin/sh
exec {curl} --fail-with-body --noproxy '*' "$@"
"""
SCRIPT_SECONDS = 280


def tour_script(checkout: Path = ROOT, start: str = IN_BACKGROUND) -> str:
    """Return all commands of the tour as one script, which needs only `.venv`.

    ``start`` replaces the command that starts the suite.
    """
    (tour,) = checkout.glob("docs/**/tour.md")  # released versions have it in another folder
    text = tour.read_text(encoding="utf-8")
    script, replaced = START_COMMAND.subn(start, "\n".join(SHELL_BLOCK.findall(text)))
    assert replaced
    return script.replace("9000", str(free_port()))


def install_strict_curl(folder: Path) -> None:
    """Install a `curl` wrapper that fails on HTTP errors, for the scripts that run in ``folder``."""
    (folder / "tools").mkdir()
    (folder / "tools" / "curl").write_text(STRICT_CURL.format(curl=shutil.which("curl")))
    (folder / "tools" / "curl").chmod(0o755)


def in_shell(folder: Path, script: str, **variables: str) -> str:
    """Run ``script`` in bash and return its output. An HTTP error fails the test, although `curl -s` would ignore
    it.
    """
    path = f"{folder / 'tools'}:{folder / '.venv' / 'bin'}:{os.environ['PATH']}"  # noqa: TID251
    with subprocess.Popen(
        ["bash", "-c", f"set -euo pipefail\n{script}"],
        cwd=folder,
        env={"PATH": path, "HOME": str(folder), **variables},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as shell:
        try:
            printed, _ = shell.communicate(timeout=SCRIPT_SECONDS)
        finally:
            if shell.poll() is None:
                os.killpg(shell.pid, signal.SIGTERM)
    assert shell.returncode == 0, printed[-3000:]
    return printed

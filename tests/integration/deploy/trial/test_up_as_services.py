"""``gongyue up --services``, as an operator uses it."""

import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import httpx
import pytest

from tests.support.deployment.example import command, copy_example, remove_postgres_files
from tests.support.tools import find_tool

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(900)]


def read_until(process, text):
    lines = []
    for line in process.stdout:
        lines.append(line)
        if text in line:
            return "".join(lines)
    raise AssertionError("".join(lines))


def pids_in(table):
    return {name: int(pid) for name, pid in re.findall(r"^([\w-]+) +(\d+) +127", table, re.M)}


def wait_for(http, path, text):
    for _ in range(90):
        if text in http.get(path).text:
            return
        time.sleep(1)
    raise AssertionError(http.get(path).text)


def gongyue(data, *arguments):
    cli = [sys.executable, "-m", "deploy.cli", *arguments, "--data", str(data)]
    return subprocess.check_output(cli, text=True).strip()


def test_an_operator_stops_a_worker_finds_it_and_starts_it_again(tmp_path, tmp_path_factory):
    copy_example(tmp_path, tmp_path_factory)
    nginx = find_tool("nginx")
    path = f"{nginx.environment['PATH']}:{Path(nginx.path).parent}"
    with subprocess.Popen(
        command(tmp_path, "--demo", "--services", "--port", "0"),
        stdout=subprocess.PIPE,
        text=True,
        env={"PATH": path, "COLUMNS": "300"},
    ) as launcher:
        try:
            pids = pids_in(read_until(launcher, "Gongyue is running"))
            assert len(pids) == 10
            url = (tmp_path / "url").read_text()
            with httpx.Client(base_url=url, follow_redirects=True, trust_env=False) as http:
                assert "/en/proposals/" in http.get("/en/try/vote").url.path
                token = gongyue(tmp_path, "token", "--role", "registrar")
                http.get("/v1/me", headers={"Authorization": f"Bearer {token}"}).raise_for_status()
                assert "It is now" in gongyue(tmp_path, "clock", "advance", "--days", "1")

                os.kill(pids["notifications-worker"], signal.SIGKILL)
                read_until(launcher, "notifications-worker has stopped")
                http.get("/sign-in?login_hint=operator&to=/en/operator")
                wait_for(http, "/en/operator", "Worker stopped")
                launcher.send_signal(signal.SIGUSR1)
                pids |= pids_in(read_until(launcher, "rabbitmq"))
                assert http.get("/readyz").status_code == 200
        finally:
            launcher.send_signal(signal.SIGINT)
            launcher.communicate()
            remove_postgres_files(tmp_path)
    assert launcher.returncode == 0
    assert [name for name, pid in pids.items() if Path(f"/proc/{pid}").exists()] == []

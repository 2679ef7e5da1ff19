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


def assert_the_demo_and_its_commands_work(http, data):
    assert "/en/proposals/" in http.get("/en/try/vote").url.path
    token = gongyue(data, "token", "--role", "registrar")
    http.get("/v1/me", headers={"Authorization": f"Bearer {token}"}).raise_for_status()
    assert "It is now" in gongyue(data, "clock", "advance", "--days", "1")


def assert_a_killed_worker_is_reported(launcher, http, pids):
    os.kill(pids["notifications-worker"], signal.SIGKILL)

    read_until(launcher, "notifications-worker has stopped")
    http.get("/sign-in?login_hint=operator&to=/en/operator")
    wait_for(http, "/en/operator", "Worker stopped")


def restart_stopped_processes(launcher):
    """Return the process ids from the table that the launcher prints again."""
    launcher.send_signal(signal.SIGUSR1)
    return pids_in(read_until(launcher, "rabbitmq"))


def assert_no_process_is_left(pids):
    assert [name for name, pid in pids.items() if Path(f"/proc/{pid}").exists()] == []


def test_up_supervises_its_processes_from_start_to_ctrl_c(tmp_path, tmp_path_factory):
    """The launcher never loses track of a process: not of a killed one, nor of the one that replaces it.

    The steps share one start of ten processes, and each needs the state that the step before has left.
    """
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
            assert len(pids) == 10, "the table must list every process"
            url = (tmp_path / "url").read_text()
            with httpx.Client(base_url=url, follow_redirects=True, trust_env=False) as http:
                assert_the_demo_and_its_commands_work(http, tmp_path)
                assert_a_killed_worker_is_reported(launcher, http, pids)

                pids |= restart_stopped_processes(launcher)
                assert http.get("/readyz").status_code == 200, "not ready after the restart"
        finally:
            launcher.send_signal(signal.SIGINT)
            launcher.communicate()
            remove_postgres_files(tmp_path)

    assert launcher.returncode == 0
    assert_no_process_is_left(pids)

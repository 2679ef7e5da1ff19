"""The demo and the tour of the newest release run against the current code, after the changelog's upgrade steps."""

import asyncio
import csv
import io
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path

import pytest

from deploy.demo.member_list import invented_member_list
from deploy.trial.suite import prepare, serving
from shared.kernel.actor import Role
from tests.released.accepted import FILE, PROGRAMS, Accepted, Check, Edit, acceptance
from tests.support.deployment.commands import python_in
from tests.support.deployment.documented_commands import in_shell, install_strict_curl, tour_script
from tests.support.deployment.example import copy_example, remove_postgres_files, running
from tests.support.deployment.releases import NEWEST
from tests.support.deployment.topologies import clone_databases

pytestmark = pytest.mark.timeout(900)

DEMO = """
import os

import httpx

from deploy.cli import app
from deploy.docker import play


async def advance(days):
    async with httpx.AsyncClient(timeout=120, trust_env=False) as http:
        headers = {"Authorization": f"Bearer {os.environ['OPERATOR']}"}
        (await http.post(os.environ["CLOCK"], json={"days": days}, headers=headers)).raise_for_status()


receiver = play.MembersSystems
play.MembersSystems, play._advance = lambda **_: receiver(), advance
app()
"""
"""Starts the release's demo. Unpatched, it would listen on all interfaces and run the release's timers instead of the
current ones.
"""

LAUNCHER = """#!/bin/sh
PYTHONSAFEPATH=1 PYTHONPATH={code} exec {python} -m deploy.cli "$@"
"""
TRAPS = """
trap 'echo "This failed: $BASH_COMMAND"' ERR
trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT
"""

EXAMPLE_EDIT = {
    "file": "PATH IN THE RELEASE",
    "old": "ITS REQUEST OR CHECK",
    "new": "AFTER THE STEP",
}

PLANTED = {
    "demo": Edit(file="deploy/docker/play.py", old='"/v1/register"', new='"/v1/registry"'),
    "tour": Edit(file="docs/guides/tour.md", old='"accepts_rules"', new='"accept_rules"'),
}
"""Requests that the current code refuses, as it would after a breaking change."""


def member_list(count: int) -> str:
    """An invented list in which two companies have the same English name, as real lists do."""
    header, *rows = csv.reader(invented_member_list(count).decode().splitlines())
    english = header.index("legal_name_en")
    rows[1][english] = rows[0][english]
    file = io.StringIO()
    csv.writer(file).writerows([header, *rows])
    return file.getvalue()


async def run_demo(code: Path, folder: Path, postgres) -> None:
    """Run the demo in ``code`` against the current suite, which starts without data."""
    file = folder / "members.csv"
    file.write_text(member_list(30), encoding="utf-8")
    await asyncio.to_thread(clone_databases, postgres)
    keys = folder / "keys"
    suite = await asyncio.to_thread(prepare, postgres.server, port=0, keys=keys, is_demo=True)

    async with serving(suite), suite.client() as today:
        status, output = await python_in(
            code,
            *("-c", DEMO, "demo", "--url", suite.url, "--data", folder, "--list", file),
            CLOCK=f"{suite.url}/v1/test-clock",
            OPERATOR=suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]),
        )
        register = (await today.get("/v1/register")).json()

    assert status == 0, output[-3000:]
    assert "Every event between the services was published and handled" in output
    assert register["members_count"] > 0, "today's suite did not answer"


def run_tour(code: Path, folder: Path, folders: pytest.TempPathFactory) -> None:
    """Run the tour in ``code``. The current suite replaces ``gongyue up``; all other commands are the release's."""
    launcher = folder / ".venv" / "bin" / "gongyue"
    launcher.parent.mkdir(parents=True)
    launcher.write_text(LAUNCHER.format(code=code, python=sys.executable))
    launcher.chmod(0o755)
    install_strict_curl(folder)
    copy_example(folder / ".gongyue", folders)

    try:
        with running(folder / ".gongyue", "--demo") as today:
            script = tour_script(code, start=":")
            printed = in_shell(folder, TRAPS + script)
            joined = today.get("/v1/members?q=北京示例网络科技").json()["items"]
    finally:
        remove_postgres_files(folder / ".gongyue")

    assert "adopted" in printed, "the tour's ballot was not counted"
    assert len(joined) == 1, "today's suite did not answer"


def edits_of(entries: Iterable[Accepted]) -> list[Edit]:
    return [edit for entry in entries for edit in entry.edits]


@pytest.fixture
def failure_of(code_of, postgres, tmp_path_factory):
    """A function that runs a program of the release with some edits, and returns why it fails, or None."""

    async def run(program: Check, edits: Iterable[Edit]) -> str | None:
        folder = tmp_path_factory.mktemp(program)
        code = await asyncio.to_thread(shutil.copytree, code_of(NEWEST), folder / "code")
        for edit in edits:
            edit.apply(code)

        try:
            if program == "demo":
                await run_demo(code, folder, postgres)
            else:
                await asyncio.to_thread(run_tour, code, folder, tmp_path_factory)
        except AssertionError as error:
            return f"{error}\n\n{acceptance().how_to_accept(program, {'edits': [EXAMPLE_EDIT]})}"
        return None

    return run


@pytest.mark.parametrize("program", PROGRAMS)
async def test_the_program_of_the_release_succeeds_after_the_upgrade_steps(program, failure_of):
    assert list(acceptance().missing_steps(program)) == []

    if failure := await failure_of(program, edits_of(acceptance().entries(program))):
        pytest.fail(failure, pytrace=False)


@pytest.mark.soak
@pytest.mark.parametrize("program", PROGRAMS)
async def test_the_program_fails_without_each_of_its_upgrade_steps(program, failure_of):
    entries = acceptance().entries(program)
    for left_out in entries:
        others = edits_of(entry for entry in entries if entry is not left_out)
        failure = await failure_of(program, others)
        assert failure, f"{FILE}: the {program} does not need {left_out.changelog!r}. Delete it."


@pytest.mark.soak
@pytest.mark.parametrize("program", PROGRAMS)
async def test_a_refused_request_is_detected(program, failure_of):
    edits = [*edits_of(acceptance().entries(program)), PLANTED[program]]

    failure = await failure_of(program, edits)

    assert "/v1/registry: 404" in failure or "accept_rules" in failure
    assert f"check: {program}" in failure

"""The API clients of each release work against the current code: its demo, its tour and its API scenarios."""

import asyncio
import csv
import io
import shutil
import sys
from collections.abc import AsyncIterator
from datetime import datetime, timedelta
from pathlib import Path
from xml.etree import ElementTree

import pytest

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from deploy.trial.suite import EmbeddedSuite, prepare, serving
from shared.kernel.actor import Role
from tests.e2e.released.differences import known, unexplained
from tests.support.deployment.commands import python_in
from tests.support.deployment.documented_commands import in_shell, install_strict_curl, tour_script
from tests.support.deployment.example import copy_example, remove_postgres_files, running
from tests.support.deployment.releases import RELEASED, older_in_soak
from tests.support.deployment.topologies import clone_databases
from tests.support.postgres import ZONE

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
TODAYS_SUITE = """
import os
from contextlib import asynccontextmanager
from pathlib import Path

import httpx

from deploy.embedded.caller import Caller
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.support import topologies


@asynccontextmanager
async def todays_suite(_postgres):
    issuer = DevelopmentIssuer(Path(os.environ["KEY"]), issuer=OWN_ISSUER, environment="development")
    async with httpx.AsyncClient(base_url=os.environ["URL"], timeout=60, trust_env=False) as http:
        operator = Caller(http, issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
        yield topologies.Suite(http, issuer, lambda days: operator.post("/v1/test-clock", {"days": days}))


topologies.embedded = todays_suite
"""
"""Prepended to the release's ``conftest.py``, so that its fixtures use the current suite instead of starting their
own.
"""

SCENARIOS = (
    *("calendars", "decisions", "disputes", "evidence", "insiders", "main_stories"),
    *("nobody_acts", "nobody_acts_on_the_register", "officers"),
)
"""The modules in ``tests/e2e/cases`` of 1e62f0d, except ``test_killed_services``, which starts and kills its own
processes.
"""


@pytest.fixture
async def current_suite(postgres, tmp_path) -> AsyncIterator[EmbeddedSuite]:
    """The current suite, without data. Its keys are in ``tmp_path``."""
    await asyncio.to_thread(clone_databases, postgres)
    keys = tmp_path / "keys"
    suite = await asyncio.to_thread(prepare, postgres.server, port=0, keys=keys, is_demo=True)
    async with serving(suite):
        yield suite


async def members_of(suite: EmbeddedSuite) -> int:
    async with suite.client() as http:
        return (await http.get("/v1/register")).json()["members_count"]


async def end_the_agenda_within_a_month(suite: EmbeddedSuite) -> None:
    """Advance the clock if the 90-day agenda would end with a month, now or after midnight.

    A scenario of 1e62f0d misses a bulletin that is due at the agenda's last instant, even with that release's own code.
    """
    async with suite.client() as http:
        operator = Caller(http, suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
        now = datetime.fromisoformat((await operator.get("/v1/test-clock"))["now"])
        if (now.astimezone(ZONE) + timedelta(days=93)).day <= 3:
            await operator.post("/v1/test-clock", {"days": 3})


def member_list(count: int) -> str:
    """An invented list in which two companies have the same English name, as real lists do."""
    header, *rows = csv.reader(invented_member_list(count).decode().splitlines())
    english = header.index("legal_name_en")
    rows[1][english] = rows[0][english]
    file = io.StringIO()
    csv.writer(file).writerows([header, *rows])
    return file.getvalue()


@pytest.mark.parametrize("commit", older_in_soak(RELEASED))
async def test_the_demo_of_a_release_runs_to_completion(commit, code_of, current_suite, tmp_path):
    file = tmp_path / "members.csv"
    file.write_text(member_list(30), encoding="utf-8")
    status, output = await python_in(
        code_of(commit),
        *("-c", DEMO, "demo", "--url", current_suite.url, "--data", tmp_path, "--list", file),
        CLOCK=f"{current_suite.url}/v1/test-clock",
        OPERATOR=current_suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]),
    )
    assert status == 0, output[-3000:]
    assert "Every event between the services was published and handled" in output
    assert await members_of(current_suite) > 0, "today's suite did not answer"


@pytest.mark.parametrize("commit", older_in_soak(RELEASED[1:]))  # the first release has no tour
def test_the_tour_of_a_release_succeeds(commit, code_of, tmp_path, tmp_path_factory):
    """The current suite replaces ``gongyue up``. All other commands run the release's own code."""
    code, launcher = code_of(commit), tmp_path / ".venv" / "bin" / "gongyue"
    launcher.parent.mkdir(parents=True)
    launcher.write_text(LAUNCHER.format(code=code, python=sys.executable))
    launcher.chmod(0o755)
    install_strict_curl(tmp_path)
    copy_example(tmp_path / ".gongyue", tmp_path_factory)

    try:
        with running(tmp_path / ".gongyue", "--demo") as today:
            script = tour_script(code, start=":")
            printed = in_shell(tmp_path, f"trap 'kill $(jobs -p); wait' EXIT\n{script}")
            joined = today.get("/v1/members?q=北京示例网络科技").json()["items"]
    finally:
        remove_postgres_files(tmp_path / ".gongyue")

    assert "adopted" in printed, "the tour's ballot was not counted"
    assert len(joined) == 1, "today's suite did not answer"


@pytest.mark.soak
@pytest.mark.parametrize("module", SCENARIOS)
async def test_the_scenarios_of_a_release_pass(module, code_of, current_suite, tmp_path):
    commit = "1e62f0d"
    code = Path(await asyncio.to_thread(shutil.copytree, code_of(commit), tmp_path / "code"))
    conftest = code / "tests/e2e/cases/conftest.py"
    conftest.write_text(TODAYS_SUITE + conftest.read_text())
    report = tmp_path / "report.xml"
    if module == "nobody_acts_on_the_register":
        await end_the_agenda_within_a_month(current_suite)

    _, output = await python_in(
        code,
        *(
            "-m",
            "pytest",
            f"tests/e2e/cases/test_{module}.py",
            f"--junitxml={report}",
            "--tb=short",
        ),
        *("-m", "not rabbit"),  # these variants start processes of the release
        URL=current_suite.url,
        KEY=str(tmp_path / "keys" / "issuer.json"),
    )

    cases = ElementTree.parse(report).findall(".//testcase")
    problems = [
        f"{module} {case.get('name')}: {problem.get('message')}"
        for case in cases
        for problem in case
    ]
    assert unexplained("scenarios", commit, problems) == [], output[-6000:]
    # Each known difference must still occur, so that its entry does not become stale.
    assert len(problems) == sum(
        known_problem.startswith(f"{module} ") for known_problem in known("scenarios", commit)
    )
    assert await members_of(current_suite) > 0, "today's suite did not answer"

"""The commands for developers work as their manual says, in a copy of the checkout."""

import asyncio
import os
import re
import secrets
import shutil
import signal
import subprocess
import sys
from contextlib import contextmanager

import asyncpg
import httpx
import pytest

from services.cases.service import cases
from shared.db.revisions import newest_revision
from tests.architecture.source_code import ROOT, SOURCE_PACKAGES
from tests.support.deployment.example import remove_postgres_files
from tests.support.ports import free_port
from tests.support.postgres import raw_connection

pytestmark = pytest.mark.slow

MANUAL = (ROOT / "CONTRIBUTING.md").read_text() + (ROOT / "docs/design/development.md").read_text()
NUMBER = newest_revision(cases().migrations) + 1
NEXT = f"{NUMBER:05}"
NEW_FILE = f"services/cases/migrations/versions/{NUMBER:04}_add_a_note_to_reports.py"


def documented(start):
    commands = re.findall(rf"^{start} .*", MANUAL, re.MULTILINE)
    assert commands
    return commands


class Checkout:
    def __init__(self, folder):
        self.folder = folder
        self.environment = {"PATH": f"{sys.prefix}/bin:{os.defpath}", "PYTHONUNBUFFERED": "1"}

    def start(self, command):
        return subprocess.Popen(
            command.replace("make ", "make --assume-old=.venv/.installed "),
            shell=True,
            cwd=self.folder,
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def run(self, command, *, succeeds=True):
        process = self.start(command)
        output, _ = process.communicate()
        assert (process.returncode == 0) == succeeds, output
        return output

    @contextmanager
    def serving(self, command):
        """Run a server until the block ends, and then press Ctrl-C."""
        process = self.start(command)
        try:
            yield process
        finally:
            os.killpg(process.pid, signal.SIGINT)
            process.communicate()

    def insert(self, file, text, *, before):
        source = (self.folder / file).read_text()
        assert before in source
        (self.folder / file).write_text(source.replace(before, text + before, 1))

    def add_column(self):
        self.insert(
            "services/cases/oversight/tables.py", 'Column("note", IdText), ', before='Column("hour"'
        )


@pytest.fixture
def checkout(tmp_path):
    for package in SOURCE_PACKAGES:
        shutil.copytree(ROOT / package, tmp_path / package)
    for file in ("Makefile", "alembic.ini", "pyproject.toml"):
        shutil.copy(ROOT / file, tmp_path)
    (tmp_path / ".venv").symlink_to(sys.prefix)

    yield Checkout(tmp_path)
    remove_postgres_files(tmp_path / ".gongyue-dev")


def wait_for(process, text):
    output = ""
    for line in process.stdout:
        output += line
        if text in line:
            return
        assert "Traceback" not in line, output
    pytest.fail(output)


@pytest.mark.deploy
def test_alembic_writes_and_applies_a_numbered_and_formatted_revision(checkout):
    checkout.add_column()
    output = "".join(map(checkout.run, documented("alembic")))

    assert "No new upgrade operations" in output
    assert f"-> {NEXT} (head), Add a note to reports." in output
    assert f"Reverting {NEXT}" in output
    assert '"note", sa.String(length=64, collation="C")' in (checkout.folder / NEW_FILE).read_text()
    checkout.run(f"ruff format --check {NEW_FILE} && ruff check {NEW_FILE}")


@pytest.mark.deploy
def test_alembic_protects_the_history_with_the_administrators_url(checkout, postgres):
    name = f"cases_{secrets.token_hex(4)}"
    url = postgres.server.url(name, name)
    checkout.environment["CASES_DATABASE_URL"] = url
    checkout.environment["GONGYUE_DATABASE_ADMINISTRATOR_URL"] = postgres.server.url()
    checkout.run("alembic -n cases upgrade head")

    async def delete_history():
        async with raw_connection(url) as db:
            await db.execute(f"DELETE FROM {min(cases().history)}")

    with pytest.raises(asyncpg.InsufficientPrivilegeError):
        asyncio.run(delete_history())


@pytest.mark.deploy
def test_alembic_writes_no_empty_or_misnumbered_revision(checkout):
    assert "have not changed" in checkout.run("make migration service=cases", succeeds=False)

    command = "alembic -n cases revision -m 'Add a note to reports'"
    assert NEXT in checkout.run(f"{command} --rev-id c41f0a9be2d7", succeeds=False)

    checkout.run(command)
    assert (checkout.folder / NEW_FILE).exists()


def assert_an_edited_template_is_shown_without_signing_in_again(checkout, server, browser):
    checkout.insert("services/portal/templates/layout.html", "A new text", before="</main>")
    wait_for(server, "Reloading")
    wait_for(server, "Gongyue is running")
    assert "A new text" in browser.get("/en/imports").raise_for_status().text


def assert_a_new_migration_is_asked_for_and_applied(checkout, server):
    checkout.add_column()
    wait_for(server, "its tables differ from the code")
    checkout.run(*documented("make migration"))
    wait_for(server, f"cases is migrated to {NEXT}")
    checkout.run("alembic -n cases check")


def assert_the_reloads_kept_the_data(browser, members):
    assert browser.get("/v1/members").json()["items"] == members


def assert_one_service_runs_under_uvicorn_on_the_same_data(checkout, browser):
    token = checkout.run("python -m deploy.cli token --data .gongyue-dev --role case_officer")
    api_port = free_port()
    (command,) = documented("uvicorn")

    with checkout.serving(command.replace("8001", str(api_port))) as api:
        wait_for(api, "startup complete")
        headers = {"Authorization": f"Bearer {token.strip()}"}
        reports = browser.get(f"http://127.0.0.1:{api_port}/v1/reports", headers=headers)
        assert reports.json()["items"]


def assert_postgres_has_stopped(checkout):
    assert not (checkout.folder / ".gongyue-dev/postgres/pgdata/postmaster.pid").exists()


@pytest.mark.deploy
def test_a_developer_can_follow_the_manual_from_make_dev_to_ctrl_c(checkout):
    """One run of ``make dev`` lasts through the manual's whole loop, without losing the sign-in or the data.

    The steps share the run, because a start builds the example. Each ``assert_`` step names its rule.
    """
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    transport = httpx.HTTPTransport(retries=5)  # uvicorn reports its start before it listens
    browser = httpx.Client(base_url=url, transport=transport, follow_redirects=True, timeout=60)

    with checkout.serving(f"make dev port={port}") as server, browser:
        wait_for(server, "Gongyue is running")
        browser.get("/sign-in?login_hint=registrar")
        members = browser.get("/v1/members").json()["items"]

        assert_an_edited_template_is_shown_without_signing_in_again(checkout, server, browser)
        assert_a_new_migration_is_asked_for_and_applied(checkout, server)
        assert_the_reloads_kept_the_data(browser, members)
        assert_one_service_runs_under_uvicorn_on_the_same_data(checkout, browser)

    assert_postgres_has_stopped(checkout)

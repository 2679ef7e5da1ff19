"""Each failure in the runbook's table raises the alarms that the table names, and its repair ends them."""

import asyncio
import re
import time
from contextlib import asynccontextmanager
from datetime import date, timedelta
from functools import partial
from pprint import pformat

import pytest
import pytest_asyncio

from deploy.demo.member_list import invented_member_list
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.suite import SERVICES, prepare
from shared.db.wakeups import NOTIFY, Topic
from shared.kernel.actor import Role
from tests.architecture.source_code import ROOT
from tests.support.deployment.example import remove_postgres_files
from tests.support.deployment.installation import SILENCE, running_installation
from tests.support.eventually import eventually
from tests.support.full_disk import RAISE_DISK_FULL
from tests.support.notifications.endpoints import make_retries_due
from tests.support.notifications.mailbox import mailbox
from tests.support.postgres import read_value
from tests.support.requests.world import a_circular
from tests.support.scenario import association, ensure_convention

pytestmark = [
    pytest.mark.deploy,
    pytest.mark.rabbit,
    pytest.mark.timeout(600),
    pytest.mark.asyncio(loop_scope="module"),
]

SENDER = "office@association.example"
PATIENCE_SECONDS = 120
NO_PAGE = "does not open"
LONG_AGO = "now() - interval '15 minutes'"


def runbook_table():
    """Return each failure's checks, words on System status, and alerts."""
    page = (ROOT / "docs/operations/runbook.md").read_text(encoding="utf-8")
    section = page.partition("## What each failure looks like")[2].partition("\n## ")[0]
    _heading, _line, *rows = (
        line.strip("| ").split(" | ") for line in section.splitlines() if line[:1] == "|"
    )
    return {
        failure: (
            set(re.findall("`(.+?)`", checks)),
            status.strip("“”"),
            set(re.findall(r"Gongyue\w+", alerts)),
        )
        for failure, checks, status, alerts in rows
    }


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def mail_server():
    async with mailbox() as server:
        yield server


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def installation(tmp_path_factory, mail_server):
    folder = tmp_path_factory.mktemp("alarm")
    with EmbeddedPostgres(folder / "postgres", durable=False) as postgres:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("NOTIFICATIONS_SMTP_URL", mail_server.url)
            patch.setenv("NOTIFICATIONS_MAIL_FROM", SENDER)
            embedded = await asyncio.to_thread(prepare, postgres, port=0, keys=None)

        async with running_installation(embedded, postgres, folder) as installation:
            installation.mail_server = mail_server
            await ensure_convention(installation.suite)
            async with association(installation.suite, 3) as installation.office:
                await installation.gongyue("backup", folder / "backup.zip")
                yield installation
    remove_postgres_files(folder)


async def let_heartbeats_age(installation, *services):
    for service in services:
        await installation.execute(service, f"UPDATE heartbeats SET seen_at = {LONG_AGO}")


@asynccontextmanager
async def stopped_process(name, installation):
    await installation.processes.stop(name)
    if name.endswith("-worker"):
        await let_heartbeats_age(installation, name.removesuffix("-worker"))
    try:
        yield
    finally:
        await installation.processes.start(name)


@asynccontextmanager
async def stopped_services(installation):
    await asyncio.gather(*map(installation.processes.stop, SERVICES))
    await let_heartbeats_age(installation, *SERVICES)
    try:
        yield
    finally:
        await installation.processes.start()


@asynccontextmanager
async def stopped_hub(installation):
    await installation.stop_hub()
    try:
        yield
    finally:
        await installation.start_hub()


@asynccontextmanager
async def stopped_database(installation):
    await asyncio.to_thread(installation.postgres.kill)
    try:
        yield
    finally:
        await asyncio.to_thread(installation.postgres.start)


@asynccontextmanager
async def full_disk(installation):
    """A registrar's import cannot be saved, although small writes, such as heartbeats, still succeed."""
    await installation.execute(
        "membership",
        f"CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS $$ {RAISE_DISK_FULL} $$;"
        " CREATE TRIGGER no_space BEFORE INSERT ON imports EXECUTE FUNCTION no_space()",
    )
    registrar = installation.office.with_role(Role.REGISTRAR)
    csv = {"Content-Type": "text/csv"}
    await registrar.post("/v1/imports", expect=503, content=invented_member_list(2), headers=csv)
    try:
        yield
    finally:
        await installation.execute("membership", "DROP FUNCTION no_space CASCADE")


@asynccontextmanager
async def stopped_broker(installation):
    await asyncio.to_thread(installation.broker.kill)
    try:
        yield
    finally:
        await asyncio.to_thread(installation.broker.start)


@asynccontextmanager
async def refusing_mail_server(installation):
    """The server accepts the login, and refuses each e-mail at its end."""
    installation.mail_server.refusals["DATA"] = "550 5.7.1 Daily sending limit exceeded"
    secretary = installation.office.with_role(Role.SECRETARY)
    await secretary.act(await secretary.post("/v1/circulars", a_circular(), 201), "issue", {})

    database = installation.databases["notifications"]

    async def has_alarm():
        await make_retries_due(database)  # e-mails may wait for office hours
        async with database.read() as db:
            await db.rows(NOTIFY, topics=[Topic.DELIVERIES], sender="")
        return await read_value(database, "SELECT count(*) FROM mailbox_faults")

    await eventually(has_alarm)
    await installation.execute("notifications", f"UPDATE mailbox_faults SET since = {LONG_AGO}")
    try:
        yield
    finally:
        installation.mail_server.refusals.clear()


@asynccontextmanager
async def failing_timer(installation):
    """The timer that ends memberships cannot write, and has a withdrawal to carry out."""
    office = installation.office
    register = await office.public().get("/v1/register")
    tomorrow = date.fromisoformat(register["as_of"]) + timedelta(days=1)
    path = f"/v1/members/{office.units[0]}/withdrawal"
    await office.unit(0).post(path, {"effective_on": str(tomorrow)}, headers={"If-Match": "*"})

    await installation.execute("membership", "REVOKE UPDATE ON periods FROM membership")
    await installation.execute("membership", "INSERT INTO test_clock (advance) VALUES ('26 hours')")
    await installation.processes.stop("membership-worker")
    await installation.processes.start("membership-worker")

    database = installation.databases["membership"]
    await eventually(lambda: read_value(database, "SELECT count(*) FROM failing_tasks"), within=120)
    await installation.execute("membership", f"UPDATE failing_tasks SET since = {LONG_AGO}")
    try:
        yield
    finally:
        await installation.execute("membership", "GRANT UPDATE ON periods TO membership")


CAUSES = {
    **{
        f"{service}-api": ("An API has stopped", partial(stopped_process, f"{service}-api"))
        for service in SERVICES
    },
    **{
        f"{service}-worker": ("A worker has stopped", partial(stopped_process, f"{service}-worker"))
        for service in SERVICES
    },
    "services": ("All APIs and workers have stopped", stopped_services),
    "hub": ("The hub has stopped", stopped_hub),
    "gateway": ("The gateway has stopped", partial(stopped_process, "gateway")),
    "database": ("PostgreSQL is down", stopped_database),
    "disk": ("PostgreSQL's disk is full", full_disk),
    "broker": ("RabbitMQ is down", stopped_broker),
    "mail": ("The mail server refuses all e-mail", refusing_mail_server),
    "timer": ("A timer keeps failing", failing_timer),
}


async def wait_for_signals(installation, are_expected):
    """Read the signals until they are as expected. A heartbeat takes half a minute to become stale."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not are_expected(signals := await installation.signals()):
        assert time.monotonic() < deadline, f"The operator is told:\n{pformat(signals)}"


async def test_each_row_of_the_table_has_a_cause():
    assert runbook_table().keys() == {failure for failure, _cause in CAUSES.values()}


@pytest.mark.parametrize("name", CAUSES)
async def test_a_failure_raises_its_alarms(installation, name):
    failure, cause = CAUSES[name]
    checks, status, alerts = runbook_table()[failure]

    def are_raised(signals):
        shown = NO_PAGE if signals.status is None else " ".join(signals.status)
        return checks <= signals.checks.keys() and status in shown and alerts <= signals.alerts

    await wait_for_signals(installation, lambda signals: signals == SILENCE)
    async with cause(installation):
        await wait_for_signals(installation, are_raised)


async def test_the_last_repair_ends_all_alarms(installation):
    await wait_for_signals(installation, lambda signals: signals == SILENCE)

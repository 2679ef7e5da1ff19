"""After an upgrade and ordinary troubles of members, nothing tells the operator to act."""

import asyncio
from contextlib import asynccontextmanager

import pytest

from deploy.demo.caller import Caller, path_of
from deploy.issuer import DevelopmentIssuer
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.suite import prepare
from shared.db.wakeups import NOTIFY, Topic
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.support.deployment.example import remove_postgres_files, running
from tests.support.deployment.installation import SILENCE, running_installation
from tests.support.deployment.releases import RELEASED, extract_release, older_in_soak
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import answering
from tests.support.notifications.endpoints import make_retries_due
from tests.support.notifications.mailbox import mailbox
from tests.support.notifications.webhook_receiver import running_receiver
from tests.support.postgres import read_value
from tests.support.requests.world import a_circular
from tests.support.scenario import association
from tests.support.tools import ToolMissing, find_tool

pytestmark = [pytest.mark.rabbit, pytest.mark.timeout(900)]

BOUNCE = "Content-Type: message/delivery-status\n\nFinal-Recipient: rfc822; {}\nAction: failed\nStatus: 5.1.1\n"
AN_HOUR_PASSES = """
    UPDATE webhook_deliveries SET next_attempt_at = next_attempt_at - interval '1 hour';
    UPDATE webhook_queues SET due_at = due_at - interval '1 hour' WHERE running = '{}';
"""


def live_under_release(code, data):
    """Load the release's example, and print an officer's recovery codes if the release has them."""
    with running(data, "--demo", code=code) as http:
        issuer = DevelopmentIssuer(
            data / "keys" / "issuer.json", issuer=OWN_ISSUER, environment="development"
        )

        def post(path, body, sub, role):
            headers = {"Authorization": f"Bearer {issuer.token(sub=sub, roles=[role])}"}
            return http.post(path, json=body, headers=headers)

        post("/v1/officers", {"name": "王芳", "account": "wang"}, "dev:registrar", Role.REGISTRAR)
        post("/v1/officers/self/codes", {"what": "printed"}, "wang", Role.MEDIATOR)


async def add_webhook(member: Caller, url):
    body = {"target_url": url, "event_types": []}
    endpoint = await member.post("/v1/webhook-endpoints", body, 201)

    async def is_active():
        return (await member.get(path_of(endpoint)))["status"] == "active"

    await eventually(is_active)
    return endpoint


async def send_waiting_mail(database):
    await make_retries_due(database)
    async with database.read() as db:
        await db.rows(NOTIFY, topics=[Topic.DELIVERIES], sender="")


@asynccontextmanager
async def ordinary_troubles(installation, mail_server):
    """One webhook fails, one is stopped and one has gone. One mailbox is full, and one address bounces."""
    database = installation.databases["notifications"]
    async with (
        association(installation.suite, 5) as office,
        running_receiver(answering(500)) as failing,
    ):
        secretary = office.with_role(Role.SECRETARY)
        registrar = office.with_role(Role.REGISTRAR)
        full, dead = [
            (await registrar.get(f"/v1/members/{unit}"))["contact"]["contact_email"]
            for unit in office.units[3:]
        ]
        mail_server.refusals[full] = "452 4.2.2 Mailbox full"

        await add_webhook(office.unit(0), failing.url("failing"))
        stopped = await add_webhook(office.unit(1), failing.url("stopped"))
        async with running_receiver(answering(200)) as gone:
            await add_webhook(office.unit(2), gone.url("gone"))

        await secretary.act(await secretary.post("/v1/circulars", a_circular(), 201), "issue", {})

        async def has_all_failed():
            await send_waiting_mail(database)
            refusals = await read_value(database, "SELECT count(refusal) FROM webhook_queues")
            return refusals and mail_server.to(dead) and len(failing.by_path()["stopped"]) > 1

        await eventually(has_all_failed)
        await office.unit(1).post(f"{path_of(stopped)}/disabling")
        bounce = BOUNCE.format(dead).encode()
        operator = office.with_role(Role.OPERATOR)
        await operator.request("POST", "/v1/receivers/bounces", content=bounce, expect=204)

        await installation.execute("notifications", AN_HOUR_PASSES)
        await send_waiting_mail(database)
        yield


@pytest.fixture(autouse=True)
def programs():
    try:
        find_tool("nginx")
        find_tool("promtool")
    except ToolMissing as missing:
        pytest.skip(f"nginx or promtool is missing: {missing}")


@pytest.mark.parametrize("commit", older_in_soak(RELEASED))
async def test_ordinary_life_raises_no_alarm(commit, tmp_path, monkeypatch):
    data = tmp_path / "data"
    code = await asyncio.to_thread(extract_release, commit, tmp_path / "code")
    await asyncio.to_thread(live_under_release, code, data)

    async with mailbox() as mail_server:
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mail_server.url)
        monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
        with EmbeddedPostgres(data / "postgres", durable=False) as postgres:
            upgraded = await asyncio.to_thread(prepare, postgres, port=0, keys=data / "keys")
            async with (
                running_installation(upgraded, postgres, tmp_path) as installation,
                ordinary_troubles(installation, mail_server),
            ):
                await installation.gongyue("backup", tmp_path / "backup.zip")

                await installation.signals()  # the alerts compare two scrapes
                signals = await installation.signals()
    remove_postgres_files(data)

    assert signals == SILENCE

"""Moving from a ``gongyue up`` trial to a full deployment, with a different issuer and the existing keys."""

import asyncio
import base64
import re
import subprocess
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from deploy.demo.caller import Caller
from deploy.oversight import decrypt_report, encrypt_answer, read_key
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.broker import RabbitNode
from deploy.trial.suite import AUTHORITY_KEY, SERVICES, prepare, serving
from shared.kernel.actor import Role
from tests.support.deployment.commands import run_gongyue
from tests.support.deployment.topologies import ISSUER, Suite, separate
from tests.support.eventually import eventually
from tests.support.notifications.webhook_receiver import Receiver, echo_challenge, running_receiver
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, scenario_of

pytestmark = pytest.mark.rabbit

REPORTS = "/v1/oversight-reports"
TEXT = "执行机构未回避。"


@pytest.fixture
def data(tmp_path: Path) -> Iterator[Path]:
    """The data folder of ``gongyue up``."""
    yield tmp_path / "kept"
    server = tmp_path / "kept" / "postgres"
    if server.is_symlink():  # When the test runs as root, the files are in another folder.
        subprocess.run(["rm", "-rf", server.resolve()], check=True)


@asynccontextmanager
async def trial(data: Path) -> AsyncIterator[Scenario]:
    """Run the suite as ``gongyue up`` does, with two members."""
    with EmbeddedPostgres(data / "postgres", durable=False) as postgres:
        suite = await asyncio.to_thread(prepare, postgres, port=0, keys=data / "keys")

        async def no_clock(_days: int) -> None:
            raise AssertionError("production would refuse the data")

        async with (
            serving(suite),
            suite.client() as http,
            association(Suite(http, suite.issuer, no_clock), 2) as members,
        ):
            yield members


async def settings_in(printed: str) -> dict[str, str]:
    """Return the settings in a command's output, as parsed by a shell."""
    lines = re.findall(r"^  (\w+=.*)$", printed, re.MULTILINE)
    process = await asyncio.create_subprocess_exec(
        *("sh", "-c", "\n".join(["set -a", *lines, "env"])), stdout=subprocess.PIPE
    )
    output, _ = await process.communicate()
    found = dict(line.split("=", 1) for line in output.decode().splitlines() if "=" in line)
    return {name: found[name] for name in (line.partition("=")[0] for line in lines)}


async def create_endpoint(unit: Caller, receiver: Receiver) -> dict[str, Any]:
    """Create a webhook endpoint for ``unit``, wait until it is verified, and return it with its secret."""
    body = {"target_url": receiver.url("unit")}
    made: dict[str, Any] = await unit.post("/v1/webhook-endpoints", body, expect=201)

    async def is_active() -> bool:
        listed = (await unit.get("/v1/webhook-endpoints"))["items"]
        return made["id"] in [e["id"] for e in listed if e["status"] == "active"]

    await eventually(is_active)
    return made


async def check_webhook(deployed: Scenario, receiver: Receiver, secret: str) -> None:
    """Issue a circular and check that its webhook arrives signed with the old secret."""
    key = base64.b64decode(secret.removeprefix("whsec_"))
    seen = len(receiver.received)
    secretary = deployed.with_role(Role.SECRETARY)
    circular = {
        "category": "regulation",
        "title": {"zh": "关于系统迁移的通知"},
        "body": {"zh": "请继续使用原有密钥。"},
        "audience": {"kind": "all"},
    }
    draft = await secretary.request("POST", "/v1/circulars", circular, expect=201)
    path = f"/v1/circulars/{draft.json()['id']}"
    await secretary.post(f"{path}/issue", headers={"If-Match": draft.headers["etag"]})

    async def has_arrived() -> bool:
        return any("circular" in r.body.decode() for r in receiver.received[seen:])

    await eventually(has_arrived)
    assert all(request.is_signed_with(key) for request in receiver.received[seen:])


async def check_oversight_report(deployed: Scenario, suite: Suite, data: Path, code: str) -> None:
    """The authority decrypts the trial's report with the trial's key, and the reporter reads the answer."""
    authority = deployed.with_role(Role.AUTHORITY)
    key = read_key(data / "keys" / AUTHORITY_KEY)
    (report,) = (await authority.get(REPORTS))["items"]
    assert decrypt_report(report, key) == (TEXT, [])

    answer = {"sealed": encrypt_answer("已受理。", report, key)}
    await authority.request("POST", f"{REPORTS}/{report['id']}/answer", answer, expect=204)

    (read,) = (await Caller(suite.http).post(f"{REPORTS}/follow-up", {"code": code}))["items"]
    assert read["text"] == "已受理。"


async def assert_the_mandate_holds_under_the_new_issuer(
    deployed: Scenario, members: Scenario
) -> None:
    represented = (await deployed.unit(0).get("/v1/mandates"))["items"]
    assert [mandate["member_id"] for mandate in represented] == [members.units[0]]


@pytest.mark.deploy
async def test_mandates_webhooks_and_sealed_reports_survive_the_move_to_a_deployment(
    postgres: TestPostgres, rabbit: RabbitNode, data: Path, tmp_path: Path
) -> None:
    file = tmp_path / "gongyue.zip"
    async with running_receiver(echo_challenge) as receiver:
        async with trial(data) as members:
            secret = (await create_endpoint(members.unit(0), receiver))["secret"]
            filed = await members.public().post(REPORTS, {"text": TEXT}, expect=201)
            settings = await settings_in(
                await run_gongyue("backup", "--data", str(data), str(file))
            )

        await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
        databases = {f"{n.upper()}_DATABASE_URL": postgres.server.url(n, n) for n in SERVICES}
        administrator = postgres.server.url().replace("+asyncpg", "")
        databases["GONGYUE_DATABASE_ADMINISTRATOR_URL"] = administrator
        await run_gongyue("restore", str(file), settings=settings | databases)

        async with separate(postgres, rabbit, restored=settings) as suite:
            assert suite.issuer.issuer == ISSUER != settings["GONGYUE_FORMER_ISSUER"]
            deployed = scenario_of(suite, members.units)

            await assert_the_mandate_holds_under_the_new_issuer(deployed, members)
            await check_webhook(deployed, receiver, secret)
            await check_oversight_report(deployed, suite, data, filed["code"])

"""One service is upgraded, while the others keep running the newest release."""

import asyncio
import subprocess
import sys
from contextlib import AsyncExitStack

import httpx
import pytest

from deploy.demo.association import Association
from deploy.demo.member_list import invented_member_list
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role
from tests.architecture.source_code import ROOT
from tests.support.deployment.commands import migrate
from tests.support.deployment.releases import NEWEST, extract_release
from tests.support.deployment.topologies import (
    ISSUER,
    PathRoutingTransport,
    ServiceProcess,
    configured_services,
    serving_jwks,
)
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(900)]


async def admit_two_and_notify_of_their_dispute(http, issuer, seed):
    """This needs the events of membership in cases and notifications, and those of cases in notifications."""
    people = Association(http, issuer, [], None)
    registrar = people.with_role(Role.REGISTRAR)
    before = {one["id"] for one in await registrar.list_all("/v1/members")}
    rows, csv = invented_member_list(2, seed=seed), {"Content-Type": "text/csv"}
    await registrar.post("/v1/imports", content=rows, headers=csv, expect=202)

    async def are_known():
        people.units = [*{one["id"] for one in await registrar.list_all("/v1/members")} - before]
        paths = ("/v1/disputes", "/v1/inbox", "/v1/proposal-drafts")
        return len(people.units) == 2 and all(
            [(await people.unit(n).request("GET", p)).is_success for n in (0, 1) for p in paths]
        )

    await eventually(are_known)
    dispute = await people.dispute(0, 1)
    renamed, anyhow = {"legal_name_en": f"Renamed {seed}"}, {"If-Match": "*"}
    path = f"/v1/members/{people.units[0]}"
    await people.unit(0).request("PATCH", path, renamed, headers=anyhow, expect=200)

    async def is_notified():
        inbox = await people.unit(1).list_all("/v1/inbox")
        return [one["link"] for one in inbox].count(dispute["url"]) == 1

    await eventually(is_notified)
    return people.with_role(Role.OPERATOR)


async def assert_no_event_is_waiting_or_refused(operator, services):
    async def is_settled():
        left = ("outgoing_waiting", "incoming_waiting", "incoming_refused", "poison_messages")
        found = [await operator.get(f"/operations/{one}/gauges") for one in services]
        return not any(one["gauges"][gauge] for one in found for gauge in left)

    await eventually(is_settled)


@pytest.mark.parametrize("name", ["cases", "membership"])
async def test_events_flow_between_all_services_while_one_is_upgraded_alone(
    postgres, rabbit, tmp_path, name
):
    issuer = DevelopmentIssuer(None, issuer=ISSUER, environment="development")
    administrator = postgres.server.url().replace("+asyncpg", "")
    release = await asyncio.to_thread(extract_release, NEWEST, tmp_path / "release")
    async with serving_jwks(issuer) as keys, AsyncExitStack() as stack:
        services = {one.name: one for one in configured_services(postgres, rabbit, keys)}
        await asyncio.to_thread(postgres.server.drop_databases, [*services])
        await asyncio.to_thread(migrate, release, [*services.values()], administrator)
        await fresh_topology(rabbit.url, [*services])
        processes, ports = {}, {}
        for service in services.values():
            processes[service.name] = process = ServiceProcess(service, keys, rabbit.url)
            process.folder = release
            stack.push_async_exit(process)
            ports |= dict.fromkeys([*service.paths, service.name], process.port)
        await asyncio.gather(*(process.start() for process in processes.values()))
        http = httpx.AsyncClient(
            transport=PathRoutingTransport(ports), base_url="http://suite.test"
        )
        await stack.enter_async_context(http)
        await admit_two_and_notify_of_their_dispute(http, issuer, seed=1)

        own = {
            f"{name.upper()}_DATABASE_URL": services[name].settings.database_url.get_secret_value(),
            "GONGYUE_DATABASE_ADMINISTRATOR_URL": administrator,
        }
        command = [sys.executable, "-m", f"services.{name}", "--migrate"]
        await processes[name].stop()
        await asyncio.to_thread(subprocess.run, command, cwd=ROOT, env=own, check=True)
        await processes[name].replace(ROOT)

        operator = await admit_two_and_notify_of_their_dispute(http, issuer, seed=2)
        await assert_no_event_is_waiting_or_refused(operator, services)

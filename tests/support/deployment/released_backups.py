"""Restores the backups of earlier releases, and checks that the restored services accept writes."""

from dataclasses import replace
from pathlib import Path

from pydantic import SecretStr
from sqlalchemy import text

from deploy.backups.archive import restore
from deploy.demo.caller import Caller
from deploy.service_definitions import services
from shared.service.background import ALL_PARTS, ServicePart
from shared.service.declaration import Service
from shared.settings import OWN_ISSUER
from tests.architecture.source_code import ROOT
from tests.support.deployment.releases import RELEASED
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.requests.proposal import proposal_body
from tests.support.requests.world import Who, World
from tests.support.suite import SUITE

RELEASED_BACKUPS = [ROOT / "tests" / "released" / f"{commit}.zip" for commit in RELEASED]

NO_WEBHOOKS = ALL_PARTS - {ServicePart.WORKERS}
"""All parts except the workers: the webhook URLs in a backup point to ports on the machine that created it."""


def restored_services(postgres: TestPostgres, file: Path) -> list[Service]:
    """Return all services, each with a new database that is restored from ``file`` and migrated."""
    suite = SUITE.model_copy(update={"issuer": OWN_ISSUER})

    def on(service: Service, url: str) -> Service:
        settings = service.settings.model_copy(update={"database_url": SecretStr(url)})
        return replace(service, settings=settings, suite=suite)

    def restored(service: Service) -> Service:
        template = f"{service.name}_{file.stem}"
        return on(
            service,
            postgres.clone(
                template, lambda url: restore(file, [on(service, url)], other_keys=True)
            ),
        )

    return [restored(service) for service in services()]


async def event_positions(world: World, service: str) -> list[int]:
    """Return the positions of all events in the outbox. A replay uses the same positions."""
    async with world.database(service).read() as db:
        rows = await db.rows(text("SELECT position FROM outgoing_events ORDER BY position"))
    return [row.position for row in rows]


async def write_to_each_service(world: World, unit: Caller) -> None:
    """Write to each service, using a member from the backup and a newly joined member.

    Assert that the new events are positioned after those of the backup.
    """
    before = {name: await event_positions(world, name) for name in world.apps}
    newcomer = await world.create_member(Who.LEGAL)
    await world.wait_for_rosters()
    dispute = {"parties": [newcomer], "text": "对方未经许可使用我单位的数据。"}
    await unit.post("/v1/disputes", dispute, expect=201)
    await unit.post("/v1/proposals", await proposal_body(world), expect=201)
    circular = await world.circular("issue")
    for member in (unit, world.caller(Who.LEGAL, member=newcomer)):

        async def has_it(member: Caller = member) -> bool:
            inbox = (await member.get("/v1/inbox"))["items"]
            return circular["url"] in [notice["link"] for notice in inbox]

        await eventually(has_it)
    for name, places in before.items():
        after = await event_positions(world, name)
        assert [place for place in after if place <= places[-1]] == places, name

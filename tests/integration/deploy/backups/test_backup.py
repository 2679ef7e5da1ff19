"""Backing up running services and restoring the backup into new databases."""

import asyncio
from collections.abc import Sequence
from pathlib import Path

import pytest
from sqlalchemy import text

from deploy.backups.archive import NotEmpty, backup, restore
from services.membership.register.store.register import _DIGEST
from shared.db.migration_runner import upgrade
from shared.kernel.actor import Role
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from shared.stores.roster.check import _ROSTER
from tests.support.deployment.released_backups import RELEASED_BACKUPS, restored_services
from tests.support.deployment.restoring import on_empty_databases
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.requests.world import Who, World, fresh_services, running_world
from tests.support.suite import running

pytestmark = pytest.mark.slow

LOST = text("UPDATE outgoing_events SET published_at = coalesce(published_at, now())")
"""Marks all events as published, as if the broker had lost them before they were consumed."""

ROSTERS = ("amendments", "cases", "notifications")


async def digests(world: World) -> dict[str, str | None]:
    """Return the digests of the register and of each roster, by service."""
    found = {}
    for service in ("membership", *ROSTERS):
        async with world.database(service).read() as db:
            found[service] = await db.value(_DIGEST if service == "membership" else _ROSTER)
    return found


async def lose_events_in_transit(world: World) -> None:
    async with world.database("membership").begin() as tx:
        await tx.run(LOST)


async def count_members_after_restoring(
    file: Path, postgres: TestPostgres, services: Sequence[Service]
) -> int:
    """Restore ``file``, wait until every roster equals the register, and return the number of members."""
    restored = on_empty_databases(postgres, services)
    await asyncio.to_thread(restore, file, restored)
    async with running_world(restored) as world:

        async def is_equal() -> bool:
            return len(set((await digests(world)).values())) == 1

        await eventually(is_equal)
        return (await world.as_(Who.PUBLIC).get("/v1/register"))["members_count"]


@pytest.fixture
async def services(postgres: TestPostgres) -> list[Service]:
    """The services on newly migrated databases."""
    fresh = await asyncio.to_thread(fresh_services, postgres)
    services = on_empty_databases(postgres, fresh)
    for service in services:
        url = service.settings.database_url.get_secret_value()
        await asyncio.to_thread(upgrade, url, service.migrations)
    return services


async def accede(world: World, count: int) -> None:
    """Add ``count`` new members, one after the other."""
    for _ in range(count):
        await world.create_member(Who.LEGAL)


async def test_a_backup_during_operation_is_restored_with_equal_rosters(
    services: list[Service], postgres: TestPostgres, tmp_path: Path
) -> None:
    file = tmp_path / "gongyue.zip"
    async with running_world(services) as world:
        await world.populate()
        acceding = asyncio.create_task(accede(world, 20))
        await asyncio.sleep(0.3)
        await backup(file, services)
        await acceding
        final_count = (await world.as_(Who.PUBLIC).get("/v1/register"))["members_count"]

    # The backup has only the members that had joined when it began.
    assert 3 < await count_members_after_restoring(file, postgres, services) <= final_count


async def test_events_lost_with_the_broker_reach_the_rosters_after_a_restore(
    services: list[Service], postgres: TestPostgres, tmp_path: Path
) -> None:
    file = tmp_path / "gongyue.zip"
    async with running_world(services) as world:
        await world.populate()
        earlier_count = (await world.as_(Who.PUBLIC).get("/v1/register"))["members_count"]

    async with running_world(services, parts={ServicePart.API}) as world:
        world._draw.seed(8)  # Generate different units than before.
        await accede(world, 2)
        await lose_events_in_transit(world)
        await backup(file, services)

    assert await count_members_after_restoring(file, postgres, services) == earlier_count + 2


async def test_restore_does_not_overwrite_databases_with_data(
    postgres: TestPostgres, tmp_path: Path
) -> None:
    services = await asyncio.to_thread(restored_services, postgres, RELEASED_BACKUPS[0])
    file = tmp_path / "gongyue.zip"
    await backup(file, services)

    with pytest.raises(NotEmpty):
        await asyncio.to_thread(restore, file, services)


@pytest.fixture
def membership(postgres: TestPostgres) -> Service:
    """The membership service with a release's example data."""
    return restored_services(postgres, RELEASED_BACKUPS[0])[0]


async def test_backup_resets_the_backup_age_metric(membership: Service, tmp_path: Path) -> None:
    """Until the first backup, the age is that of the oldest audit log entry."""
    async with running(membership, MemoryBus(), parts={ServicePart.API}) as app:

        async def days() -> int:
            shown = await app.as_("operator", Role.OPERATOR).get("/operations/membership/gauges")
            return int(shown["gauges"]["backup_age_seconds"]) // 86_400

        assert await days() > 200  # the age of the release's example data

        await backup(tmp_path / "gongyue.zip", [membership])

        assert await days() == 0


async def test_backup_is_recorded_in_the_audit_log(membership: Service, tmp_path: Path) -> None:
    async with running(membership, MemoryBus(), parts={ServicePart.API}) as app:
        await backup(tmp_path / "gongyue.zip", [membership])

        secretary = app.as_("secretary", Role.SECRETARY)
        (act,) = (await secretary.get("/operations/membership/acts?resource=/backups"))["items"]
        assert (act["operation"], act["roles"]) == ("backup", ["operator"])

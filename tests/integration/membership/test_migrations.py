"""The migrations of membership, forwards and backwards."""

import asyncio
import json
import sys
from pathlib import Path

import pytest
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine

from shared.contracts.membership import Contact, ContactsAnnounced
from shared.db.migration_runner import LOCK, downgrade, upgrade
from shared.service.declaration import Service
from tests.support.eventually import eventually
from tests.support.membership.office import MembershipOffice
from tests.support.migrations import migration_steps
from tests.support.postgres import TestPostgres

WAITING = text("SELECT count(*) = 2 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")


async def missing_steps(url: str, service: Service) -> str:
    """Return the Alembic operations needed to reach the declared schema, or ``pass`` if there are none."""
    return (await migration_steps(url, service.tables))[0].strip()


async def test_migrations_create_exactly_the_declared_tables(service: Service) -> None:
    url = service.settings.database_url.get_secret_value()
    assert await migration_steps(url, service.tables) == ("    pass", "    pass")


@pytest.mark.slow
async def test_migrations_can_be_reverted_and_run_again(service: Service) -> None:
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "base")
    assert (await missing_steps(url, service)).count("op.create_table") == sum(
        len(metadata.tables) for metadata in service.tables
    )
    engine = create_async_engine(url)
    async with engine.connect() as db:
        assert await db.scalar(text("SELECT to_regproc('procedure_now')")) is None
    await engine.dispose()
    await asyncio.to_thread(upgrade, url, service.migrations)
    assert await missing_steps(url, service) == "pass"


async def start_upgrade(url: str, service: Service) -> asyncio.subprocess.Process:
    """Run the migrations in a separate process, because alembic cannot run twice at a time in one process."""
    code = "import sys, pathlib, shared.db.migration_runner as m; m.upgrade(sys.argv[1], pathlib.Path(sys.argv[2]))"
    return await asyncio.create_subprocess_exec(
        sys.executable, "-c", code, url, str(service.migrations), cwd=Path(__file__).parents[3]
    )


@pytest.mark.slow
async def test_concurrent_upgrades_run_one_after_the_other(
    postgres: TestPostgres, service: Service
) -> None:
    """Replicas that start together all run the migrations. The first does the work, the others find it done."""
    url = await asyncio.to_thread(postgres.empty_database)
    engine = create_async_engine(url)
    async with engine.begin() as first, engine.connect() as watching:
        await first.execute(text("SELECT pg_advisory_xact_lock(:lock)"), {"lock": LOCK})
        processes = [await start_upgrade(url, service), await start_upgrade(url, service)]
        await eventually(lambda: watching.scalar(WAITING))
        assert await missing_steps(url, service) != "pass"
    assert [await process.wait() for process in processes] == [0, 0]
    await engine.dispose()
    assert await missing_steps(url, service) == "pass"


async def test_upgrade_announces_the_contact_addresses_of_members(
    office: MembershipOffice, service: Service
) -> None:
    """Earlier releases did not announce them."""
    unit = await office.member()
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "0003")
    assert await office.published_events(ContactsAnnounced) == []
    await asyncio.to_thread(upgrade, url, service.migrations)
    (event,) = await office.published_events(ContactsAnnounced)
    assert ContactsAnnounced.model_validate(event.data).contacts == [
        Contact(member_id=unit.member_id, email="liaison@unit.example")
    ]


@pytest.mark.slow
async def test_upgrade_from_the_first_revision_preserves_the_deciding_registrar(
    office: MembershipOffice, service: Service
) -> None:
    """The first revision stores only the registrar who decided an application."""
    await office.member()
    url, handlers = (
        service.settings.database_url.get_secret_value(),
        "SELECT handlers::text FROM applications",
    )
    before = await office.scalar(handlers)
    await asyncio.to_thread(downgrade, url, service.migrations, "0001")
    await asyncio.to_thread(upgrade, url, service.migrations)
    after = await office.scalar(handlers)
    assert json.loads(after) == json.loads(before) != []


@pytest.mark.slow
async def test_upgrade_discards_the_sort_keys_with_earlier_readings(
    office: MembershipOffice, service: Service
) -> None:
    url = service.settings.database_url.get_secret_value()
    await office.member()
    await office.public.get("/v1/members?sort=name")
    await asyncio.to_thread(downgrade, url, service.migrations, "0048")
    assert await office.scalar("SELECT count(*) FROM name_keys") == 1

    await asyncio.to_thread(upgrade, url, service.migrations)

    assert await office.scalar("SELECT count(*) FROM name_keys") == 0

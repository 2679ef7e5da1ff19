"""A release runs only on its own schema, and no migration changes the schema under a running service."""

import re

import pytest
from typer.testing import CliRunner

from deploy.cli import app
from deploy.service_definitions import services
from services.amendments.service import amendments
from shared.databases import ServiceRunning
from shared.service.app import open_database
from shared.startup import why_unusable
from tests.support.conversions import REVISIONS_OF_0_7_0, database_of_0_7_0

REVISION = "SELECT version_num FROM alembic_version"


@pytest.fixture
async def old(postgres):
    return await database_of_0_7_0(postgres, amendments())


async def test_a_service_does_not_start_on_an_earlier_schema(old):
    assert "run gongyue migrate" in await why_unusable(old.service)


async def test_a_service_starts_on_its_own_schema(old):
    await old.upgrade()

    assert await why_unusable(old.service) is None


async def test_a_service_does_not_start_on_a_later_schema(old):
    await old.execute("UPDATE alembic_version SET version_num = '09999'")

    assert "restore the backup from before the upgrade" in await why_unusable(old.service)


async def upgrade_while_running(old):
    database = open_database(old.service)
    try:
        async with database.read() as db:
            await db.value("SELECT 1")
            await old.upgrade()
    finally:
        await database.close()


async def test_a_migration_is_refused_while_the_service_runs(old):
    with pytest.raises(ServiceRunning):
        await upgrade_while_running(old)

    assert await old.rows(REVISION) == [(REVISIONS_OF_0_7_0["amendments"],)]


async def test_migrate_passes_under_a_running_service_if_nothing_is_pending(old):
    await old.upgrade()
    migrated = await old.rows(REVISION)

    await upgrade_while_running(old)

    assert await old.rows(REVISION) == migrated


@pytest.fixture
async def only_cases_behind(postgres, monkeypatch):
    for service in services():
        old = await database_of_0_7_0(postgres, service)
        if service.name != "cases":
            await old.upgrade()
        url = old.service.settings.database_url.get_secret_value()
        monkeypatch.setenv(f"{service.name.upper()}_DATABASE_URL", url)


@pytest.mark.usefixtures("only_cases_behind")
def test_migrate_pending_lists_the_services_that_are_behind_and_migrates_none():
    outputs = [CliRunner().invoke(app, ["migrate", "--pending"]).output for _ in range(2)]

    assert outputs == ["cases\n", "cases\n"]


@pytest.mark.parametrize("service", services(), ids=lambda service: service.name)
def test_every_revision_since_0_7_0_has_an_id_that_stops_that_release(service):
    """Its ``migrate`` accepts any higher id of four digits, and it would then run on converted data."""
    newer = [
        file
        for file in service.migrations.glob("versions/[0-9]*.py")
        if file.name[:4] > REVISIONS_OF_0_7_0[service.name]
    ]

    assert newer
    for file in newer:
        assert re.search(f'^revision = "0{file.name[:4]}"$', file.read_text(), re.M), file.name

"""The migrations create exactly the tables that the code declares, and can be reverted."""

import asyncio

import pytest

from shared.db.migration_runner import downgrade, upgrade
from shared.service.declaration import Service
from tests.support.amendments.office import AmendmentsOffice
from tests.support.migrations import migration_steps
from tests.support.postgres import TestPostgres


async def test_the_migrations_create_exactly_the_declared_tables(service: Service) -> None:
    url = service.settings.database_url.get_secret_value()
    lacking, _ = await migration_steps(url, service.tables)
    assert lacking.strip() == "pass", f"the migrations lack these steps:\n{lacking}"


@pytest.mark.slow
async def test_the_migrations_can_be_reverted_and_run_again(
    service: Service, postgres: TestPostgres
) -> None:
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "base")
    _, surplus = await migration_steps(url, service.tables)
    assert surplus.count("op.drop_table") == sum(len(m.tables) for m in service.tables)
    await asyncio.to_thread(upgrade, url, service.migrations)
    lacking, _ = await migration_steps(url, service.tables)
    assert lacking.strip() == "pass"


async def test_a_migrated_service_is_ready(empty: AmendmentsOffice) -> None:
    answer = await empty.app.public.get("/readyz")
    assert answer["services"]["amendments"] == {
        "database": "ok",
        "migrations": "ok",
        "parts": "ok",
    }

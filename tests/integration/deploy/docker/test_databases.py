"""Deployment databases are migrated by an administrator, and services cannot modify their history tables."""

import asyncio
import secrets
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from shutil import copytree

import pytest
from pydantic import SecretStr
from sqlalchemy import make_url
from sqlalchemy.exc import DBAPIError
from typer.testing import CliRunner

from deploy.cli import app
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.databases import make_databases, migrate
from shared.db.revisions import LaterRelease, newest_revision
from shared.service.declaration import Service
from tests.support.deployment.history_protection import (
    check_history_protection,
    count_unprotected_tables,
)
from tests.support.deployment.sql import execute_blocking
from tests.support.postgres import TestPostgres, raw_connection

pytestmark = pytest.mark.slow

BROKEN = """
from alembic import op
revision, down_revision = "9999", "{before}"
def upgrade():
    op.execute("ALTER TABLE acts ADD COLUMN reason text")
    op.execute("SELECT 1 / 0")
"""

LATER = """
from alembic import op
revision, down_revision = "9999", "{before}"
def upgrade():
    op.execute("ALTER TABLE acts ADD COLUMN reason text")
    op.execute("CREATE TABLE later_acts (id text PRIMARY KEY)")
"""


@pytest.fixture(params=["superuser", "role of a managed server"])
def administrator(request: pytest.FixtureRequest, postgres: TestPostgres) -> str:
    """The URL of an account that may create roles and databases."""
    if request.param == "superuser":
        return postgres.server.url().replace("+asyncpg", "")
    role = f"administrator_{secrets.token_hex(4)}"
    execute_blocking(postgres.server.url(), f"CREATE ROLE {role} LOGIN CREATEROLE CREATEDB")
    return postgres.server.url(role=role).replace("+asyncpg", "")


@pytest.fixture
def service(postgres: TestPostgres) -> Iterator[Service]:
    """The membership service, configured with a database that does not exist yet."""
    name = f"membership_{secrets.token_hex(4)}"
    url = SecretStr(postgres.server.url(name, name))
    yield membership(MembershipSettings(database_url=url))
    postgres.server.drop_databases([name])


def with_revision(service: Service, revision: str, folder: Path) -> Service:
    """Return a copy of ``service`` with an additional Alembic revision."""
    migrations = folder / "migrations"
    copytree(service.migrations, migrations)
    before = f"{newest_revision(service.migrations):05}"
    (migrations / "versions" / "9999_further.py").write_text(revision.format(before=before))
    return replace(service, migrations=migrations)


async def owners(url: str) -> dict[str, str]:
    """Return the owner of each table."""
    async with raw_connection(url) as db:
        tables = "SELECT tablename, tableowner FROM pg_tables WHERE schemaname = 'public'"
        return {row["tablename"]: row["tableowner"] for row in await db.fetch(tables)}


def administrator_url(service: Service, administrator: str) -> str:
    """Return the administrator's connection URL for the database of ``service``."""
    name = make_url(service.settings.database_url.get_secret_value()).database
    return make_url(administrator).set(database=name).render_as_string(hide_password=False)


def test_a_service_cannot_change_its_history(service: Service, administrator: str) -> None:
    for _ in range(2):
        asyncio.run(make_databases(administrator, [service]))
        migrate(service, administrator)
        check_history_protection(service)


def test_a_failed_migration_changes_nothing_and_leaves_the_history_protected(
    postgres: TestPostgres, service: Service, tmp_path: Path
) -> None:
    administrator = postgres.server.url().replace("+asyncpg", "")
    asyncio.run(make_databases(administrator, [service]))
    migrate(service, administrator)
    role = make_url(service.settings.database_url.get_secret_value()).username
    # As an earlier release left it.
    execute_blocking(postgres.server.url(role), f"ALTER TABLE acts OWNER TO {role}")
    assert asyncio.run(count_unprotected_tables(service)) == 1
    with pytest.raises(DBAPIError, match="division by zero"):
        migrate(with_revision(service, BROKEN, tmp_path), administrator)
    check_history_protection(service)
    migrate(service, administrator)


def test_databases_of_a_later_release_stay_as_they_are(
    service: Service, administrator: str, tmp_path: Path
) -> None:
    """Only the later release knows which of its new tables are history tables."""
    url = service.settings.database_url.get_secret_value()
    asyncio.run(make_databases(administrator, [service]))
    # The later release protects its new history table by giving it to the administrator, like ``acts``.
    migrate(with_revision(service, LATER, tmp_path), administrator)
    execute_blocking(
        administrator_url(service, administrator), "ALTER TABLE later_acts OWNER TO CURRENT_USER"
    )
    before = asyncio.run(owners(url))
    assert before["later_acts"] == before["acts"] != before["applications"]

    asyncio.run(make_databases(administrator, [service]))
    for administrator_or_none in (administrator, None):
        with pytest.raises(LaterRelease):
            migrate(service, administrator_or_none)
        assert asyncio.run(owners(url)) == before
    check_history_protection(service)


def assert_a_failure_names_the_service_and_those_already_migrated(
    urls: dict[str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    missing_database = f"{urls['amendments']}0"
    monkeypatch.setenv("AMENDMENTS_DATABASE_URL", missing_database)

    failed = CliRunner().invoke(app, ["migrate"])

    assert failed.exit_code == 1
    assert "The migration of amendments failed" in failed.output
    assert "Migrated: membership, cases." in failed.output


def assert_a_second_run_succeeds_after_the_fix(
    urls: dict[str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("AMENDMENTS_DATABASE_URL", urls["amendments"])

    assert CliRunner().invoke(app, ["migrate"]).exit_code == 0


def assert_the_database_of_a_later_release_is_refused(urls: dict[str, str]) -> None:
    execute_blocking(urls["cases"], "UPDATE alembic_version SET version_num = '9999'")

    again = CliRunner().invoke(app, ["migrate"])

    assert again.exit_code == 1
    assert "The migration of cases failed" in again.output
    assert "upgrade to that release, or restore the backup" in again.output


def test_migrate_says_for_each_database_whether_it_failed_or_succeeded(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    names = ("membership", "cases", "amendments", "notifications")
    urls = {name: postgres.empty_database() for name in names}
    for name, url in urls.items():
        monkeypatch.setenv(f"{name.upper()}_DATABASE_URL", url)

    assert_a_failure_names_the_service_and_those_already_migrated(urls, monkeypatch)
    assert_a_second_run_succeeds_after_the_fix(urls, monkeypatch)
    assert_the_database_of_a_later_release_is_refused(urls)

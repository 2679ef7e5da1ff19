"""Prepares the databases into which a backup is restored, and runs ``gongyue restore``."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import pytest
from pydantic import SecretStr
from typer.testing import CliRunner, Result

from deploy.cli import app
from shared.service.declaration import Service
from tests.support.deployment.released_backups import RELEASED_BACKUPS, restored_services
from tests.support.postgres import TestPostgres

BACKUP_FILE = RELEASED_BACKUPS[0]
SERVICE_NAMES = ("membership", "cases", "amendments", "notifications")
COUNT_TABLES = (
    "SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace"
)

DatabaseUrls = dict[str, str]


def set_database_urls(monkeypatch: pytest.MonkeyPatch, urls: DatabaseUrls) -> None:
    for name, url in urls.items():
        monkeypatch.setenv(f"{name.upper()}_DATABASE_URL", url)


@pytest.fixture
def empty_databases(postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch) -> DatabaseUrls:
    """Configure empty databases for the command and return their URLs."""
    urls = {name: postgres.empty_database() for name in SERVICE_NAMES}
    set_database_urls(monkeypatch, urls)
    return urls


@pytest.fixture
def populated_databases(postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch) -> DatabaseUrls:
    """Configure databases restored from a backup for the command and return their URLs."""
    restored = restored_services(postgres, BACKUP_FILE)
    urls = {s.name: s.settings.database_url.get_secret_value() for s in restored}
    set_database_urls(monkeypatch, urls)
    return urls


def restore(file: Path, *options: str) -> Result:
    return CliRunner().invoke(app, ["restore", str(file), *options])


def on_empty_databases(postgres: TestPostgres, services: Sequence[Service]) -> list[Service]:
    """Return copies of the services that use new databases without tables."""
    moved = []
    for service in services:
        url = SecretStr(postgres.empty_database())
        settings = service.settings.model_copy(update={"database_url": url})
        moved.append(replace(service, settings=settings))
    return moved

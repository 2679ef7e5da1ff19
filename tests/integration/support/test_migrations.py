"""The first revision that ``make migration`` prints for a new service."""

import asyncio
from dataclasses import replace
from pathlib import Path

import pytest

from services.notifications.service import notifications
from shared.db.migrations import upgrade
from tests.support.migrations import migration_steps, next_revision
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow


def test_first_revision_creates_the_declared_tables(tmp_path: Path, postgres: TestPostgres) -> None:
    service = replace(notifications(), migrations=tmp_path)
    revision = next_revision(service, postgres.empty_database())
    assert "create_table('notices'" in revision
    # The tables that all services share are created by a single call.
    assert "create_table('incoming_events'" not in revision

    (tmp_path / "versions").mkdir()
    (tmp_path / "versions" / "0001_first.py").write_text(revision)
    (tmp_path / "env.py").write_text("from shared.db.migrations import run\n\nrun()\n")
    url = postgres.empty_database()
    upgrade(url, tmp_path)
    assert asyncio.run(migration_steps(url, service.tables)) == ("    pass", "    pass")

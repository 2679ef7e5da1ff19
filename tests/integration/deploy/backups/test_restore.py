"""Error handling of ``gongyue backup`` and ``gongyue restore``: a clear message and no partial results."""

import asyncio
import json
import resource
import secrets
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from shutil import copyfile
from zipfile import ZipFile

import pytest
from rich.console import Console
from typer.testing import CliRunner

from deploy.cli import app
from deploy.service_definitions import services
from tests.support.deployment.history_protection import check_history_protection
from tests.support.deployment.restoring import (
    BACKUP_FILE,
    COUNT_TABLES,
    SERVICE_NAMES,
    DatabaseUrls,
    empty_databases,
    populated_databases,
    restore,
    set_database_urls,
)
from tests.support.deployment.sql import execute_blocking, query_int
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres, raw_connection

__all__ = ["empty_databases", "populated_databases"]


pytestmark = pytest.mark.slow


@pytest.fixture
def missing_databases(postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Configure URLs whose roles and databases do not exist."""
    names = {name: f"{name}_{secrets.token_hex(4)}" for name in SERVICE_NAMES}
    set_database_urls(
        monkeypatch, {name: postgres.server.url(own, own) for name, own in names.items()}
    )
    yield
    postgres.server.drop_databases(list(names.values()))


@pytest.mark.usefixtures("missing_databases")
def test_restore_as_administrator_creates_databases_with_protected_history(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    without = restore(BACKUP_FILE)
    assert without.exit_code == 1
    assert "The database of membership cannot be opened" in without.output
    administrator = postgres.server.url().replace("+asyncpg", "")
    monkeypatch.setenv("GONGYUE_DATABASE_ADMINISTRATOR_URL", administrator)
    restored = restore(BACKUP_FILE)
    assert restored.exit_code == 0, restored.output
    membership, *_ = services()
    check_history_protection(membership)
    again = restore(BACKUP_FILE)
    assert again.exit_code == 1
    assert "is not empty. Restore into new databases" in again.output


def test_restore_lists_the_officers_who_have_roles(
    postgres: TestPostgres,
    populated_databases: DatabaseUrls,
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
) -> None:
    execute_blocking(
        populated_databases["membership"],
        """
        INSERT INTO officers (id, subject, name, account, roles, version)
        VALUES ('1', 'i li', '李敏', 'li@a.cn', '{secretary}', 1), ('2', 'i he', '何平', 'he@a.cn', '{}', 2)
        """,
    )
    assert CliRunner().invoke(app, ["backup", str(tmp_path / "new.zip")]).exit_code == 0
    set_database_urls(monkeypatch, {name: postgres.empty_database() for name in SERVICE_NAMES})

    text = restore(tmp_path / "new.zip").output

    assert "李敏 <li@a.cn>: secretary" in text
    assert "何平" not in text


def set_schema_owner(postgres: TestPostgres, url: str, owner: str) -> None:
    """Only the owner can create tables, so a restoration fails unless it is the service's role, ``tester``."""
    as_administrator = postgres.server.url(url.split("?", maxsplit=1)[0].rpartition("/")[2])
    execute_blocking(as_administrator, f"ALTER SCHEMA public OWNER TO {owner}")


def test_a_database_whose_restoration_fails_is_named_and_stays_empty(
    postgres: TestPostgres, empty_databases: DatabaseUrls
) -> None:
    set_schema_owner(postgres, empty_databases["amendments"], "postgres")

    failed = restore(BACKUP_FILE)

    assert failed.exit_code == 1
    assert "The restoration of amendments failed, and its database is still empty" in failed.output
    assert query_int(empty_databases["amendments"], COUNT_TABLES) == 0


def test_repeated_restore_only_restores_the_remaining_databases(
    postgres: TestPostgres, empty_databases: DatabaseUrls
) -> None:
    set_schema_owner(postgres, empty_databases["amendments"], "postgres")
    failed = restore(BACKUP_FILE)
    assert "Restored: " in failed.output, "the other databases must have been restored"
    set_schema_owner(postgres, empty_databases["amendments"], "tester")

    repeated = restore(BACKUP_FILE)

    assert repeated.exit_code == 0, repeated.output
    # All rows of the backup are there, once.
    assert query_int(empty_databases["amendments"], "SELECT count(*) FROM proposals") == 3
    assert query_int(empty_databases["membership"], "SELECT count(*) FROM members") == 61


def test_a_restore_that_was_interrupted_before_its_lists_is_finished_by_running_it_again(
    empty_databases: DatabaseUrls, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = copyfile(BACKUP_FILE, tmp_path / "old.zip")
    with monkeypatch.context() as first_output:
        first_output.setattr(Console, "print", interrupt)
        assert restore(file).exit_code != 0
    url = empty_databases["membership"]
    listed = "SELECT max(id) FROM mandates WHERE removed_at IS NULL AND valid_until IS NULL"
    mandate_id = asyncio.run(fetch_value(url, listed))
    removal = {"kind": "mandate", "id": mandate_id, "at": "2020-01-01T00:00:00Z"}
    (tmp_path / "removals.jsonl").write_text(json.dumps(removal))

    repeated = restore(file)

    assert "Ended mandates: 1" in repeated.output


def interrupt(*_: object, **__: object) -> None:
    raise KeyboardInterrupt


async def fetch_value(url: str, query: str) -> object:
    async with raw_connection(url) as db:
        return await db.fetchval(query)


def invalid_backup(kind: str, folder: Path) -> Path:
    """Return a backup file that cannot be restored, for the reason given by ``kind``."""
    file, content = folder / "damaged.zip", bytearray(BACKUP_FILE.read_bytes())
    if kind == "incomplete":
        del content[-1000:]
    elif kind == "damaged":
        content[len(content) // 2] ^= 1
    elif kind == "another file":
        content = bytearray(b"no backup")
    file.write_bytes(content)
    if kind == "a newer release":
        with ZipFile(file, "w") as archive:
            archive.writestr("revisions.json", json.dumps(dict.fromkeys(SERVICE_NAMES, "9999")))
    elif kind == "another archive":
        with ZipFile(file, "w") as archive:
            archive.writestr("members.csv", "")
    return file


@pytest.mark.parametrize(
    ("kind", "sentence"),
    [
        ("incomplete", "is incomplete, or no backup"),
        ("damaged", "is damaged"),
        ("another file", "is incomplete, or no backup"),
        ("another archive", "is incomplete, or no backup"),
        ("a newer release", "is from a newer release of Gongyue"),
    ],
)
def test_a_file_that_cannot_be_restored_changes_nothing(
    kind: str, sentence: str, empty_databases: DatabaseUrls, tmp_path: Path
) -> None:
    refused = restore(invalid_backup(kind, tmp_path))
    assert refused.exit_code == 1
    assert sentence in refused.output
    assert {query_int(url, COUNT_TABLES) for url in empty_databases.values()} == {0}


def assert_a_full_disk_leaves_no_file(file: Path) -> None:
    def fill_disk() -> None:
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (50_000, 50_000))

    command = [sys.executable, "-m", "deploy.cli", "backup", str(file)]
    failed = subprocess.run(
        command, preexec_fn=fill_disk, capture_output=True, text=True, check=False
    )

    assert failed.returncode == 1
    assert failed.stderr.startswith("There is no backup: ")
    assert "Traceback" not in failed.stderr
    assert list(file.parent.iterdir()) == []


def assert_the_part_file_of_a_killed_backup_is_reported(folder: Path) -> None:
    other, killed = folder / "other.zip", folder / "other.zip.part"
    killed.touch()

    assert "delete it" in CliRunner().invoke(app, ["backup", str(other)]).output

    killed.unlink()


def assert_an_existing_file_is_not_overwritten(file: Path) -> None:
    saved, files = file.read_bytes(), set(file.parent.iterdir())

    second = CliRunner().invoke(app, ["backup", str(file)])

    assert second.exit_code == 1
    assert "The file exists already" in second.output
    assert set(file.parent.iterdir()) == files
    assert file.read_bytes() == saved


@pytest.mark.deploy
@pytest.mark.usefixtures("populated_databases")
def test_backup_never_overwrites_and_leaves_no_file_on_a_full_disk(tmp_path: Path) -> None:
    file = tmp_path / "gongyue.zip"

    assert_a_full_disk_leaves_no_file(file)

    assert CliRunner().invoke(app, ["backup", str(file)]).exit_code == 0
    assert_the_part_file_of_a_killed_backup_is_reported(tmp_path)
    assert_an_existing_file_is_not_overwritten(file)


@pytest.mark.deploy
async def test_an_interrupted_backup_leaves_no_file(
    populated_databases: DatabaseUrls, tmp_path: Path
) -> None:
    file = tmp_path / "gongyue.zip"
    async with raw_connection(populated_databases["cases"]) as db, db.transaction():
        await db.execute("LOCK TABLE outgoing_events")  # blocks the backup
        command = [sys.executable, "-m", "deploy.cli", "backup", str(file)]
        process = await asyncio.create_subprocess_exec(*command, stderr=subprocess.DEVNULL)
        await eventually(lambda: db.fetchval("SELECT count(*) FROM pg_locks WHERE NOT granted"))
        assert file.with_name("gongyue.zip.part").exists()
        process.terminate()
        assert await asyncio.wait_for(process.wait(), 30) != 0
    assert not any(path.exists() for path in (file, file.with_name("gongyue.zip.part")))

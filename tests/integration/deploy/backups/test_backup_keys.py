"""A backup lists the keys that its data needs, and a restore compares them before it changes anything."""

import re
import secrets
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from zipfile import ZipFile

import pytest
from typer.testing import CliRunner, Result

from deploy.cli import app
from deploy.oversight import generate_key, public_key_hex
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.suite import open_data_folder
from services.notifications.encryption import Keyring
from tests.support.deployment.packing import repack_zip
from tests.support.deployment.released_backups import RELEASED_BACKUPS
from tests.support.deployment.restoring import (
    COUNT_TABLES,
    SERVICE_NAMES,
    DatabaseUrls,
    populated_databases,
    restore,
    set_database_urls,
)
from tests.support.deployment.sql import query_int
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow

__all__ = ["populated_databases"]

SETTINGS = ("CASES_AUTHORITY_KEY", "CASES_RECEIPT_KEY", "NOTIFICATIONS_WEBHOOK_KEYS")
SECRET_SETTINGS = SETTINGS[1:]  # The authority key is a public key.
EXAMPLE = RELEASED_BACKUPS[0]
MEMBERS_IN_EXAMPLE = 61


@pytest.fixture
def keys(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> dict[str, str]:
    """The keys of a deployment, set as environment variables for the command."""
    public = public_key_hex(generate_key(tmp_path / "authority.pem"))
    values = dict(
        zip(SETTINGS, (public, secrets.token_hex(32), secrets.token_hex(32)), strict=True)
    )
    for name, key in values.items():
        monkeypatch.setenv(name, key)
    return values


def backup(file: Path, *options: str) -> Result:
    made = CliRunner().invoke(app, ["backup", str(file), *options])
    assert made.exit_code == 0, made.output
    return made


@pytest.mark.usefixtures("populated_databases")
def test_backup_names_its_keys_without_revealing_them(keys: dict[str, str], tmp_path: Path) -> None:
    file = tmp_path / "gongyue.zip"

    shown = backup(file).output

    assert all(name in shown for name in SETTINGS)
    with ZipFile(file) as archive:
        content = b"".join(archive.read(name) for name in archive.namelist()).decode(
            errors="replace"
        )
    assert not [name for name in SECRET_SETTINGS if keys[name] in shown + content]


@pytest.fixture
def file(keys: dict[str, str], populated_databases: DatabaseUrls, tmp_path: Path) -> Path:
    """A backup that was made with ``keys``."""
    backup(tmp_path / "gongyue.zip")
    return tmp_path / "gongyue.zip"


@pytest.fixture
def empty(file: Path, postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch) -> DatabaseUrls:
    """The databases into which ``file`` is restored."""
    urls = {name: postgres.empty_database() for name in SERVICE_NAMES}
    set_database_urls(monkeypatch, urls)
    return urls


def test_key_mismatch_is_detected_before_anything_is_restored(
    file: Path, empty: DatabaseUrls, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in SETTINGS:
        with monkeypatch.context() as changed:
            changed.setenv(name, secrets.token_hex(32))
            refused = restore(file)
        assert refused.exit_code == 1
        assert f"The backup was made with another value of {name}, so nothing" in refused.output

    assert {query_int(url, COUNT_TABLES) for url in empty.values()} == {0}, "tables were restored"


@pytest.mark.usefixtures("empty")
def test_restore_accepts_a_rotated_key_and_names_unset_keys(
    file: Path, keys: dict[str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in SETTINGS:  # Rotate the keys: the old key is still listed after the new one.
        monkeypatch.setenv(name, f"{secrets.token_hex(32)},{keys[name]}")
    with monkeypatch.context() as changed:  # Control: a key without the old one is refused.
        changed.setenv("CASES_AUTHORITY_KEY", secrets.token_hex(32))
        assert "another value of CASES_AUTHORITY_KEY, so nothing" in restore(file).output

    monkeypatch.delenv("CASES_RECEIPT_KEY")
    monkeypatch.delenv("CASES_AUTHORITY_KEY")
    restored = restore(file)

    assert restored.exit_code == 0, restored.output
    assert "when you start the services: CASES_AUTHORITY_KEY, CASES_RECEIPT_KEY" in restored.output


@pytest.mark.deploy
@pytest.mark.parametrize("later", ["", "5f" * 32])
@pytest.mark.usefixtures("keys")
def test_backup_made_without_an_authority_key_is_restored_without_one(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, later: str
) -> None:
    monkeypatch.setenv("CASES_AUTHORITY_KEY", "")
    empty = [{name: postgres.empty_database() for name in SERVICE_NAMES} for _ in "ab"]
    set_database_urls(monkeypatch, empty[0])
    assert CliRunner().invoke(app, ["migrate"]).exit_code == 0
    assert "CASES_AUTHORITY_KEY" not in backup(tmp_path / "gongyue.zip").output
    set_database_urls(monkeypatch, empty[1])
    monkeypatch.setenv("CASES_AUTHORITY_KEY", later)
    restored = restore(tmp_path / "gongyue.zip")
    assert (restored.exit_code, "CASES_AUTHORITY_KEY" in restored.output) == (0, False)


@pytest.mark.usefixtures("keys")
def test_key_mismatch_in_an_older_backup_is_detected_from_webhook_secrets(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    empty = {name: postgres.empty_database() for name in SERVICE_NAMES}
    set_database_urls(monkeypatch, empty)
    refused = restore(EXAMPLE)
    assert refused.exit_code == 1
    assert "cannot decrypt any stored webhook secret" in refused.output
    assert {query_int(url, COUNT_TABLES) for url in empty.values()} == {0}
    assert restore(EXAMPLE, "--other-keys").exit_code == 0


@pytest.mark.usefixtures("keys")
def test_a_planned_move_also_compares_the_keys(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    set_database_urls(monkeypatch, {name: postgres.empty_database() for name in SERVICE_NAMES})

    refused = restore(EXAMPLE, "--nothing-lost")

    assert refused.exit_code == 1
    assert "cannot decrypt any stored webhook secret" in refused.output


@pytest.mark.usefixtures("keys")
def test_production_refuses_a_backup_whose_clock_was_advanced(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    empty = {name: postgres.empty_database() for name in SERVICE_NAMES}
    set_database_urls(monkeypatch, empty)
    monkeypatch.setenv("GONGYUE_ENVIRONMENT", "production")
    for name in ("PUBLIC_URL", "ISSUER", "JWKS_URL"):
        monkeypatch.setenv(f"GONGYUE_{name}", "https://gongyue.association.cn")
    monkeypatch.setenv("GONGYUE_BROKER_URL", "amqp://services:secret@rabbitmq/gongyue")
    assert "was used with GONGYUE_TEST_CLOCK" in restore(EXAMPLE, "--other-keys").output
    assert {query_int(url, COUNT_TABLES) for url in empty.values()} == {0}
    monkeypatch.delenv("CASES_RECEIPT_KEY")
    assert "Nothing was done: CASES_RECEIPT_KEY is required" in restore(EXAMPLE).output


@pytest.fixture
def folders(tmp_path: Path) -> Iterator[list[Path]]:
    """Two data folders that do not exist yet."""
    made = [tmp_path / "first", tmp_path / "second"]
    yield made
    for folder in made:
        if (folder / "postgres").is_symlink():  # The files are elsewhere if the test runs as root.
            subprocess.run(["rm", "-rf", (folder / "postgres").resolve()], check=True)


@pytest.fixture
def example_folder(folders: list[Path]) -> Path:
    """The first of ``folders``, with a release's example data."""
    restored = restore(EXAMPLE, "--data", str(folders[0]), "--other-keys")
    assert restored.exit_code == 0, restored.output
    return folders[0]


@pytest.mark.deploy
def test_backup_refuses_a_missing_data_folder(tmp_path: Path) -> None:
    folder, file = tmp_path / "missing", tmp_path / "gongyue.zip"

    missing = CliRunner().invoke(app, ["backup", str(file), "--data", str(folder)])

    assert missing.exit_code == 1
    assert "is not a data folder of `gongyue up`" in missing.output
    assert not folder.exists()


@pytest.mark.deploy
def test_backup_warns_if_the_test_clock_was_advanced(example_folder: Path, tmp_path: Path) -> None:
    shown = backup(tmp_path / "stopped.zip", "--data", str(example_folder)).output

    assert "production refuses these data" in shown


@pytest.mark.deploy
def test_backup_of_a_stopped_data_folder_prints_the_webhook_key_in_shell_syntax(
    example_folder: Path, tmp_path: Path
) -> None:
    shown = backup(tmp_path / "stopped.zip", "--data", str(example_folder)).output

    lines = subprocess.run(
        ["sh", "-c", "\n".join(["set -e", *re.findall(r"^  (\w+=.*)$", shown, re.M), "set"])],
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    key = re.search(r"^NOTIFICATIONS_WEBHOOK_KEYS='?(\w+)", lines, re.M)
    assert key
    assert Keyring.parse(key[1])


def count_members(folder: Path) -> int:
    with open_data_folder(folder) as services:
        url = next(s for s in services if s.name == "membership").settings.database_url
        return query_int(url.get_secret_value(), "SELECT count(*) FROM members")


@pytest.mark.deploy
def test_repacked_backup_of_a_running_data_folder_restores_into_a_folder_with_the_same_keys(
    example_folder: Path, folders: list[Path], tmp_path: Path
) -> None:
    running, copy = tmp_path / "running.zip", folders[1]
    with EmbeddedPostgres(example_folder / "postgres"):
        backup(running, "--data", str(example_folder))
    repacked = repack_zip(running, tmp_path / "again.zip", top="备份/", slash="\\")
    shutil.copytree(example_folder / "keys", copy / "keys")

    restored = restore(repacked, "--data", str(copy))

    assert restored.exit_code == 0, restored.output
    assert count_members(copy) == MEMBERS_IN_EXAMPLE

"""A backup lists the keys that its data needs, and a restore compares them before it changes anything."""

import re
import secrets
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
from tests.support.deployment.released_backups import RELEASED_BACKUPS, restored_services
from tests.support.deployment.restoring import (
    COUNT_TABLES,
    SERVICE_NAMES,
    restore,
    set_database_urls,
)
from tests.support.deployment.sql import query_int
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow

SETTINGS = ("CASES_AUTHORITY_KEY", "CASES_RECEIPT_KEY", "NOTIFICATIONS_WEBHOOK_KEYS")
EXAMPLE = RELEASED_BACKUPS[0]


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


def assert_backup_names_its_keys_without_revealing_them(file: Path, keys: dict[str, str]) -> None:
    shown = backup(file).output

    assert all(name in shown for name in SETTINGS)
    with ZipFile(file) as archive:
        content = b"".join(archive.read(name) for name in archive.namelist()).decode(
            errors="replace"
        )
    assert not [name for name in SETTINGS[1:] if keys[name] in shown + content]


def assert_restore_refuses_each_other_key(file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in SETTINGS[1:]:
        with monkeypatch.context() as changed:
            changed.setenv(name, secrets.token_hex(32))
            refused = restore(file)
        assert refused.exit_code == 1
        assert f"The backup was made with another value of {name}, so nothing" in refused.output


def assert_restore_refuses_another_authority_key(
    file: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as changed:
        changed.setenv("CASES_AUTHORITY_KEY", secrets.token_hex(32))
        assert "another value of CASES_AUTHORITY_KEY, so nothing" in restore(file).output


def assert_restore_accepts_a_rotated_key_and_names_unset_keys(
    file: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("CASES_RECEIPT_KEY")
    monkeypatch.delenv("CASES_AUTHORITY_KEY")

    restored = restore(file)

    assert restored.exit_code == 0, restored.output
    assert "when you start the services: CASES_AUTHORITY_KEY, CASES_RECEIPT_KEY" in restored.output


def test_key_mismatch_is_detected_before_anything_is_restored(
    postgres: TestPostgres, keys: dict[str, str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    full = restored_services(postgres, EXAMPLE)
    set_database_urls(
        monkeypatch, {s.name: s.settings.database_url.get_secret_value() for s in full}
    )
    file = tmp_path / "gongyue.zip"
    assert_backup_names_its_keys_without_revealing_them(file, keys)

    empty = {name: postgres.empty_database() for name in SERVICE_NAMES}
    set_database_urls(monkeypatch, empty)
    assert_restore_refuses_each_other_key(file, monkeypatch)
    assert {query_int(url, COUNT_TABLES) for url in empty.values()} == {0}, "tables were restored"

    for name in SETTINGS:  # Rotate the keys: the old key is still listed after the new one.
        monkeypatch.setenv(name, f"{secrets.token_hex(32)},{keys[name]}")
    assert_restore_refuses_another_authority_key(file, monkeypatch)
    assert_restore_accepts_a_rotated_key_and_names_unset_keys(file, monkeypatch)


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


def assert_backup_refuses_a_missing_data_folder(folder: Path, file: Path) -> None:
    missing = CliRunner().invoke(app, ["backup", str(file), "--data", str(folder)])

    assert missing.exit_code == 1
    assert "is not a data folder of `gongyue up`" in missing.output
    assert not folder.exists()


def assert_a_shell_reads_the_printed_webhook_key(shown: str) -> None:
    lines = subprocess.run(
        ["sh", "-c", "\n".join(["set -e", *re.findall(r"^  (\w+=.*)$", shown, re.M), "set"])],
        capture_output=True,
        text=True,
        check=True,
    ).stdout

    key = re.search(r"^NOTIFICATIONS_WEBHOOK_KEYS='?(\w+)", lines, re.M)
    assert key
    assert Keyring.parse(key[1])


def assert_restores_with_copied_keys(file: Path, original: Path, copy: Path) -> None:
    (copy / "keys").mkdir(parents=True)
    for key_file in (original / "keys").iterdir():
        (copy / "keys" / key_file.name).write_bytes(key_file.read_bytes())

    assert restore(file, "--data", str(copy)).exit_code == 0

    with open_data_folder(copy) as services:
        url = next(s for s in services if s.name == "membership").settings.database_url
        assert query_int(url.get_secret_value(), "SELECT count(*) FROM members") == 61


@pytest.mark.deploy
def test_data_folder_of_gongyue_up_can_be_backed_up_running_or_stopped(
    folders: list[Path], tmp_path: Path
) -> None:
    first, second = folders
    assert_backup_refuses_a_missing_data_folder(first, tmp_path / "x")

    restored = restore(EXAMPLE, "--data", str(first), "--other-keys")
    assert restored.exit_code == 0, restored.output

    stopped, running = tmp_path / "stopped.zip", tmp_path / "running.zip"
    shown = backup(stopped, "--data", str(first)).output
    assert "production refuses these data" in shown  # the example's test clock was advanced
    assert_a_shell_reads_the_printed_webhook_key(shown)

    with EmbeddedPostgres(first / "postgres"):
        backup(running, "--data", str(first))
    repacked = repack_zip(running, tmp_path / "again.zip", "备份/", "\\")
    assert_restores_with_copied_keys(repacked, first, second)

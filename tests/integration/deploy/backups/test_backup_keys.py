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
from deploy.oversight import make_key, public_half
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.suite import stored
from services.notifications.sealing import Keyring
from tests.integration.deploy.backups.test_released_backups import FILES, reopened
from tests.integration.deploy.backups.test_restore import COUNT, NAMES, restore, use, value
from tests.support.packing import packed_again
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow

SETTINGS = ("CASES_AUTHORITY_KEY", "CASES_RECEIPT_KEY", "NOTIFICATIONS_WEBHOOK_KEYS")
EXAMPLE = FILES[0]


@pytest.fixture
def keys(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> dict[str, str]:
    """The keys of a deployment, set as environment variables for the command."""
    public = public_half(make_key(tmp_path / "authority.pem"))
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


def test_other_keys_are_noticed_before_anything_is_restored(
    postgres: TestPostgres, keys: dict[str, str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    full = reopened(postgres, EXAMPLE)
    use(monkeypatch, {s.name: s.settings.database_url.get_secret_value() for s in full})
    file = tmp_path / "gongyue.zip"
    shown = backup(file).output
    assert all(name in shown for name in SETTINGS)
    with ZipFile(file) as archive:
        content = b"".join(archive.read(name) for name in archive.namelist()).decode(
            errors="replace"
        )
    assert not [name for name in SETTINGS[1:] if keys[name] in shown + content]
    empty = {name: postgres.clone("empty", lambda _url: None) for name in NAMES}
    use(monkeypatch, empty)
    for name in SETTINGS[1:]:
        with monkeypatch.context() as changed:
            changed.setenv(name, secrets.token_hex(32))
            refused = restore(file)
        assert refused.exit_code == 1
        assert f"The backup was made with another value of {name}, so nothing" in refused.output
    assert {value(url, COUNT) for url in empty.values()} == {0}
    for name in SETTINGS:  # Rotate the keys: the old key is still listed after the new one.
        monkeypatch.setenv(name, f"{secrets.token_hex(32)},{keys[name]}")
    with monkeypatch.context() as changed:
        changed.setenv("CASES_AUTHORITY_KEY", secrets.token_hex(32))
        assert "another value of CASES_AUTHORITY_KEY, so nothing" in restore(file).output
    monkeypatch.delenv("CASES_RECEIPT_KEY")
    monkeypatch.delenv("CASES_AUTHORITY_KEY")
    restored = restore(file)
    assert restored.exit_code == 0, restored.output
    assert "when you start the services: CASES_AUTHORITY_KEY, CASES_RECEIPT_KEY" in restored.output


@pytest.mark.parametrize("later", ["", "5f" * 32])
@pytest.mark.usefixtures("keys")
def test_a_backup_without_the_key_of_the_authority_asks_for_none(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, later: str
) -> None:
    monkeypatch.setenv("CASES_AUTHORITY_KEY", "")
    empty = [{name: postgres.clone("empty", lambda _url: None) for name in NAMES} for _ in "ab"]
    use(monkeypatch, empty[0])
    assert CliRunner().invoke(app, ["migrate"]).exit_code == 0
    assert "CASES_AUTHORITY_KEY" not in backup(tmp_path / "gongyue.zip").output
    use(monkeypatch, empty[1])
    monkeypatch.setenv("CASES_AUTHORITY_KEY", later)
    restored = restore(tmp_path / "gongyue.zip")
    assert (restored.exit_code, "CASES_AUTHORITY_KEY" in restored.output) == (0, False)


@pytest.mark.usefixtures("keys")
def test_webhook_secrets_of_a_released_backup_show_other_keys(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    empty = {name: postgres.clone("empty", lambda _url: None) for name in NAMES}
    use(monkeypatch, empty)
    refused = restore(EXAMPLE)
    assert refused.exit_code == 1
    assert "opens none of the stored webhook secrets" in refused.output
    assert {value(url, COUNT) for url in empty.values()} == {0}
    assert restore(EXAMPLE, "--other-keys").exit_code == 0


@pytest.mark.usefixtures("keys")
def test_production_refuses_a_backup_whose_clock_was_advanced(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    empty = {name: postgres.clone("empty", lambda _url: None) for name in NAMES}
    use(monkeypatch, empty)
    monkeypatch.setenv("GONGYUE_ENVIRONMENT", "production")
    for name in ("PUBLIC_URL", "ISSUER", "JWKS_URL"):
        monkeypatch.setenv(f"GONGYUE_{name}", "https://gongyue.association.cn")
    monkeypatch.setenv("GONGYUE_BROKER_URL", "amqp://services:secret@rabbitmq/gongyue")
    assert "was used with GONGYUE_TEST_CLOCK" in restore(EXAMPLE, "--other-keys").output
    assert {value(url, COUNT) for url in empty.values()} == {0}
    monkeypatch.delenv("CASES_RECEIPT_KEY")
    assert "Nothing was done: CASES_RECEIPT_KEY is needed" in restore(EXAMPLE).output


@pytest.fixture
def folders(tmp_path: Path) -> Iterator[list[Path]]:
    """Two data folders that do not exist yet."""
    made = [tmp_path / "first", tmp_path / "second"]
    yield made
    for folder in made:
        if (folder / "postgres").is_symlink():  # The files are elsewhere if the test runs as root.
            subprocess.run(["rm", "-rf", (folder / "postgres").resolve()], check=True)


def test_the_data_of_gongyue_up_are_saved_while_it_runs_and_when_it_does_not(
    folders: list[Path], tmp_path: Path
) -> None:
    first, second = folders
    missing = CliRunner().invoke(app, ["backup", str(tmp_path / "x"), "--data", str(first)])
    assert missing.exit_code == 1
    assert "is no data folder of `gongyue up`" in missing.output
    assert not first.exists()
    made = restore(EXAMPLE, "--data", str(first), "--other-keys")
    assert made.exit_code == 0, made.output
    stopped, running = tmp_path / "stopped.zip", tmp_path / "running.zip"
    shown = backup(stopped, "--data", str(first)).output
    assert "production refuses these data" in shown
    with EmbeddedPostgres(first / "postgres"):
        backup(running, "--data", str(first))
    lines = subprocess.run(
        ["sh", "-c", "\n".join(["set -e", *re.findall(r"^  (\w+=.*)$", shown, re.M), "set"])],
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    key = re.search(r"^NOTIFICATIONS_WEBHOOK_KEYS='?(\w+)", lines, re.M)
    assert key
    assert Keyring.parse(key[1])
    (second / "keys").mkdir(parents=True)
    for file in (first / "keys").iterdir():
        (second / "keys" / file.name).write_bytes(file.read_bytes())
    again = packed_again(running, tmp_path / "again.zip", "备份/", "\\")
    assert restore(again, "--data", str(second)).exit_code == 0
    with stored(second) as services:
        url = next(s for s in services if s.name == "membership").settings.database_url
        assert value(url.get_secret_value(), "SELECT count(*) FROM members") == 61

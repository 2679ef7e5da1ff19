"""Every secret of a deployment can be rotated with the commands in ``docs/operations/secrets.md``."""

import re
import shutil
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from subprocess import CompletedProcess

import pytest
from dotenv import dotenv_values
from pydantic import SecretStr

from deploy.service_definitions import services
from shared.settings import SuiteSettings
from tests.architecture.source_code import ROOT
from tests.support.containers import Machine
from tests.support.deployment.env_file import OPERATOR_SETTINGS, make_env

MANUAL = (ROOT / "docs/operations/secrets.md").read_text(encoding="utf-8")
VOLUME_KEY_COMMANDS = re.findall(r"`(docker compose exec [^`]+)`, then `([^`]+)`", MANUAL)
NEW_SECRETS = "sh deploy/docker/new-secrets"
ADMIN_PASSWORD_JOBS = {"POSTGRES_PASSWORD": "migrate", "RABBITMQ_PASSWORD": "topology"}

Run = Callable[[str], CompletedProcess[str]]


@pytest.fixture(scope="module")
def checkout(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A checkout with a complete ``.env``."""
    folder = tmp_path_factory.mktemp("checkout")
    for name in ("deploy", "services", "shared"):
        shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(ROOT / "docker-compose.yml", folder)
    (folder / ".env").write_text(OPERATOR_SETTINGS)
    assert make_env(folder / ".env").returncode == 0
    return folder


@pytest.fixture(scope="module")
def run(checkout: Path) -> Iterator[Run]:
    """A function that runs commands on a machine where PostgreSQL and RabbitMQ run but no service has started yet."""
    with Machine() as machine:

        def run(command: str) -> CompletedProcess[str]:
            return machine.run(command, folder=checkout)

        for job in ADMIN_PASSWORD_JOBS.values():
            done = run(f"docker compose run --rm {job}")
            assert done.returncode == 0, done.stderr
        yield run


def generated_secrets(folder: Path) -> set[str]:
    """Return the names of the secrets that ``make-env`` generates."""
    make_env(folder / "drawn")
    return dotenv_values(folder / "drawn").keys() - {"COMPOSE_PROFILES"}


def test_the_manual_has_a_row_for_every_secret(tmp_path: Path) -> None:
    settings = {
        f"{kind.model_config['env_prefix']}{name}".upper()
        for kind in (SuiteSettings(), *(service.settings for service in services()))
        for name in type(kind).model_fields
        if isinstance(getattr(kind, name), SecretStr)
    }
    # The passwords in these URLs are separate settings.
    secrets = {name for name in settings if not name.endswith(("BROKER_URL", "DATABASE_URL"))}
    assert "NOTIFICATIONS_SMTP_URL" in secrets
    rows = re.findall(r"^\| [^|`]*`…?([A-Z_]+)` \|", MANUAL, re.M)
    assert [
        name for name in secrets | generated_secrets(tmp_path) if not name.endswith(tuple(rows))
    ] == []


def assert_a_partial_failure_replaces_only_one_password(run: Run, checkout: Path) -> None:
    before = dotenv_values(checkout / ".env")
    run("docker compose stop rabbitmq")

    assert run(f"{NEW_SECRETS} {' '.join(ADMIN_PASSWORD_JOBS)}").returncode

    half = dotenv_values(checkout / ".env")
    assert {name for name in half if half[name] != before[name]} == {"POSTGRES_PASSWORD"}


def assert_only_the_new_admin_passwords_work(run: Run, before: Mapping[str, str | None]) -> None:
    for name, job in ADMIN_PASSWORD_JOBS.items():
        again = f"docker compose run --rm --no-deps {job}"
        refused = run(f"{name}={before[name]} {again}")
        assert refused.returncode == 1
        assert f"run: {NEW_SECRETS} {name}" in refused.stderr
        assert run(again).returncode == 0


def assert_the_keys_in_volumes_can_be_replaced(run: Run) -> None:
    old_keys = {}
    for exchange, restart in VOLUME_KEY_COMMANDS:
        show = exchange.replace(" rm ", " cat ")
        old_keys[show] = run(show).stdout
        assert old_keys[show]
        assert run(exchange).returncode == run(restart).returncode == 0

    assert run("docker compose up --detach --wait").returncode == 0

    for show, old in old_keys.items():
        assert run(show).stdout not in ("", old)
    assert len(old_keys) == 2


@pytest.mark.deploy
@pytest.mark.timeout(900)  # starts all 14 containers
def test_secrets_can_be_rotated_after_a_partial_failure(
    run: Run, checkout: Path, tmp_path: Path
) -> None:
    before = dotenv_values(checkout / ".env")
    assert_a_partial_failure_replaces_only_one_password(run, checkout)

    run("docker compose up --detach --wait rabbitmq")
    done = run(f"{NEW_SECRETS} && docker compose up --detach --wait")
    assert done.returncode == 0, done.stderr

    after = dotenv_values(checkout / ".env")
    check_replaced(before, after, generated_secrets(tmp_path))
    assert_only_the_new_admin_passwords_work(run, before)

    assert_the_keys_in_volumes_can_be_replaced(run)


def check_replaced(
    before: Mapping[str, str | None], after: Mapping[str, str | None], secrets: set[str]
) -> None:
    """Assert that all passwords were replaced and that each new key was prepended to the old keys."""
    assert {name for name in before if after[name] != before[name]} == secrets
    for name in secrets:
        new, _, old = str(after[name]).partition(",")
        assert len(new) in (44, 64)
        assert old == ("" if name.endswith("PASSWORD") else before[name])


@pytest.mark.deploy
def test_new_secrets_accepts_only_generated_secrets(run: Run, checkout: Path) -> None:
    before = (checkout / ".env").read_bytes()
    for name in ("GONGYUE_OFFICERS", "'.*PASSWORD'", "CASES_AUTHORITY_KEY"):
        refused = run(f"{NEW_SECRETS} POSTGRES_PASSWORD {name}")
        assert (refused.returncode, "is not a secret that" in refused.stderr) == (1, True)
    assert (checkout / ".env").read_bytes() == before


@pytest.mark.deploy
def test_passwords_of_external_servers_are_not_rotated(tmp_path: Path) -> None:
    shutil.copytree(ROOT / "deploy" / "docker", tmp_path / "deploy" / "docker")
    shutil.copy(ROOT / "docker-compose.yml", tmp_path)
    own = [f"{s.name.upper()}_DATABASE_URL=postgresql+asyncpg://db/{s.name}" for s in services()]
    file = tmp_path / ".env"
    file.write_text("\n".join([OPERATOR_SETTINGS, *own, "GONGYUE_BROKER_URL=amqps://mq/gongyue"]))
    assert make_env(file).returncode == 0
    before = dotenv_values(file)
    with Machine() as machine:  # Compose exits immediately: this checkout has nothing to build
        machine.run(NEW_SECRETS, folder=tmp_path)
    keys = {"CASES_RECEIPT_KEY", "NOTIFICATIONS_LOG_KEYS", "NOTIFICATIONS_WEBHOOK_KEYS"}
    check_replaced(before, dotenv_values(file), keys)

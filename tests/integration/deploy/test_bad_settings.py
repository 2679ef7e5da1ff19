"""Invalid settings are rejected at startup instead of failing on first use."""

import re
import socket
import subprocess
import sys
import traceback
from pathlib import Path

import pytest
from typer.testing import CliRunner

from deploy.cli import app
from services.cases.settings import CasesSettings
from services.notifications.settings import NotificationsSettings
from shared.settings import ServiceSettings, SuiteSettings, parse_smtp_url, settings_error_messages
from tests.architecture.source_code import ROOT

pytestmark = pytest.mark.slow

SECRET = "5ecret"

BAD = [
    (SuiteSettings, "GONGYUE_ZONE", "Asia/Shangri-La"),
    (SuiteSettings, "GONGYUE_ZONE", "Asia"),
    (SuiteSettings, "GONGYUE_PUBLIC_URL", "gongyue.example"),
    (SuiteSettings, "GONGYUE_JWKS_URL", "https://"),
    (SuiteSettings, "GONGYUE_TRACES_URL", "collector:4318"),
    (SuiteSettings, "GONGYUE_SERVICES", "membership cases"),
    (SuiteSettings, "GONGYUE_BROKER_URL", f"http://user:{SECRET}@rabbitmq/"),
    *(
        (SuiteSettings, "GONGYUE_BROKER_URL", f"amqp://user:{password}@rabbitmq/")
        for password in (f"{SECRET}#1", f"1#{SECRET}", f"1/{SECRET}", f"1?{SECRET}")
    ),
    (NotificationsSettings, "NOTIFICATIONS_DATABASE_URL", f"mysql://user:{SECRET}@host/db"),
    (CasesSettings, "CASES_DATABASE_URL", f"postgresql+asyncpg://user:a@{SECRET}@host/db"),
    (CasesSettings, "CASES_DATABASE_URL", SECRET),
    (CasesSettings, "CASES_AUTHORITY_KEY", "abc"),
    (CasesSettings, "CASES_RECEIPT_KEY", SECRET),
    (CasesSettings, "CASES_RECEIPT_KEY", SECRET.encode().hex()),
    *(
        (NotificationsSettings, "NOTIFICATIONS_SMTP_URL", f"smtps://user:{password}@host:465")
        for password in (f"{SECRET}#1", f"1#{SECRET}", f"{SECRET}/1", f"1/{SECRET}", f"1?{SECRET}")
    ),
    (NotificationsSettings, "NOTIFICATIONS_SMTP_URL", f"smtps://user:a@b#{SECRET}@host:465"),
    (NotificationsSettings, "NOTIFICATIONS_SMTP_URL", f"host:{SECRET}"),
    (NotificationsSettings, "NOTIFICATIONS_WEBHOOK_KEYS", SECRET),
    (NotificationsSettings, "NOTIFICATIONS_WEBHOOK_NETWORKS", '["10.20.0.0/99"]'),
    (NotificationsSettings, "NOTIFICATIONS_WEBHOOK_NETWORKS", "10.20.0.0/16"),
    (NotificationsSettings, "NOTIFICATIONS_WEBHOOK_PORTS", "443"),
    (NotificationsSettings, "NOTIFICATIONS_WEBHOOK_PROXY", f"user:{SECRET}@proxy.example:3128"),
    (NotificationsSettings, "NOTIFICATIONS_WEBHOOK_PROXY", "proxy.example"),
]


@pytest.mark.parametrize(("settings", "variable", "value"), BAD)
def test_invalid_setting_error_names_the_variable_and_hides_secrets(
    settings: type[SuiteSettings | ServiceSettings],
    variable: str,
    value: str,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
    monkeypatch.setenv(variable, value)
    with pytest.raises(ValueError) as refusal:  # noqa: PT011 - pydantic has two kinds
        settings()
    (reason,) = settings_error_messages(refusal.value)
    assert reason.startswith(f"{variable}: ")
    assert re.search("must be|should be|does not appear to be", reason)
    assert SECRET not in reason + "".join(traceback.format_exception(refusal.value))


@pytest.mark.parametrize("password", ["a@b", "100%", "a%23%2F%3F%40%25", "密码"])
def test_smtp_url_accepts_passwords_with_special_characters(password: str) -> None:
    server = parse_smtp_url(f"smtps://user:{password}@host:465")
    assert (server["hostname"], server["port"]) == ("host", 465)
    assert server["password"] == password.replace("%23%2F%3F%40%25", "#/?@%")


@pytest.mark.deploy
@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("NOTIFICATIONS_SMTP_URL", f"smtps://user:{SECRET}#1@host:465"),
        ("NOTIFICATIONS_DATABASE_URL", f"mysql://{SECRET}"),
        ("GONGYUE_BROKER_URL", f"amqp://user:{SECRET}/@host"),
        ("GONGYUE_BROKER_URL", ""),
        ("GONGYUE_CA_FILE", "/nowhere.pem"),
    ],
    ids=[
        "unescaped # in password",
        "not PostgreSQL",
        "unescaped / in password",
        "empty",
        "missing file",
    ],
)
def test_a_bad_setting_prevents_the_start_and_is_named_without_revealing_secrets(
    variable: str, value: str
) -> None:
    # If the service does start, it can only connect to this closed port.
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        settings = {
            "NOTIFICATIONS_DATABASE_URL": f"postgresql+asyncpg://{address}/none",
            "GONGYUE_BROKER_URL": f"amqp://{address}/",
            "GONGYUE_JWKS_URL": f"http://{address}/",
            "NOTIFICATIONS_MAIL_FROM": "office@association.example",
        }

        started = subprocess.run(
            [sys.executable, "-m", "services.notifications", "--parts=api", "--port=0"],
            cwd=ROOT,
            env={**settings, variable: value},
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    assert started.returncode == 1
    assert started.stderr.startswith(f"gongyue does not start: {variable}")
    assert len(started.stderr.splitlines()) == 1
    assert SECRET not in started.stderr + started.stdout


@pytest.mark.parametrize("command", ["issuer", "hub", "migrate", "topology", "backup new.zip"])
def test_a_command_names_a_bad_setting_without_a_traceback(
    command: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    ended = CliRunner().invoke(app, command, env={"GONGYUE_ZONE": "Asia/Shangri-La"})
    assert isinstance(ended.exception, SystemExit)
    assert re.fullmatch(r"[\w ]+: GONGYUE_ZONE: .*\n", ended.output)

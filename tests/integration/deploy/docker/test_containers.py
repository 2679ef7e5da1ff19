"""Run the commands of ``docs/operations/containers.md`` verbatim: installation, first sign-in, backup and restore.

This verifies that each container in ``docker-compose.yml`` starts with the settings that Compose gives it.
"""

import asyncio
import json
import re
import shutil
from collections.abc import Awaitable, Callable, Iterator
from pathlib import Path

import httpx
import jwt
import pytest
from pyotp import TOTP

from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from tests.architecture.source_code import ROOT
from tests.support.containers import Machine
from tests.support.containers.proxy import TlsProxy
from tests.support.notifications.mailbox import Mailbox, mailbox

URL = "https://gongyue.association.cn"
MAIL_HOST = "mail.association.cn"
SETTINGS = {
    "GONGYUE_PUBLIC_URL": URL,
    "GONGYUE_OFFICERS": "li@association.cn secretary registrar, wang@association.cn registrar",
    "NOTIFICATIONS_SMTP_URL": f"smtp://{MAIL_HOST}:25",
    "NOTIFICATIONS_MAIL_FROM": "office@association.cn",
    "CASES_AUTHORITY_KEY": "ab" * 32,
}
MANUAL = (ROOT / "docs/operations/containers.md").read_text(encoding="utf-8")
COPY, FILL, START, CHECK = re.findall(r"```sh\n(.*?)```", MANUAL, re.DOTALL)[0].splitlines()
(CRONTAB,) = re.findall(r"```text\n(30 2 .*)\n```", MANUAL)
(SAVE_KEYS,) = re.findall(r"^.* issuer tar --create .*$", MANUAL, re.MULTILINE)
(RESTORE,) = re.findall(r"```sh\n([^`]* gongyue restore [^`]*)```", MANUAL)

pytestmark = [pytest.mark.deploy, pytest.mark.timeout(900)]
"""The timeout is long because the first test starts all 14 containers, possibly on a busy machine."""


@pytest.fixture(scope="module")
def checkout(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A temporary copy of the files that a deployment needs."""
    folder = tmp_path_factory.mktemp("checkout")
    for name in ("deploy", "services", "shared"):
        shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(ROOT / "docker-compose.yml", folder)
    shutil.copy(ROOT / ".env.example", folder)
    return folder


@pytest.fixture(scope="module")
def machine(checkout: Path) -> Iterator[Machine]:
    """A machine on which all containers have been started and are healthy."""
    with Machine() as machine:
        assert machine.run(COPY, folder=checkout).returncode == 0
        fill_in(checkout / ".env")
        started = machine.run(f"{FILL}\n{START}", folder=checkout)
        assert started.returncode == 0, started.stderr
        yield machine


def fill_in(file: Path) -> None:
    """Write ``SETTINGS`` into the ``.env`` file."""
    text = file.read_text(encoding="utf-8")
    for name, value in SETTINGS.items():
        assert f"\n{name}=\n" in text
        text = text.replace(f"\n{name}=\n", f"\n{name}='{value}'\n")
    file.write_text(text, encoding="utf-8")


def as_cron_runs(line: str) -> str:
    """Return the command that cron runs for a crontab line. An unescaped ``%`` ends the command."""
    command = line.split(maxsplit=5)[5]
    return re.split(r"(?<!\\)%", command)[0].replace(r"\%", "%")


def health(machine: Machine, checkout: Path) -> dict[str, str]:
    """Return the health status or exit code of each container."""
    shown = machine.run("docker compose ps --all --format json", folder=checkout).stdout
    return {
        line["Service"]: line["Health"]
        if line["State"] == "running"
        else f"exited with {line['ExitCode']}"
        for line in map(json.loads, shown.splitlines())
    }


async def sign_in(
    machine: Machine, mails: Mailbox, officer: str, app: TOTP | None = None
) -> tuple[list[str], TOTP]:
    """Sign in with the authenticator ``app``, or set up a new one. Return the token's roles and the authenticator."""
    proxy = TlsProxy(machine.forward_port(8000))
    async with httpx.AsyncClient(
        transport=proxy, base_url=URL, follow_redirects=True, timeout=60
    ) as visitor:
        form = (await visitor.get("/sign-in?to=/livez")).url
        await visitor.post(form, data={"address": officer})
        code = mails.latest_code(officer)
        page = await visitor.post(form, data={"code": code})
        secrets = re.findall("<code>([A-Z2-7]{32})</code>", page.text)
        assert len(secrets) == (app is None), "only the first sign-in sets up an app"
        app = app or TOTP(secrets[0])
        await visitor.post(form, data={"number": app.now()})
        return jwt.decode(
            visitor.cookies[ACCESS_TOKEN_COOKIE], options={"verify_signature": False}
        )["roles"], app


def test_every_container_is_healthy(machine: Machine, checkout: Path) -> None:
    found = health(machine, checkout)
    assert {"issuer", "gateway", "hub"} <= found.keys()
    others = {name: state for name, state in found.items() if state != "healthy"}
    assert others == {"migrate": "exited with 0", "topology": "exited with 0"}


async def test_check_passes_and_the_first_officer_can_sign_in(
    machine: Machine, checkout: Path
) -> None:
    async with mailbox(listener=machine.listen(MAIL_HOST, 25)) as mails:
        checked = await asyncio.to_thread(machine.run, CHECK, folder=checkout)
        assert checked.returncode == 0, checked.stdout
        roles, _ = await sign_in(machine, mails, "li@association.cn")
        assert roles == ["registrar", "secretary"]


async def assert_other_users_cannot_read_the_secrets(run: Callable[[str], Awaitable[str]]) -> None:
    readable = await run("find .env sign-in.tar /srv/backups -type f -perm /o+r")
    assert readable == "", "all can read secrets"
    assert "sign-in" not in await run("ls /srv/backups"), "the keys go off-site with the backups"


async def test_the_cron_backup_is_private_and_officers_can_sign_in_after_it_is_restored(
    machine: Machine, checkout: Path
) -> None:
    async def run(command: str, folder: Path = checkout) -> str:
        done = await asyncio.to_thread(machine.run, f"set -e\n{command}", folder=folder)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    async with mailbox(listener=machine.listen(MAIL_HOST, 25)) as mails:
        _, app = await sign_in(machine, mails, "wang@association.cn")
        await run(f"ln -s {checkout} /srv/gongyue")
        await run(as_cron_runs(CRONTAB), Path("/"))
        await run(SAVE_KEYS)
        await assert_other_users_cannot_read_the_secrets(run)

        (backup,) = re.findall(r"20\d\d-\d\d-\d\d\.zip", await run("ls /srv/backups"))
        await run("docker compose down --volumes")
        await run(RESTORE.replace("2026-12-21.zip", backup))

        roles, _ = await sign_in(machine, mails, "wang@association.cn", app)
        assert roles == ["registrar"]


@pytest.mark.soak
def test_all_containers_recover_after_a_power_cut(machine: Machine, checkout: Path) -> None:
    """After a power cut, Docker starts all containers at once and ignores the order in the compose file."""
    running = "$(docker compose ps | cut -f 2)"
    cut = f"all={running} && docker compose kill $all && docker compose restart $all"
    assert machine.run(cut, folder=checkout).returncode == 0
    wait = "while docker compose ps | grep -qv '\thealthy'; do sleep 1; done"
    machine.run(wait, folder=checkout, timeout=600)
    assert set(health(machine, checkout).values()) == {"healthy", "exited with 0"}


async def test_excel_export_works_in_read_only_containers(machine: Machine) -> None:
    async with httpx.AsyncClient(
        transport=TlsProxy(machine.forward_port(8000)), timeout=60
    ) as visitor:
        # Served by the hub and by a service.
        for path in ("/zh/members.xlsx", "/files/members.xlsx"):
            assert (await visitor.get(URL + path)).content.startswith(b"PK"), path


def test_check_reports_unreachable_pages(machine: Machine, checkout: Path) -> None:
    machine.run("docker compose stop gateway", folder=checkout, check=True)
    checked = machine.run(CHECK, folder=checkout)
    machine.run("docker compose up --detach --wait gateway", folder=checkout, check=True)
    assert "✗ pages: the list of members does not open" in checked.stdout


def test_container_fails_to_start_with_an_invalid_setting(machine: Machine, checkout: Path) -> None:
    command = "NOTIFICATIONS_SMTP_URL=mail docker compose up --detach --wait --no-deps issuer"
    refused = machine.run(command, folder=checkout)
    assert refused.returncode == 1
    assert "must be like smtps://user:password@host:465" in refused.stderr


@pytest.mark.soak
@pytest.mark.timeout(1800)
def test_demo_runs_to_completion(checkout: Path, tmp_path: Path) -> None:
    folder = tmp_path / "demonstration"
    shutil.copytree(checkout, folder, ignore=shutil.ignore_patterns(".env"))
    command = "sh deploy/docker/make-env demo && docker compose up --detach --build"
    with Machine() as machine:
        started = machine.run(command, folder=folder)
        assert started.returncode == 0, started.stderr
        machine.run("while docker compose ps | grep demo; do sleep 5; done", folder=folder)
        shown = machine.run("docker compose ps --all --format json", folder=folder).stdout
        text = machine.run("docker compose logs demo", folder=folder).stdout
        codes = {line["Service"]: line["ExitCode"] for line in map(json.loads, shown.splitlines())}
        assert codes["demo"] == 0, text

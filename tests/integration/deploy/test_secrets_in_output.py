"""No command prints a secret from the settings when a server refuses it or is down."""

import asyncio
import subprocess
import sys

import pytest
from starlette.responses import PlainTextResponse

from deploy.postgres.server import EmbeddedPostgres
from shared.settings import SERVICE_NAMES
from tests.architecture.source_code import ROOT
from tests.support.deployment.released_backups import RELEASED_BACKUPS
from tests.support.notifications.mailbox import mailbox
from tests.support.ports import free_port
from tests.support.sockets import listening

pytestmark = [pytest.mark.slow, pytest.mark.rabbit, pytest.mark.asyncio(loop_scope="module")]

SECRET = "s3cr3t-0f-the-0perator"
COMMANDS = [
    "check",
    "topology",
    "migrate",
    "migrate --pending",
    "backup backup.zip",
    f"restore {RELEASED_BACKUPS[-1]}",
    "recover --yes",
    "repeat-deletions deletions.jsonl",
]


@pytest.fixture(scope="module")
def database_port():
    with EmbeddedPostgres(durable=False, tcp=True) as postgres:
        yield int(postgres.tcp_url().rpartition(":")[2].partition("/")[0])


def settings_for(database, broker, management, mail):
    """Return settings for the servers on these ports, with passwords that none accepts."""
    login = f"operator:{SECRET}@127.0.0.1"
    return {
        **{
            f"{name.upper()}_DATABASE_URL": f"postgresql://{login}:{database}/{name}"
            for name in SERVICE_NAMES
        },
        **{f"{name.upper()}_BROKER_PASSWORD": SECRET for name in SERVICE_NAMES},
        "GONGYUE_DATABASE_ADMINISTRATOR_URL": f"postgresql://{login}:{database}/postgres",
        "GONGYUE_BROKER_URL": f"amqp://{login}:{broker}/",
        "GONGYUE_BROKER_MANAGEMENT_URL": f"http://{login}:{management}",
        "GONGYUE_JWKS_URL": f"http://127.0.0.1:{management}/keys",
        "NOTIFICATIONS_SMTP_URL": f"smtp://{login}:{mail}",
        "NOTIFICATIONS_MAIL_FROM": "office@association.example",
    }


async def output_of(command, settings, folder):
    (folder / "deletions.jsonl").touch()
    process = await asyncio.create_subprocess_exec(
        sys.executable,
        "-m",
        "deploy.cli",
        *command.split(),
        cwd=folder,
        env={"PYTHONPATH": str(ROOT), "COLUMNS": "500", **settings},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )
    output, _ = await process.communicate()
    return output.decode()


@pytest.mark.parametrize("command", COMMANDS, ids=lambda command: command.split()[0])
async def test_no_secret_is_printed(command, database_port, rabbit, tmp_path):
    async with listening(PlainTextResponse("", 401)) as management, mailbox() as mail:
        broker_port = rabbit.address.rpartition(":")[2]
        mail_port = mail.url.rpartition(":")[2]
        refusing = settings_for(database_port, broker_port, management.port, mail_port)
        down = settings_for(*(free_port() for _ in range(4)))

        outputs = await asyncio.gather(
            *(output_of(command, settings, tmp_path) for settings in (refusing, down))
        )

    assert all(outputs)
    assert [output for output in outputs if SECRET in output] == []

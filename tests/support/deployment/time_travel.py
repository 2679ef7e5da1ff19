"""Takes a database back in time, and runs the operator's commands on the services' databases."""

import asyncio

from typer.testing import CliRunner, Result

from deploy.cli import app
from shared.settings import SERVICE_NAMES
from tests.support.ports import free_port
from tests.support.postgres import TestPostgres


def save_copy(postgres: TestPostgres, service: str) -> None:
    """Copy the database of a stopped service."""
    postgres.server.drop_databases([f"earlier_{service}"])
    postgres.server.create_database(f"earlier_{service}", owner=service, template=service)


def go_back(postgres: TestPostgres, service: str) -> None:
    """Replace a database with its copy, and end its connections, as a failover to a lagging replica does."""
    postgres.server.drop_databases([service])
    postgres.server.create_database(service, owner=service, template=f"earlier_{service}")


class Operator:
    """Runs ``gongyue`` commands. Without ``broker_url``, they are those of an installation in one process."""

    def __init__(self, postgres: TestPostgres, broker_url: str = "") -> None:
        self.settings = {
            f"{name.upper()}_DATABASE_URL": postgres.server.url(name, name)
            for name in SERVICE_NAMES
        }
        self.settings["GONGYUE_BROKER_URL"] = broker_url
        self.settings["GONGYUE_JWKS_URL"] = f"http://127.0.0.1:{free_port()}/keys"

    async def run(self, command: str, answer: str = "") -> Result:
        return await asyncio.to_thread(
            CliRunner().invoke, app, command, input=answer, env=self.settings
        )

    async def check_events(self) -> str:
        """Return the line of ``gongyue check`` that compares the databases."""
        output = (await self.run("check")).output
        return next(line for line in output.splitlines() if line[2:].startswith("events:"))

    async def assert_agreement(self) -> None:
        line = await self.check_events()
        assert line.startswith("✓"), line

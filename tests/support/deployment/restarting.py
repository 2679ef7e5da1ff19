"""Runs the suite on databases that outlive it, so that a test can back them up, restore them and start again."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from deploy.demo.caller import Caller
from deploy.trial.suite import SERVICES, EmbeddedSuite, prepare, serving
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.postgres import TestPostgres


@asynccontextmanager
async def running(postgres: TestPostgres, keys: Path) -> AsyncIterator[tuple[Suite, EmbeddedSuite]]:
    """Run the suite on the existing databases."""
    made = await asyncio.to_thread(prepare, postgres.server, port=0, keys=keys)
    async with serving(made), made.client() as http:

        async def advance(days: int) -> None:
            token = made.issuer.token(sub="dev:operator", roles=[Role.OPERATOR])
            await Caller(http, token).post("/v1/test-clock", {"days": days})

        yield Suite(http, made.issuer, advance), made


def urls_of(postgres: TestPostgres) -> dict[str, str]:
    return {name: postgres.server.url(name, name) for name in SERVICES}


def command_settings(postgres: TestPostgres) -> dict[str, str]:
    """Return the environment in which the ``gongyue`` command finds these databases."""
    urls = {f"{name.upper()}_DATABASE_URL": url for name, url in urls_of(postgres).items()}
    urls["GONGYUE_DATABASE_ADMINISTRATOR_URL"] = postgres.server.url().replace("+asyncpg", "")
    return urls

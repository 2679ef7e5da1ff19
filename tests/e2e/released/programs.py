"""Runs the commands and the services of a release."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

import httpx

from deploy.issuer import DevelopmentIssuer
from shared.service.declaration import Service
from shared.settings import OWN_ISSUER
from tests.support.deployment.commands import python_in
from tests.support.deployment.topologies import PathRoutingTransport, ServiceProcess, serving_jwks
from tests.support.suite import SUITE

NO_BROKER = "amqp://127.0.0.1:1/"


def database_urls(services: Sequence[Service]) -> dict[str, str]:
    """Return the environment variables with the database URLs of ``services``."""
    return {
        f"{s.name.upper()}_DATABASE_URL": s.settings.database_url.get_secret_value()
        for s in services
    }


async def gongyue(
    code: Path, services: Sequence[Service], *arguments: str | Path
) -> tuple[int, str]:
    """Run the release's command ``gongyue`` on the databases of ``services``."""
    return await python_in(code, "-m", "deploy.cli", *arguments, **database_urls(services))


@asynccontextmanager
async def serving_release(
    code: Path,
    services: Sequence[Service],
    issuer: DevelopmentIssuer,
) -> AsyncIterator[httpx.AsyncClient]:
    """Run the release's APIs on the databases of ``services``, and yield a client."""
    own = {"GONGYUE_ISSUER": OWN_ISSUER, "GONGYUE_PUBLIC_URL": SUITE.public_url}
    async with serving_jwks(issuer) as keys, AsyncExitStack() as stack:
        processes, ports = [], {}
        for service in services:
            log = code / f"{service.name}.log"
            process = ServiceProcess(
                service, keys, NO_BROKER, "--parts", "api", settings=own, log=log
            )
            process.folder, process.probe = code, "/livez"
            stack.push_async_exit(process)
            processes.append(process)
            ports |= dict.fromkeys([*service.paths, service.name], process.port)
        await asyncio.gather(*(process.start() for process in processes))
        yield await stack.enter_async_context(
            httpx.AsyncClient(
                transport=PathRoutingTransport(ports), base_url=SUITE.public_url, timeout=60
            )
        )

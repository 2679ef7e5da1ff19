"""Uploads of large documents: memory use and interrupted uploads."""

import asyncio
import hashlib
import os
from collections.abc import AsyncIterator

import httpx
import pytest
from sqlalchemy import text

from deploy.demo.caller import Caller
from deploy.issuer import DevelopmentIssuer
from shared.db.database import Database
from shared.service.declaration import Service
from tests.support.deployment.topologies import ServiceProcess, serving_jwks
from tests.support.postgres import ZONE
from tests.support.suite import ISSUER

pytestmark = pytest.mark.soak

SIZE, UPLOADS, AT_ONCE = 20 * 1024**2, 8, 4
MAX_MEMORY_GROWTH = 20 * 1024**2


async def assert_concurrent_uploads_use_little_memory(
    person: Caller, process: ServiceProcess, content: bytes
) -> None:
    await person.post("/v1/documents", content=content[:1024], expect=201)
    before, waiting = process.peak_memory, iter(range(UPLOADS))

    async def upload() -> None:
        for _ in waiting:
            document = await person.post("/v1/documents", content=content, expect=201)
            assert document["sha256"] == hashlib.sha256(content).hexdigest()

    await asyncio.gather(*(upload() for _ in range(AT_ONCE)))

    assert process.peak_memory - before < MAX_MEMORY_GROWTH


async def assert_an_interrupted_upload_stores_nothing(
    person: Caller, service: Service, content: bytes
) -> None:
    stored = await _documents(service)

    with pytest.raises(httpx.RemoteProtocolError):
        await person.post("/v1/documents", content=_interrupted_upload(content))

    assert await _documents(service) == stored


@pytest.mark.timeout(300)
async def test_large_uploads_waste_neither_memory_nor_storage(service: Service) -> None:
    issuer = DevelopmentIssuer(None, issuer=ISSUER, environment="development")
    content = os.urandom(SIZE)
    async with (
        serving_jwks(issuer) as jwks_url,
        ServiceProcess(service, jwks_url, "amqp://unused.invalid", "--parts=api") as process,
        httpx.AsyncClient(base_url=f"http://127.0.0.1:{process.port}", timeout=120) as http,
    ):
        person = Caller(http, issuer.token(sub="person"))

        await assert_concurrent_uploads_use_little_memory(person, process, content)
        await assert_an_interrupted_upload_stores_nothing(person, service, content)


async def _interrupted_upload(content: bytes) -> AsyncIterator[bytes]:
    yield content[:100_000]
    raise httpx.RemoteProtocolError("the client disconnected")


async def _documents(service: Service) -> int:
    database = Database(service.settings.database_url.get_secret_value(), zone=ZONE)
    async with database.begin() as tx:
        count: int = await tx.value(text("SELECT count(*) FROM documents"))
    await database.close()
    return count

"""Fixtures: the cases service with a key pair of the supervising authority."""

import asyncio
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from pydantic import SecretStr

from deploy.oversight import public_key_hex
from services.cases.service import cases
from services.cases.settings import CasesSettings
from shared.db.migration_runner import upgrade
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from tests.support.postgres import TestPostgres
from tests.support.suite import SUITE, RunningApp, running


@pytest.fixture
def authority_key() -> X25519PrivateKey:
    """The private key of the authority."""
    return X25519PrivateKey.generate()


@pytest_asyncio.fixture(loop_scope="session")
async def app(postgres: TestPostgres, authority_key: X25519PrivateKey) -> AsyncIterator[RunningApp]:
    """The API without the background workers."""
    migrations = cases(suite=SUITE).migrations
    url = await asyncio.to_thread(postgres.clone, "cases", lambda url: upgrade(url, migrations))
    settings = CasesSettings(
        database_url=SecretStr(url), authority_key=public_key_hex(authority_key)
    )
    async with running(cases(settings, SUITE), MemoryBus(), parts={ServicePart.API}) as app:
        yield app

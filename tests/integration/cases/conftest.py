"""Fixtures: the cases service on a fresh database, with a made-up register and convention."""

from collections.abc import AsyncIterator

import pytest

from services.cases.service import cases
from services.cases.settings import CasesSettings
from shared.messaging.memory import MemoryBus
from shared.service import Part, Service
from tests.support.case_office import CaseOffice
from tests.support.case_pages import CasePages, pages_of
from tests.support.office import migrated_service
from tests.support.postgres import TestPostgres
from tests.support.suite import running


@pytest.fixture
async def service(postgres: TestPostgres) -> Service:
    """The cases service with a migrated database."""
    return await migrated_service(postgres, cases, CasesSettings)


@pytest.fixture
async def office(service: Service) -> AsyncIterator[CaseOffice]:
    """The running API. Tests call the timers themselves."""
    async with running(service, MemoryBus(), parts={Part.API}) as app:
        yield await CaseOffice.create(app, service)


@pytest.fixture
async def pages(office: CaseOffice) -> AsyncIterator[CasePages]:
    """A client for the portal pages, backed by this API."""
    async with pages_of(office) as found:
        yield found

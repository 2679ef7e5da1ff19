"""A service that is installed later receives all versions of the convention and the newest rulebook."""

import asyncio
from dataclasses import replace

import pytest
from pydantic import SecretStr

from services.cases.service import cases
from services.cases.settings import CasesSettings
from services.cases.violations.store import list_convention_versions
from shared.kernel.ratio import Ratio
from shared.messaging.memory import MemoryBus
from shared.service.declaration import Service
from shared.stores.rulebook.rulebooks import newest_rulebook
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.convention_changes import ADOPTION_CHANGE, IMPORTS, INITIATIVE_CHANGE
from tests.support.amendments.office import AmendmentsOffice, a_draft
from tests.support.eventually import eventually
from tests.support.messaging.retention import delete_old_events
from tests.support.postgres import TestPostgres, create_tables
from tests.support.suite import SUITE, running

pytestmark = pytest.mark.slow

ALONE = SUITE.model_copy(update={"services": frozenset({"amendments"})})


async def test_a_service_that_is_installed_later_receives_all_versions_and_the_rulebook(
    service: Service, postgres: TestPostgres
) -> None:
    tables = cases(suite=SUITE).tables
    url = await asyncio.to_thread(
        postgres.clone, "later_cases", lambda url: create_tables(url, tables)
    )
    later = cases(CasesSettings(database_url=SecretStr(url)), SUITE)
    bus = MemoryBus()
    async with running(replace(service, suite=ALONE), bus) as app:
        async with app.database.begin() as tx:
            office = AmendmentsOffice(app, service, tx.now)
        await office.secretary.post(IMPORTS, convention_import_body(), expect=201)
        await office.members(1)
        draft = a_draft("art_27", rule_changes=[ADOPTION_CHANGE, INITIATIVE_CHANGE])
        await office.promulgate(await office.adopt(draft))
        await delete_old_events(app.database)
        async with running(later, bus) as newcomer:

            async def knows_both() -> bool:
                async with newcomer.database.begin() as tx:
                    versions = [v.number for v in await list_convention_versions(tx)]
                    rulebook = await newest_rulebook(tx)
                return versions == [1, 2] and rulebook.ratio("amendment.adoption") == Ratio(3, 4)

            await eventually(knows_both)

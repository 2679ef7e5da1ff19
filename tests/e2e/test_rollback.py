"""Rolling back to the previous minor version and upgrading again, as in docs/operations/containers.md, loses and
duplicates no notification.
"""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

import httpx
import pytest

from deploy.demo.caller import Caller
from deploy.trial.broker import RabbitNode
from shared.contracts.membership import ApplicationWaits
from shared.messaging.rabbit import RabbitBus
from shared.service.declaration import Service
from tests.support.deployment.releases import PREVIOUS_MINOR, extract_release, older_in_soak
from tests.support.deployment.topologies import (
    ServiceProcess,
    configured_services,
    migrate_databases,
    serving_jwks,
)
from tests.support.eventually import eventually
from tests.support.membership.office import Unit, an_application
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.unsettled_events import COUNT_UNSETTLED_EVENTS
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.suite import RunningApp, issuer, running, token

pytestmark = pytest.mark.rabbit

PUBLISHED = f"SELECT event_id FROM outgoing_events WHERE type = '{ApplicationWaits.type}'"
NOTIFIED = f"SELECT occasion FROM notices WHERE kind = '{ApplicationWaits.type}'"
IN_DOUBT = f"SELECT event_id FROM incoming_events WHERE type = '{ApplicationWaits.type}' AND is_understood IS NOT TRUE"


class Association:
    """Test driver for the membership and notifications services, which submits applications and inspects their
    databases.
    """

    def __init__(self, membership: Service, notifications: Service, broker: str) -> None:
        self.membership, self.notifications = membership, notifications
        self._broker = broker
        self.applied = 0

    async def rows(self, service: Service, query: str) -> list[str]:
        """Run a query in the service's database and return the first column."""
        url = service.settings.database_url.get_secret_value()
        async with raw_connection(url) as db:
            return [row[0] for row in await db.fetch(query)]

    @asynccontextmanager
    async def running(self, service: Service) -> AsyncIterator[RunningApp]:
        """Run the current code of ``service`` for the duration of the block."""
        bus = RabbitBus(self._broker)
        async with running(service, bus) as app:
            yield app
        await bus.close()

    async def apply(self, http: httpx.AsyncClient) -> None:
        """Submit a new application and wait until both services have processed all events."""
        self.applied += 1
        unit = Unit(self.applied, f"第{self.applied}公司")
        caller = Caller(http, token(unit.liaison))
        await caller.post("/v1/applications", an_application(unit), expect=201)
        await eventually(self._is_settled)

    async def missed(self) -> int:
        """Return the number of published events without a notice. Fail if an event has two notices."""
        announced = await self.rows(self.membership, PUBLISHED)
        notified = await self.rows(self.notifications, NOTIFIED)
        assert len(notified) == len(set(notified))
        return len(set(announced).difference(notified))

    async def _is_settled(self) -> bool:
        received = f"SELECT event_id FROM incoming_events WHERE type = '{ApplicationWaits.type}'"
        announced = await self.rows(self.membership, PUBLISHED)
        return (
            set(announced) == set(await self.rows(self.notifications, received))
            and await self.rows(self.membership, COUNT_UNSETTLED_EVENTS) == [0]
            and await self.rows(self.notifications, COUNT_UNSETTLED_EVENTS) == [0]
        )


@pytest.mark.parametrize("revision", older_in_soak(PREVIOUS_MINOR))
async def test_each_application_is_notified_exactly_once_across_a_rollback(
    revision: str, postgres: TestPostgres, rabbit: RabbitNode, tmp_path: Path
) -> None:
    """The services are rolled back one at a time, without running the released commit's migrations."""
    code = await asyncio.to_thread(extract_release, revision, tmp_path / "earlier")
    async with serving_jwks(issuer) as keys, AsyncExitStack() as earlier:
        membership, _, _, notifications = configured_services(postgres, rabbit, keys)
        both = (membership, notifications)
        await asyncio.to_thread(migrate_databases, postgres, both)
        await fresh_topology(rabbit.url, [service.name for service in both])
        association = Association(*both, rabbit.url)

        async def go_back(service: Service) -> str:
            process = ServiceProcess(service, keys, rabbit.url)
            process.folder = code
            await earlier.enter_async_context(process)
            return f"http://127.0.0.1:{process.port}"

        async with association.running(membership) as app:
            async with association.running(notifications):
                await association.apply(app.http)
            await go_back(notifications)
            await association.apply(app.http)
        async with httpx.AsyncClient(base_url=await go_back(membership), trust_env=False) as http:
            await association.apply(http)
        assert await association.missed() == 0

        await earlier.aclose()  # upgrade again
        async with association.running(membership) as app, association.running(notifications):
            await association.apply(app.http)

            async def is_certain() -> bool:
                """Check that no event is left that the earlier release may have skipped."""
                return await association.rows(notifications, IN_DOUBT) == []

            await eventually(is_certain)
        assert await association.missed() == 0

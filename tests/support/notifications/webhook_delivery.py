"""Delivers webhooks to receivers on this machine."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import pytest
from pydantic import SecretStr
from sqlalchemy import text

from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.delivery.outbound.webhooks import WebhookChannel
from services.notifications.delivery.usecases.deliverer import Deliverer
from services.notifications.notices.domain.attempt import ATTEMPT_TIMEOUT
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.db.database import Database
from shared.service.declaration import Service
from tests.support.notifications.endpoints import create_endpoints
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.notifications.webhook_receiver import Receiver
from tests.support.suite import SUITE

WEBHOOK_KEYS = "a2V5IGZvciB0aGUgdGVzdHMgb2YgZGVsaXZlcmluZy4="


@pytest.fixture
def service(service: Service) -> Service:
    """The notifications service, configured to allow webhooks to loopback addresses over plain HTTP."""
    settings = NotificationsSettings(
        database_url=service.settings.database_url,
        pool_size=20,
        webhook_keys=SecretStr(WEBHOOK_KEYS),
        webhook_plain_http=True,
        webhook_ports=frozenset(),
        webhook_networks=("127.0.0.0/8",),
    )
    return notifications(settings, SUITE)


async def members_with_endpoints(
    office: NotificationsOffice, count: int, receiver: Receiver
) -> dict[str, bytes]:
    """Add ``count`` members, each with an active endpoint whose path is the member's id.

    Returns the endpoints' secrets by member id.
    """
    units = [office.register.accede() for _ in range(count)]
    await office.sync_roster()
    urls = {unit: receiver.url(unit) for unit in units}
    return await create_endpoints(office.database, settings_of(office).keyring, urls)


def deliverer(
    office: NotificationsOffice,
    *,
    deadline_seconds: float = ATTEMPT_TIMEOUT.total_seconds(),
    **options: Any,
) -> Deliverer:
    """A webhook deliverer that runs in the test's process."""
    settings = settings_of(office)
    sender = WebhookHttpClient(
        Resolver(allowed=settings.allowed_networks), deadline_seconds=deadline_seconds
    )
    return Deliverer(
        office.database,
        WebhookChannel(sender, settings.target_rules(SUITE), SUITE.public_url),
        settings.keyring,
        **options,
    )


@asynccontextmanager
async def delivering(office: NotificationsOffice, **options: Any) -> AsyncIterator[None]:
    """Deliver webhooks until the block ends, then cancel the open requests."""
    task = asyncio.create_task(deliverer(office, grace_seconds=0, **options).run())
    try:
        yield
    finally:
        task.cancel()
        await asyncio.wait([task])


async def count_pending(database: Database) -> int:
    """Count the pending deliveries. A message that has no delivery rows yet counts as one."""
    async with database.begin() as tx:
        count: int = await tx.value(
            text(
                "SELECT (SELECT count(*) FROM webhook_deliveries WHERE status = 'pending')"
                " + (SELECT count(*) FROM webhook_messages WHERE NOT is_expanded)"
            )
        )
        return count

"""Helpers for testing the public transparency log of the notifications service."""

import base64
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from pydantic import SecretStr
from sqlalchemy import text

from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from services.notifications.signed_notes import LogSigningKey
from shared.contracts.base import Event, envelope
from shared.kernel.ids import new_id
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.log_monitor import LogMonitor
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import SUITE, running

SEED = bytes(range(32))
ORIGIN = "suite.test/v1/log"


@asynccontextmanager
async def office_with_log(service: Service, *seeds: bytes) -> AsyncIterator[NotificationsOffice]:
    """Run the notifications API on the database of ``service``, with a public log signed by the keys from ``seeds``."""
    keys = ",".join(base64.b64encode(seed).decode() for seed in seeds or (SEED,))
    settings = NotificationsSettings(
        database_url=service.settings.database_url, log_keys=SecretStr(keys)
    )
    logging = notifications(settings, SUITE)
    async with running(logging, MemoryBus(), parts={ServicePart.API}) as app:
        async with app.database.begin() as tx:
            now = tx.now
        yield NotificationsOffice(app, logging, now)


def monitor(office: NotificationsOffice, series: int = 1, seed: bytes = SEED) -> LogMonitor:
    """Return an independent monitor for one series of the public log, which trusts the key derived from ``seed``."""
    url = f"/v1/log/{series}"
    return LogMonitor(office.app.http, url, LogSigningKey(f"{ORIGIN}/{series}", seed).verifier)


async def sign_checkpoint_now(office: NotificationsOffice) -> None:
    """Make the public log sign a new checkpoint now, as if an hour had passed."""
    async with office.database.begin() as tx:
        await tx.run(text("UPDATE log_state SET signed_at = '-infinity'"))
    assert await office.run_timer("sign_checkpoint")


async def deliver(office: NotificationsOffice, event: Event, sequence: int = 1) -> None:
    """Have the notifications service consume an event from another service."""
    sent = envelope(event, id=new_id("evt"), sequence=sequence, time=office.register.now)
    await consume_events(office.database, office.service.handlers, [sent])

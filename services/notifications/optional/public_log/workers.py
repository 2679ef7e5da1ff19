"""The background worker that asks witnesses to sign the public log."""

import asyncio
from functools import partial

from services.notifications.optional.public_log.outbound import send_checkpoint
from services.notifications.optional.public_log.usecases.witnesses import ask_witnesses
from services.notifications.settings import NotificationsSettings
from shared.db.database import Database
from shared.settings import SuiteSettings
from shared.workers import Worker

WITNESS_SECONDS = 30


def log_workers(settings: NotificationsSettings, suite: SuiteSettings) -> tuple[Worker, ...]:
    """Return the worker that requests witness signatures, or an empty tuple if no witnesses are configured."""

    async def let_witnesses_sign(database: Database) -> None:
        send = partial(send_checkpoint, tls=suite.tls())
        while True:
            await ask_witnesses(database, send, settings.witness_urls)
            await asyncio.sleep(min(WITNESS_SECONDS, settings.log_seconds))

    worker = Worker("ask_witnesses", let_witnesses_sign, is_optional=True)
    return (worker,) if settings.witness_urls else ()

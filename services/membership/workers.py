"""Background workers of the membership service."""

import asyncio

from services.membership.officers.usecases import sync_officers_from_settings
from shared.db.database import Database
from shared.settings import SuiteSettings, parse_officers
from shared.workers import Worker


def officer_sync_worker(suite: SuiteSettings) -> Worker:
    """Return a worker that syncs the officers (staff accounts) with the ``GONGYUE_OFFICERS`` setting at startup.

    The sync runs only once, so that processes with different settings do not keep reverting each other's changes.
    """
    configured_officers = parse_officers(suite.officers)

    async def run(database: Database) -> None:
        async with database.begin() as tx:
            await sync_officers_from_settings(tx, configured_officers, suite.trusted_issuer)
        await asyncio.Event().wait()

    return Worker("officers of the settings", run, runs_on_standby=True)

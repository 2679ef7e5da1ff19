"""The workers of the membership service."""

import asyncio

from services.membership.officers.usecases import follow_settings
from shared.db.database import Database
from shared.settings import SuiteSettings, officers_in
from shared.workers import Worker


def officers_of_settings(suite: SuiteSettings) -> Worker:
    """Enters ``GONGYUE_OFFICERS`` once, at the start. So processes with other settings do not undo each other again and again."""
    named = officers_in(suite.officers)

    async def run(database: Database) -> None:
        async with database.begin() as tx:
            await follow_settings(tx, named, suite.trusted_issuer)
        await asyncio.Event().wait()

    return Worker("officers of the settings", run)

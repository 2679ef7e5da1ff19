"""Advances the test clock of a deployment by writing to the databases of its services."""

from contextlib import AsyncExitStack
from datetime import timedelta

from deploy.service_definitions import services
from deploy.trial.clock import ClockedService, TestClock
from shared.db.database import Database


async def advance_deployed(days: int) -> str:
    """Advance the test clock of the services configured in the environment, and return the new time in ISO format."""
    async with AsyncExitStack() as stack:
        clocked_services = []
        for service in services():
            url = service.settings.database_url.get_secret_value()
            database = Database(url, zone=service.suite.organ_zone)
            stack.push_async_callback(database.close)
            clocked_services.append(ClockedService(service, database))

        clock = TestClock(clocked_services)
        now = await clock.advance_to(await clock.now() + timedelta(days=days))
    return now.isoformat()

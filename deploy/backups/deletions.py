"""Reads the deletions of personal data from the databases, and repeats them in restored ones."""

import json
from collections.abc import Sequence

from deploy.backups.deletion_list import Deletion
from shared.db.work import Database
from shared.service import Service


async def made_in(services: Sequence[Service]) -> list[str]:
    """A line of the list for each deletion that was carried out or promised. Databases of an earlier release have none."""
    database = _database(next(one for one in services if one.repeat_deletions))
    try:
        async with database.read() as reading:
            if not await reading.value("SELECT to_regclass('deletions') IS NOT NULL"):
                return []
            rows = await reading.rows(
                "SELECT kind, id, version, deleted_at IS NULL AS is_promised FROM deletions"
            )
    finally:
        await database.close()
    return [json.dumps(row._asdict()) for row in rows]


async def repeat(services: Sequence[Service], listed: Sequence[Deletion]) -> int:
    """Carry out the deletions that the databases do not know, and return their number. Other services follow when they run."""
    keeper, delete = next((one, one.repeat_deletions) for one in services if one.repeat_deletions)
    database = _database(keeper)
    try:
        async with database.begin() as work:
            places = [(d.kind, d.id, d.version, d.is_promised) for d in listed]
            return await delete(work, places)
    finally:
        await database.close()


def _database(service: Service) -> Database:
    url = service.settings.database_url.get_secret_value()
    return Database(url, zone=service.suite.organ_zone, pool_size=1)

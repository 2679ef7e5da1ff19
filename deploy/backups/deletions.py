"""Exports deletions of personal data from the databases, and reapplies them after a restore."""

import json
from collections.abc import Sequence
from datetime import datetime

from deploy.backups.deletion_list import Deletion
from shared.db.database import Database
from shared.db.transaction import Reader
from shared.kernel.personal import ListedDeletion
from shared.service.declaration import Service


async def export_deletions(services: Sequence[Service]) -> list[str]:
    """Return a JSON line for each deletion of personal data, whether done or deferred (``is_promised``).

    ``entered_at`` is when the contact details were recorded, which identifies them in a restored backup. A restore
    reuses version numbers, so a row that still has a value in a deleted field holds other details. The database may
    be that of an earlier release, without the column ``field``.
    """
    database = _database(next(service for service in services if service.repeat_deletions))
    try:
        async with database.read() as db:
            if not await _has_deletions_table(db):
                return []
            rows = await db.rows(
                """
                SELECT kind, id, version, deleted_at IS NULL AS is_promised, (
                    SELECT recorded_at FROM register_changes AS c JOIN particulars AS p ON p.entered_version = c.version
                    WHERE d.kind = 'contact' AND p.member_id = d.id AND c.version = d.version
                      AND (d.deleted_at IS NULL OR coalesce(to_jsonb(p) ->> coalesce(part.name, 'contact_email'), '') = '')
                ) AS entered_at, part.name AS field
                FROM deletions AS d, LATERAL (SELECT nullif(to_jsonb(d) ->> 'field', '') AS name) AS part
                """
            )
    finally:
        await database.close()

    records = (
        {name: value for name, value in row._asdict().items() if value is not None} for row in rows
    )
    return [json.dumps(record, default=datetime.isoformat) for record in records]


async def _has_deletions_table(db: Reader) -> bool:
    """Check for the ``deletions`` table, which the databases of an earlier release lack."""
    return bool(await db.value("SELECT to_regclass('deletions') IS NOT NULL"))


async def repeat(services: Sequence[Service], listed: Sequence[Deletion]) -> int:
    """Apply the listed deletions that are missing from the databases, and return how many were applied.

    Only the service that records deletions is changed directly. The other services catch up when they run.
    """
    owner, repeat_deletions = next(
        (service, service.repeat_deletions) for service in services if service.repeat_deletions
    )

    database = _database(owner)
    try:
        async with database.begin() as tx:
            deletions = [ListedDeletion(**dict(deletion)) for deletion in listed]
            return await repeat_deletions(tx, deletions)
    finally:
        await database.close()


def _database(service: Service) -> Database:
    url = service.settings.database_url.get_secret_value()
    return Database(url, zone=service.suite.organ_zone, pool_size=1)

"""Create verified webhook endpoints in bulk and change delivery schedules, directly in the database."""

import secrets
from collections.abc import Mapping
from datetime import timedelta

from sqlalchemy import text

from services.notifications.delivery.store.deliveries import LEASE
from services.notifications.delivery.tables import webhook_queues
from services.notifications.encryption import Keyring
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from services.notifications.endpoints.tables import webhook_endpoints, webhook_secrets
from services.notifications.mail.store.emails import MAIL_LEASE
from shared.db.database import Database
from shared.db.wakeups import NOTIFY, Topic
from shared.kernel.ids import new_id
from tests.support.postgres import ZONE, TestPostgres


async def create_endpoints(
    database: Database, keyring: Keyring, urls: Mapping[str, str]
) -> dict[str, bytes]:
    """Create an active webhook endpoint for each member id in ``urls``, and return the signing secrets by member id."""
    keys = {member_id: secrets.token_bytes(32) for member_id in urls}
    ids = {member_id: new_id("whe") for member_id in urls}
    async with database.begin() as tx:
        await tx.add(
            webhook_endpoints,
            *(
                {
                    "id": ids[member_id],
                    "member_id": member_id,
                    "url": url,
                    "description": "",
                    "event_types": [],
                    "status": EndpointStatus.ACTIVE,
                    "version": 2,
                    "verified_at": tx.now,
                    "entitled_since": tx.now,
                    "created_at": tx.now,
                    "updated_at": tx.now,
                }
                for member_id, url in urls.items()
            ),
        )
        await tx.add(
            webhook_secrets,
            *(
                {"endpoint_id": ids[m], "place": 0, "sealed": keyring.encrypt(keys[m], ids[m])}
                for m in urls
            ),
        )
        await tx.add(webhook_queues, *({"endpoint_id": id} for id in ids.values()))
    return keys


async def expire_leases(database: Database, *, older_than: timedelta = timedelta(0)) -> None:
    """Expire the leases on running webhook deliveries, so that another worker can take them over.

    With ``older_than``, expire only leases of at least that age, which belong to killed processes.
    """
    async with database.begin() as tx:
        await tx.run(
            text(
                """
                UPDATE webhook_queues SET due_at = clock_timestamp() WHERE endpoint_id IN (
                    SELECT endpoint_id FROM webhook_queues
                    WHERE running <> '{}' AND due_at <= clock_timestamp()
                        + CASE WHEN is_mail THEN CAST(:mail_left AS interval) ELSE CAST(:left AS interval) END
                    ORDER BY endpoint_id FOR UPDATE
                )
                """
            ),
            left=LEASE - older_than,
            mail_left=MAIL_LEASE - older_than,
        )
        tx.wakes.add(Topic.DELIVERIES)


async def make_retries_due(database: Database) -> None:
    """Make all pending delivery retries due now, except those that are due within ten seconds anyway."""
    async with database.begin() as tx:
        await tx.run(
            text(
                """
                WITH early AS (
                    UPDATE webhook_deliveries SET next_attempt_at = clock_timestamp()
                    WHERE status = 'pending' AND next_attempt_at > clock_timestamp() + interval '10 s'
                    RETURNING endpoint_id
                )
                UPDATE webhook_queues SET due_at = clock_timestamp()
                WHERE running = '{}' AND endpoint_id IN (SELECT endpoint_id FROM early)
                """
            )
        )
        tx.wakes.add(Topic.DELIVERIES)


async def release_waiting_mail(postgres: TestPostgres) -> None:
    """Send the e-mails to members' contact addresses that are being held until office hours.

    The delay uses real time, which the test clock does not affect, so without this call a test would pass only at
    certain times of day. The suite must use the default database names.
    """
    database = Database(postgres.server.url("notifications", "notifications"), zone=ZONE)
    try:
        await make_retries_due(database)
        async with database.read() as db:  # the suite has its own pool, so wake it with NOTIFY
            await db.rows(NOTIFY, topics=[Topic.DELIVERIES], sender="")
    finally:
        await database.close()

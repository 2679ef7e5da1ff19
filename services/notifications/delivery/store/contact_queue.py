"""Queries that only the deliveries to contact addresses need. ``deliveries.py`` leases and records them."""

from collections.abc import Collection, Sequence

from sqlalchemy import text

from services.notifications.delivery.store.deliveries import DeliveryRun
from services.notifications.mail.store.mailbox import CONTACT_ADDRESS, DIGEST
from shared.db.transaction import Transaction

_DUE_ADDRESSES = text(
    f"""
    SELECT {CONTACT_ADDRESS} AS address FROM webhook_queues AS q JOIN webhook_endpoints AS e ON e.id = q.endpoint_id
    WHERE q.is_mail AND q.due_at <= statement_timestamp()
    """  # noqa: S608 - only constants are inserted
)

_CONTACTS_BY_DIGEST = text(
    f"""
    SELECT id FROM webhook_endpoints
    WHERE url LIKE 'mailto:%' AND {DIGEST.format(address=CONTACT_ADDRESS)} = ANY (:digests)
    """  # noqa: S608 - only constants are inserted
)


async def due_contact_addresses(tx: Transaction) -> list[str]:
    """Return the contact addresses that can be leased now."""
    return [row.address for row in await tx.rows(_DUE_ADDRESSES)]


async def contact_ids(tx: Transaction, digests: Collection[str]) -> list[str]:
    """Return the ids of the endpoints whose contact addresses have these hashes."""
    return [row.id for row in await tx.rows(_CONTACTS_BY_DIGEST, digests=list(digests))]


async def restore_places(tx: Transaction, runs: Sequence[DeliveryRun]) -> None:
    """Move the released addresses that still have a due delivery back to their places in the queue.

    Otherwise, a second e-mail to an address would wait for the whole mailing, however urgent it is.
    """
    if runs:
        await tx.run(
            """
            UPDATE webhook_queues AS q SET due_at = least(q.due_at, run.was_due_at)
            FROM unnest(CAST(:ids AS text[]), CAST(:places AS timestamptz[])) AS run (endpoint_id, was_due_at)
            WHERE q.endpoint_id = run.endpoint_id AND q.running = '{}' AND q.due_at <= clock_timestamp()
            """,
            ids=[run.endpoint_id for run in runs],
            places=[run.was_due_at for run in runs],
        )

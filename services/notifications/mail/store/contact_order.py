"""Queries that keep contact addresses right when their events and the register's arrive in either order.

The two are different aggregates. An address is active if it was announced in a membership that has not ended.
"""

from collections.abc import Collection, Sequence

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.store import save_contacts
from shared.contracts.base import Envelope
from shared.contracts.membership import ContactsAnnounced, MemberAcceded
from shared.db.transaction import Transaction


async def retire_former_contacts(tx: Transaction, member_ids: Collection[str]) -> None:
    """Retire the contact addresses of the former members among these, which makes them their last contacts."""
    await tx.run(
        """
        UPDATE webhook_endpoints AS e
        SET status = 'retired', disabled_reason = NULL, version = version + 1, updated_at = :now
        WHERE member_id = ANY (:ids) AND url LIKE 'mailto:%' AND status <> 'retired'
          AND (SELECT every(left_version IS NOT NULL) FROM roster_periods WHERE member_id = e.member_id)
        """,
        ids=list(member_ids),
    )


async def revive_announced_contacts(tx: Transaction, accessions: Sequence[MemberAcceded]) -> None:
    """Activate the retired contact addresses of returning members, if they were announced since the return."""
    joined_at = {accession.member_id: accession.recorded_at for accession in accessions}
    rows = await tx.rows(
        """
        SELECT member_id, url FROM webhook_endpoints
        WHERE member_id = ANY (:ids) AND url LIKE 'mailto:%' AND status = 'retired'
        """,
        ids=list(joined_at),
    )
    retired = {row.member_id: row.url.removeprefix(MAILTO) for row in rows}
    if not retired:
        return

    received = await tx.rows(
        """
        SELECT body FROM incoming_events
        WHERE source = 'membership' AND type = :type AND body LIKE ANY (CAST(:patterns AS text[]))
        """,
        type=ContactsAnnounced.type,
        patterns=[f"%{member_id}%" for member_id in retired],
    )
    announced = {
        contact.member_id: contact.email
        for event in (Envelope.model_validate_json(row.body) for row in received)
        for contact in ContactsAnnounced.model_validate(event.data).contacts
        if retired.get(contact.member_id) == contact.email
        and event.time >= joined_at[contact.member_id]
    }
    await save_contacts(tx, announced)

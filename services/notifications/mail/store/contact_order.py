"""Queries that keep contact addresses right when their events and the register's arrive in either order.

The two are different aggregates. An address is active if it was announced in a membership that has not ended.
"""

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime, timedelta

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.store import save_contacts
from services.notifications.mail.store.emails import contact_urls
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

    announced = await _announced_since(tx, {unit: joined_at[unit] for unit in retired})
    await save_contacts(
        tx, {unit: address for unit, address in retired.items() if address in announced[unit]}
    )


async def later_contacts(
    tx: Transaction, member_ids: Collection[str], since: datetime
) -> dict[str, bool]:
    """Return the members for which an address was announced after ``since``, each with whether it is saved already."""
    if not member_ids:
        return {}

    announced = await _announced_since(tx, dict.fromkeys(member_ids, since + timedelta.resolution))
    return {
        unit: any(url.removeprefix(MAILTO) in addresses for url in await contact_urls(tx, unit))
        for unit, addresses in announced.items()
        if addresses
    }


async def _announced_since(tx: Transaction, since: Mapping[str, datetime]) -> dict[str, set[str]]:
    """Return the addresses in the event inbox, handled or not, that were announced for each member since its time."""
    received = await tx.rows(
        """
        SELECT body FROM incoming_events
        WHERE source = 'membership' AND type = :type AND body LIKE ANY (CAST(:patterns AS text[]))
        """,
        type=ContactsAnnounced.type,
        patterns=[f"%{member_id}%" for member_id in since],
    )

    announced: dict[str, set[str]] = {member_id: set() for member_id in since}
    for event in (Envelope.model_validate_json(row.body) for row in received):
        for contact in ContactsAnnounced.model_validate(event.data).contacts:
            if contact.member_id in since and event.time >= since[contact.member_id]:
                announced[contact.member_id].add(contact.email)
    return announced

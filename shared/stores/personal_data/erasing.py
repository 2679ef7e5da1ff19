"""Erasure of deleted personal data from stored events.

Register change events contain none of this data, so the register's hash chain stays intact.
"""

import json
from collections.abc import Sequence
from typing import Any

from shared.contracts.membership import ContactsAnnounced
from shared.contracts.membership_contacts import ContactsRestored
from shared.contracts.membership_deletions import DataDeleted
from shared.db.event_tables import LOST_SOURCE
from shared.db.transaction import Transaction


async def redact_events(tx: Transaction, deleted: DataDeleted) -> None:
    """Blank out the deleted e-mail addresses and names in the events stored in the outbox, inbox and replay queue."""
    await tx.run("SELECT pg_advisory_xact_lock(hashtext('empty events'))")

    # Members in ``former_contacts`` lose their earlier addresses; those in ``last_contacts`` also lose the latest.
    member_ids = {*deleted.former_contacts, *deleted.last_contacts}
    # The field to blank out, the field that says whose data it is, and the ids whose data was deleted.
    redactions = (
        ("email", "application_id", {*deleted.application_ids}),
        ("name", "representative_id", {*deleted.representative_ids}),
        ("email", "member_id", member_ids),
        ("legal_representative", "member_id", {*deleted.returning_members}),
    )

    rows = await tx.rows(
        """
        SELECT DISTINCT body FROM (
            SELECT body FROM outgoing_events UNION ALL SELECT body FROM outgoing_replays UNION ALL SELECT body FROM incoming_events
        ) AS stored
        WHERE body ~ '"(email|name|legal_representative)": ?"[^"]' AND body LIKE ANY (CAST(:ids AS text[]))
        """,
        ids=[f"%{id}%" for _, _, ids in redactions for id in ids],
    )
    events = [json.loads(row.body) for row in rows]

    # Events that ``gongyue recover`` has set aside, because their publisher no longer has them.
    lost_rows = await tx.rows(
        "SELECT event_id FROM incoming_events WHERE source = :source", source=LOST_SOURCE
    )
    _remove_contacts(
        events,
        member_ids,
        remove_all_of=deleted.last_contacts,
        lost_ids={row.event_id for row in lost_rows},
    )

    for row, event in zip(rows, events, strict=True):
        data = event["data"]
        for field, id_field, ids in redactions:
            if field in data and data.get(id_field) in ids:
                data[field] = ""
        if event != json.loads(row.body):
            await _replace_body(tx, row.body, event)


async def _replace_body(tx: Transaction, old: str, event: Any) -> None:
    await tx.run(
        """
        WITH outgoing AS (UPDATE outgoing_events SET body = :new WHERE event_id = :id AND body = :old),
             replayed AS (UPDATE outgoing_replays SET body = :new WHERE event_id = :id AND body = :old)
        UPDATE incoming_events SET body = :new WHERE event_id = :id AND body = :old
        """,
        id=event["id"],
        old=old,
        new=json.dumps(event, ensure_ascii=False, separators=(",", ":")),
    )


def _remove_contacts(
    events: Sequence[Any], member_ids: set[str], remove_all_of: Sequence[str], lost_ids: set[str]
) -> None:
    """Remove the contact entries of ``member_ids`` from ``ContactsAnnounced`` and ``ContactsRestored`` events, in place.

    Each member's latest entry is retained, because a replay must still deliver the current address. Members in
    ``remove_all_of`` lose that entry too. An event that its publisher has lost is never the latest.
    """
    types = (ContactsAnnounced.type, ContactsRestored.type)
    contact_events = [event for event in events if event["type"] in types]
    latest_event_ids = {
        contact["member_id"]: event["id"]
        for event in sorted(contact_events, key=lambda event: event["sequence"])
        for contact in event["data"]["contacts"]
        if contact["member_id"] not in remove_all_of and event["id"] not in lost_ids
    }

    for event in contact_events:
        event["data"]["contacts"] = [
            contact
            for contact in event["data"]["contacts"]
            if contact["member_id"] not in member_ids
            or latest_event_ids.get(contact["member_id"]) == event["id"]
        ]

"""Queries for contact addresses that mail servers report as nonexistent, and whether the registrars were notified."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import bindparam, select

from services.notifications.mail.domain.missing_contact import MissingContact
from services.notifications.mail.tables import missing_contacts
from shared.db.base import IdText
from shared.db.rows import from_row, to_row
from shared.db.transaction import Transaction

_ENDPOINT: Any = bindparam("endpoint_id", type_=IdText)
_LOCK = (
    select(missing_contacts).where(missing_contacts.c.endpoint_id == _ENDPOINT).with_for_update()
)


async def lock_missing(tx: Transaction, endpoint_id: str) -> MissingContact | None:
    """Lock and return the rejection record of a contact address, or None if no server has reported it as
    nonexistent.
    """
    row = await tx.row(_LOCK, endpoint_id=endpoint_id)
    return None if row is None else from_row(MissingContact, row)


async def last_accepted_at(tx: Transaction, endpoint_id: str, before: datetime) -> datetime | None:
    """Return when the last accepted e-mail to a contact address was sent, considering only attempts before
    ``before``.
    """
    accepted_at: datetime | None = await tx.value(
        """
        SELECT max(a.started_at) FROM webhook_attempts a JOIN webhook_deliveries d ON d.id = a.delivery_id
        WHERE d.endpoint_id = :endpoint_id AND a.outcome = 'delivered' AND a.started_at < :before
        """,
        endpoint_id=endpoint_id,
        before=before,
    )
    return accepted_at


async def save_missing(tx: Transaction, contact: MissingContact) -> None:
    """Insert or update the rejection record of a contact address."""
    await tx.save(missing_contacts, to_row(missing_contacts, contact))


@dataclass(frozen=True, slots=True)
class SuspectContact:
    """A member's contact e-mail address that may be dead.

    ``is_disabled`` is true if a status code proved that the address does not exist. See ``MissingContact.is_dead`` for
    ``others`` and ``reached``.
    """

    contact: MissingContact
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    is_disabled: bool
    others: int
    reached: int


async def unreported_contacts(tx: Transaction) -> list[SuspectContact]:
    """Return the contact addresses that may be dead and have not been reported to the registrars.

    ``others`` counts the other active addresses at the same domain, and ``reached`` those of them that receive e-mail.
    """
    rows = await tx.rows("""
        SELECT e.id AS endpoint_id, e.member_id, e.url, e.status = 'disabled' AS is_disabled,
               coalesce(m.since, e.updated_at) AS since, coalesce(m.latest_at, e.updated_at) AS latest_at,
               p.legal_name_zh, p.legal_name_en, near.others, near.reached
        FROM webhook_endpoints AS e
             JOIN roster_particulars AS p ON p.member_id = e.member_id AND p.until_version IS NULL
             LEFT JOIN missing_contacts AS m ON m.endpoint_id = e.id AND m.url = e.url
             CROSS JOIN LATERAL (
                 SELECT count(*) AS others, count(*) FILTER (
                     WHERE q.refusal IS NULL AND (o.latest_at IS NULL OR o.latest_at < m.since)) AS reached
                 FROM webhook_endpoints AS n JOIN webhook_queues AS q ON q.endpoint_id = n.id
                      LEFT JOIN missing_contacts AS o ON o.endpoint_id = n.id AND o.url = n.url
                 WHERE n.url LIKE 'mailto:%' AND n.status = 'active' AND n.url <> e.url
                   AND lower(split_part(n.url, '@', 2)) = lower(split_part(e.url, '@', 2))
             ) AS near
        WHERE e.url LIKE 'mailto:%' AND m.told_at IS NULL
          AND (e.status = 'disabled' OR e.status = 'active' AND m.since IS NOT NULL)
        ORDER BY e.id
        """)
    return [
        from_row(SuspectContact, row, contact=from_row(MissingContact, row, told_at=None))
        for row in rows
    ]


async def mark_reported(tx: Transaction, contact: MissingContact) -> bool:
    """Mark a dead contact address as reported to the registrars. Return False if it was already reported."""
    marked_id = await tx.value(
        """
        INSERT INTO missing_contacts AS m (endpoint_id, url, since, latest_at, told_at)
        VALUES (:endpoint_id, :url, :since, :latest_at, :told_at)
        ON CONFLICT (endpoint_id) DO UPDATE
        SET url = excluded.url, since = excluded.since, latest_at = excluded.latest_at, told_at = excluded.told_at
        WHERE m.told_at IS NULL OR m.url <> excluded.url
        RETURNING endpoint_id
        """,
        **to_row(missing_contacts, contact),
    )
    return marked_id is not None


async def clear_missing(tx: Transaction, endpoint_ids: Sequence[str]) -> None:
    """Delete the rejection records of these contact addresses, so that new rejections are reported to the registrars
    again.
    """
    await tx.run(
        "DELETE FROM missing_contacts WHERE endpoint_id = ANY (:ids)", ids=list(endpoint_ids)
    )

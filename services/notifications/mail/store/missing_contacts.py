"""Contact addresses that do not exist, as mail servers say, and what the registrars know of them."""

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
    """What is known about the contact address, locked. None if no server has said that it does not exist."""
    row = await tx.row(_LOCK, endpoint_id=endpoint_id)
    return None if row is None else from_row(MissingContact, row)


async def taken_at(tx: Transaction, endpoint_id: str, before: datetime) -> datetime | None:
    """When a server took the latest e-mail to the contact address that was sent ``before``."""
    taken: datetime | None = await tx.value(
        """
        SELECT max(a.started_at) FROM webhook_attempts a JOIN webhook_deliveries d ON d.id = a.delivery_id
        WHERE d.endpoint_id = :endpoint_id AND a.outcome = 'delivered' AND a.started_at < :before
        """,
        endpoint_id=endpoint_id,
        before=before,
    )
    return taken


async def save_missing(tx: Transaction, contact: MissingContact) -> None:
    """Save what servers said about a contact address."""
    await tx.save(missing_contacts, to_row(missing_contacts, contact))


@dataclass(frozen=True, slots=True)
class SuspectContact:
    """A contact address that may be dead. ``is_disabled``: a server gave the code for that.

    ``others``, ``reached``: see ``MissingContact.is_dead``.
    """

    contact: MissingContact
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    is_disabled: bool
    others: int
    reached: int


async def untold(tx: Transaction) -> list[SuspectContact]:
    """The contact addresses that may be dead, and of which the registrars have not heard."""
    # An address that is disabled without a refusal was disabled by the first release, which did not record why.
    rows = await tx.rows("""
        SELECT e.id AS endpoint_id, e.member_id, e.url, e.status = 'disabled' AS is_disabled,
               coalesce(m.since, e.updated_at) AS since, coalesce(m.latest_at, e.updated_at) AS latest_at,
               p.legal_name_zh, p.legal_name_en, near.others, near.reached
        FROM webhook_endpoints AS e JOIN webhook_queues AS own ON own.endpoint_id = e.id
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
          AND (e.status = 'disabled' AND own.refusal IS NOT NULL OR e.status = 'active' AND m.since IS NOT NULL)
        ORDER BY e.id
        """)
    return [
        from_row(SuspectContact, row, contact=from_row(MissingContact, row, told_at=None))
        for row in rows
    ]


async def note_told(tx: Transaction, contact: MissingContact) -> bool:
    """Record that the registrars hear of a contact address. Returns False if they have heard of it."""
    noted = await tx.value(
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
    return noted is not None


async def forget_missing(tx: Transaction, endpoint_ids: Sequence[str]) -> None:
    """Forget what servers said about these addresses, so that the registrars hear of it if they say it again."""
    await tx.run(
        "DELETE FROM missing_contacts WHERE endpoint_id = ANY (:ids)", ids=list(endpoint_ids)
    )

"""Queries for the texts that the mail server refuses. The rule is in ``domain/refused_texts.py``."""

from collections.abc import AsyncIterator, Collection, Sequence
from contextlib import asynccontextmanager
from datetime import timedelta
from typing import Any

from sqlalchemy import Row, func, select

from services.notifications.circulars.tables import circulars
from services.notifications.delivery.tables import webhook_deliveries, webhook_messages
from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.tables import webhook_endpoints
from services.notifications.mail.domain.refused_texts import (
    BLAMED_STATES,
    TextHealth,
    TextRecord,
    TextState,
)
from services.notifications.mail.store.mailbox import changing_health, lock_health
from services.notifications.mail.tables import letters, refused_texts
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from services.notifications.notices.tables import notices
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.db.wakeups import Topic
from shared.stores.roster.roster import roster_periods

_RECORDS = select(refused_texts)


async def find_refused_texts(db: Reader) -> dict[str, TextRecord]:
    """Return the records of all refused texts, by the id of their notice."""
    return {row.notice_id: from_row(TextRecord, row) for row in await db.rows(_RECORDS)}


@asynccontextmanager
async def changing_texts(
    tx: Transaction, digests: Collection[str] = ()
) -> AsyncIterator[TextHealth]:
    """Like ``changing_health``, but also yield and save the records of the refused texts."""
    async with changing_health(tx, digests) as mailbox:
        records = await find_refused_texts(tx)
        health = TextHealth(mailbox, dict(records))
        yield health

    for text in records.keys() - health.records.keys():
        await tx.run("DELETE FROM refused_texts WHERE notice_id = :id", id=text)

    for text, record in health.records.items():
        if record != records.get(text):
            await tx.save(refused_texts, to_row(refused_texts, record, notice_id=text))
            if record.state is TextState.RETESTING:
                tx.wakes.add(Topic.DELIVERIES)


async def forget_refused_texts(tx: Transaction, retention: timedelta) -> int:
    """Delete the records that are older than the delivery log's ``retention``, and return their number.

    The remaining ones lose the addresses that ``forget_erased_addresses`` has forgotten.
    """
    await lock_health(tx)
    await tx.run(
        """
        UPDATE refused_texts
        SET refused_by = ARRAY(SELECT digest FROM mail_recipients WHERE digest = ANY (refused_by) ORDER BY digest)
        """
    )

    deleted = await tx.rows(
        """
        DELETE FROM refused_texts WHERE next_retry_at IS NULL AND since < :before AND refused_at < :yesterday
        RETURNING notice_id
        """,
        before=tx.now - retention,
        yesterday=tx.now - timedelta(days=1),
    )
    return len(deleted)


_MEMBERS = select(roster_periods.c.member_id).distinct().subquery()
_TO_PEOPLE = (
    select(func.count())
    .join_from(_MEMBERS, letters, letters.c.member_id == _MEMBERS.c.member_id)  # for the index
    .where(letters.c.notice_id == notices.c.id)
)
_TO_CONTACTS = (
    select(func.count())
    .select_from(webhook_messages.join(webhook_deliveries).join(webhook_endpoints))
    .where(webhook_messages.c.notice_id == notices.c.id, webhook_endpoints.c.url.startswith(MAILTO))
)
_SENT_TO_PEOPLE = _TO_PEOPLE.where(letters.c.due_at.is_(None), letters.c.refusal.is_(None))
_SENT_TO_CONTACTS = _TO_CONTACTS.where(webhook_deliveries.c.status == DeliveryStatus.DELIVERED)

_BLAMED_NOTICES = (
    select(
        refused_texts,
        *notices.c["kind", "title", "link"],
        circulars.c.corrected_by.is_not(None).label("is_corrected"),
        (_SENT_TO_PEOPLE.scalar_subquery() + _SENT_TO_CONTACTS.scalar_subquery()).label("sent"),
        (_TO_PEOPLE.scalar_subquery() + _TO_CONTACTS.scalar_subquery()).label("total"),
    )
    .join_from(refused_texts, notices, notices.c.id == refused_texts.c.notice_id)
    .outerjoin(circulars, circulars.c.id == notices.c.about_id)
    .where(refused_texts.c.state.in_(BLAMED_STATES))
    .order_by(refused_texts.c.since.desc())
)


async def list_blamed_notices(db: Reader) -> Sequence[Row[Any]]:
    """Return the notices that are set aside or given up, latest first, with the numbers of their e-mails."""
    return await db.rows(_BLAMED_NOTICES)

"""Queries for e-mailing notices to the representatives whose mandates cover them."""

from datetime import datetime
from functools import cache
from typing import Any

from sqlalchemy import Select, Text, and_, bindparam, exists, func, or_, select

from services.notifications.delivery.tables import (
    webhook_attempts,
    webhook_deliveries,
    webhook_messages,
)
from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from services.notifications.endpoints.store import gets_email
from services.notifications.endpoints.tables import webhook_endpoints
from services.notifications.mail.tables import letters
from services.notifications.notices.domain.attempt import AttemptOutcome
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from services.notifications.notices.domain.notice import AudienceKind, MuteChannel
from services.notifications.notices.store.audiences import was_in_audience
from services.notifications.notices.store.muting import is_not_muted
from services.notifications.notices.store.notices import read_notice
from services.notifications.notices.tables import notices
from shared.db.roster import roster_mandates
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.kernel.actor import Issuer
from shared.kernel.ids import new_id


@cache
def _readers(audience: AudienceKind) -> Select[Any]:
    mandate = roster_mandates.c
    return (
        select(*mandate["representative_id", "member_id", "subject"])
        .join(notices, notices.c.id == bindparam("notice_id"))
        .where(
            was_in_audience(audience, mandate.member_id),
            gets_email(roster_mandates),
            is_not_muted(MuteChannel.EMAIL, mandate.member_id),
            is_not_muted(MuteChannel.EMAIL, mandate.representative_id),
        )
        .order_by(mandate.representative_id)
    )


async def add_emails(tx: Transaction, notice_id: str, issuer: Issuer, due_at: datetime) -> None:
    """Queue an e-mail about a notice for each representative whose mandate covers the notice.

    The text is loaded from the notice at send time. The titles are stored too, for earlier releases that cannot do
    that.
    """
    notice = await read_notice(tx, notice_id)
    about = {
        "notice_id": notice_id,
        "texts": [(title, "") for title in (notice.title.zh, notice.title.en) if title],
        "link": f"/v1/inbox/{notice_id}",
        "due_at": due_at,
    }
    readers = await tx.rows(
        _readers(notice.audience.kind), notice_id=notice_id, issuer=issuer.known_as
    )
    rows = [
        {"id": new_id("ltr"), "address": address, "member_id": unit, "representative_id": id}
        for id, unit, subject in readers
        if (address := issuer.email_of(subject))
    ]
    if rows:
        await tx.add(letters, *(about | row for row in rows))
        tx.wakes.add(Topic.TIMERS)


_URL = bindparam("url", type_=Text)
_IS_PENDING = and_(
    webhook_deliveries.c.status == DeliveryStatus.PENDING,
    webhook_endpoints.c.status != EndpointStatus.DISABLED,
    func.lower(webhook_endpoints.c.url) == _URL,
)
_ARRIVED = exists().where(
    webhook_attempts.c.delivery_id == webhook_deliveries.c.id,
    webhook_attempts.c.outcome == AttemptOutcome.DELIVERED,
    func.lower(webhook_attempts.c.target_url) == _URL,
)
_AS_CONTACT = (
    select(webhook_deliveries.c.id)
    .join(webhook_messages, webhook_messages.c.id == webhook_deliveries.c.message_id)
    .join(webhook_endpoints, webhook_endpoints.c.id == webhook_deliveries.c.endpoint_id)
    .where(
        webhook_messages.c.notice_id == bindparam("notice_id"),
        webhook_endpoints.c.member_id == bindparam("member_id"),
        or_(_IS_PENDING, _ARRIVED),
    )
)


async def is_sent_to_contact(tx: Transaction, notice_id: str, member_id: str, address: str) -> bool:
    """Check whether a notice was sent, or is about to be sent, to ``address`` as the member's contact address."""
    params = {"notice_id": notice_id, "member_id": member_id, "url": MAILTO + address.lower()}
    return await tx.value(_AS_CONTACT, **params) is not None

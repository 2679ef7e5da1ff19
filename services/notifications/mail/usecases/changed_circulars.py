"""The checks that keep the queued e-mails about a circular true when they leave. Both queues apply them."""

from collections.abc import Collection, Mapping

from services.notifications.mail.store.changed_circulars import (
    circulars_awaiting_withdrawal,
    outstanding_among,
)
from services.notifications.mail.usecases.composing import NoticeEmail
from services.notifications.notices.domain.notice import CIRCULAR_ISSUED
from shared.contracts.notifications import AcknowledgementDue
from shared.db.transaction import Reader


async def awaiting_withdrawal(db: Reader, notices: Mapping[str, NoticeEmail]) -> set[str]:
    """Return the ids of the ``notices`` that must wait, because the withdrawal of their text awaits approval."""
    circular_ids = {
        id: email.notice.about_id
        for id, email in notices.items()
        if email.notice.kind == CIRCULAR_ISSUED
    }
    awaiting = await circulars_awaiting_withdrawal(db) if circular_ids else set()
    return {id for id, circular_id in circular_ids.items() if circular_id in awaiting}


async def needless_reminders(
    db: Reader, notices: Mapping[str, NoticeEmail], member_ids: Collection[str]
) -> dict[str, set[str]]:
    """Return for each of the ``notices`` the members that it would remind of something that they do not owe any more."""
    needless: dict[str, set[str]] = {id: set() for id in notices}
    for id, email in notices.items():
        if email.notice.kind == AcknowledgementDue.type:
            outstanding = await outstanding_among(db, email.notice.about_id, member_ids)
            needless[id] = set(member_ids) - outstanding
    return needless

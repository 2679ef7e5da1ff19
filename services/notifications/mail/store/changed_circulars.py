"""Queries for what has happened to a circular since its e-mails and reminders were queued."""

import json
from collections.abc import Collection
from datetime import timedelta

from sqlalchemy import ARRAY, Text, any_, bindparam, select

from services.notifications.notices.domain.notice import CIRCULAR_ISSUED
from services.notifications.notices.store.responses import is_outstanding
from services.notifications.notices.tables import notices
from shared.db.transaction import Reader
from shared.stores.roster.roster import roster_particulars

WITHDRAWAL_RECHECK = timedelta(minutes=10)
"""How long an e-mail or a post waits for the next check whether the withdrawal of its text has been decided."""


async def circulars_awaiting_withdrawal(db: Reader) -> set[str]:
    """Return the ids of the circulars whose text is erased if a waiting request is approved.

    A request also covers the corrections and copies with the same text, unless it keeps the correction.
    """
    rows = await db.rows(
        """
        WITH RECURSIVE edition (id, corrects, copy_of, requested_text, request_body, corrected_at) AS (
            SELECT c.id, c.corrects, c.copy_of, CAST(c.content -> 'body' AS jsonb), request.body, correction.issued_at
            FROM pending_acts AS act
            JOIN pending_requests AS request ON request.act_id = act.id AND request.operation = 'block_circular'
            JOIN circulars AS c ON c.id = substring(request.path FROM 'cir_[0-9a-f]+')
            LEFT JOIN circulars AS correction ON correction.id = c.corrected_by
            WHERE act.status = 'waiting' AND act.lapses_at > procedure_now()
            UNION
            SELECT c.id, c.corrects, c.copy_of, e.requested_text, e.request_body, e.corrected_at
            FROM edition AS e JOIN circulars AS c ON e.id IN (c.corrects, c.copy_of) OR c.id IN (e.corrects, e.copy_of)
        )
        SELECT id, request_body, issued_at >= corrected_at AS is_later
        FROM edition JOIN circulars USING (id) WHERE CAST(content -> 'body' AS jsonb) = requested_text
        """
    )
    return {
        row.id
        for row in rows
        if not (row.is_later and json.loads(row.request_body).get("keep_correction"))
    }


_NOTICE_OF_CIRCULAR = select(notices.c.id).where(
    notices.c.kind == CIRCULAR_ISSUED, notices.c.about_id == bindparam("circular_id")
)
_OUTSTANDING = (
    select(roster_particulars.c.member_id)
    .join(notices, notices.c.id == bindparam("id"))
    .where(
        roster_particulars.c.member_id == any_(bindparam("member_ids", type_=ARRAY(Text))),
        roster_particulars.c.until_version.is_(None),
        is_outstanding(roster_particulars.c.member_id),
    )
)


async def outstanding_among(db: Reader, circular_id: str, member_ids: Collection[str]) -> set[str]:
    """Return those of the members that have yet to acknowledge the circular or reply to it."""
    notice_id = await db.value(_NOTICE_OF_CIRCULAR, circular_id=circular_id)
    rows = await db.rows(_OUTSTANDING, id=notice_id, member_ids=list(member_ids))
    return {row.member_id for row in rows}

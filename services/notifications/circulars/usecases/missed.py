"""Use cases for the members that a circular or a published result missed, because the roster was behind.

The addressees of a notice never change. So the secretaries are told, and can send the same text in a new circular.
"""

from collections.abc import Sequence
from dataclasses import replace

from services.notifications.circulars.domain.blocking import check_not_blocked
from services.notifications.circulars.domain.circular import (
    Circular,
    CircularCategory,
    CircularContent,
)
from services.notifications.circulars.errors import NobodyMissed
from services.notifications.circulars.store import circulars, missed
from services.notifications.circulars.usecases.circulars import draft_circular
from services.notifications.notices.domain.notice import (
    CIRCULAR_ISSUED,
    AudienceKind,
    NoticeAudience,
    Wording,
)
from shared.contracts.membership import MemberAcceded
from shared.contracts.notifications import MembersMissed, MissedUnit
from shared.db.transaction import Transaction
from shared.kernel.ids import new_id

MAX_NAMED_IN_NOTICE = 20


async def report_missed_members(tx: Transaction, accessions: Sequence[MemberAcceded]) -> None:
    """Record and tell the secretaries which circulars and case results new members missed, because this service learned
    of their joining only after issuing them.

    An import arrives in many batches, so a notice is not reported again until the secretaries have acted on it.
    """
    for notice_id in sorted(await missed.record_missed(tx, accessions)):
        notice = await missed.get_sent_notice(tx, notice_id)
        units = [
            MissedUnit.model_validate(member, from_attributes=True)
            for member in await missed.missed_members(tx, notice_id)
            if not member.circular_id  # no copy has been drafted for this member yet
        ]

        if units:
            event = MembersMissed(
                miss_id=new_id("mis"),
                notice_id=notice_id,
                title_zh=notice.title.zh,
                title_en=notice.title.en or notice.title.zh,
                units=units[:MAX_NAMED_IN_NOTICE],
            )
            await tx.publish(event)


async def draft_supplement(tx: Transaction, notice_id: str, public_url: str) -> Circular:
    """Draft a circular with the content of a notice, to the members that it missed and that have no such circular yet.

    Raises ``NobodyMissed``, or ``ContentBlocked`` if the circular's text has been withdrawn.
    """
    notice = await missed.get_sent_notice(tx, notice_id)
    members = await missed.missed_members(tx, notice_id)
    member_ids = tuple(member.member_id for member in members if not member.circular_id)
    if not member_ids:
        raise NobodyMissed

    audience = NoticeAudience(AudienceKind.MEMBERS, member_ids=member_ids)
    if notice.kind == CIRCULAR_ISSUED:
        draft = await _copy_circular(tx, notice.about_id, notice.title, audience)
    else:  # the result of a case
        content = CircularContent(
            category=CircularCategory.SELF_DISCIPLINE,
            title=notice.title,
            body=_body_with_page_link(notice, public_url),
            audience=audience,
            acknowledgement_required=False,
        )
        draft = await draft_circular(tx, content)

    await missed.record_supplement(tx, notice_id, member_ids, draft.id)
    return draft


def _body_with_page_link(notice: missed.SentNotice, public_url: str) -> Wording:
    """Return the text of a published result's notice, followed by the URL of the result's page in each language."""
    path = notice.link.removeprefix("/v1")
    return Wording(
        zh=f"{notice.body.zh}\n\n{public_url}/zh{path}",
        en=notice.body.en and f"{notice.body.en}\n\n{public_url}/en{path}",
    )


async def _copy_circular(
    tx: Transaction, circular_id: str, title: Wording, audience: NoticeAudience
) -> Circular:
    """Draft a copy of a circular and its files for another audience. Its deadline is copied unless it has passed."""
    original = await circulars.lock_circular(tx, circular_id)
    check_not_blocked(original.blocked)
    if original.corrected_by:  # while this transaction waited for the lock
        raise NobodyMissed

    due_on = original.content.acknowledge_by
    content = replace(
        original.content,
        title=title,
        audience=audience,
        acknowledge_by=due_on if due_on and due_on >= tx.today else None,
    )

    draft = await draft_circular(tx, content, original.reply_slip, original.subcategory)
    draft.copy_of = circular_id
    await circulars.save_circular(tx, draft)
    await circulars.copy_documents(tx, circular_id, draft.id)
    return draft

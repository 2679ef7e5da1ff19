"""Use cases that block (erase) circular content sent by mistake and notify the recipients of a mistake.

Recipients are notified even if they have since changed sector or left.
"""

from collections.abc import Sequence
from typing import Any

from services.notifications.circulars.domain.blocking import (
    Block,
    blocked_text_placeholder,
    check_not_blocked,
)
from services.notifications.circulars.domain.circular import Circular
from services.notifications.circulars.errors import RosterNotReady
from services.notifications.circulars.store import blocking, circulars, visibility
from services.notifications.circulars.store.replies import erase_slip
from services.notifications.circulars.tables import CIRCULAR_FILES
from services.notifications.mail.store import emails
from services.notifications.notices.domain.log_entry import entry_of_notice
from services.notifications.notices.domain.notice import AudienceKind, Notice
from services.notifications.notices.store import notices
from shared.contracts.base import Event, batch_units
from shared.contracts.membership import BulletinPublished
from shared.contracts.notifications import CircularBlocked, CircularCorrected
from shared.db.document_numbers import release_number
from shared.db.pending import require_approval
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, Change
from shared.kernel.text import Text, quoted_title
from shared.kernel.time_limits import civil_day

MAX_UNITS_PER_EVENT = 3_000
"""Maximum number of units per event, so that the event still has room for reasons of the maximum length."""


async def block_text(tx: Transaction, circular_id: str, reasons: str) -> Circular:
    """Erase the text of an issued circular and of any corrections or copies for missed members with the same text.

    This requires a second officer's approval.
    """
    circular, editions = await _lock_for_blocking(tx, circular_id)
    check_not_blocked(circular.blocked)
    same = [
        one
        for one in editions
        if one.content.body == circular.content.body and not one.is_text_blocked
    ]
    ids = [one.id for one in editions], [one.id for one in same]
    await blocking.erase_responses(
        tx, *ids, circular.content.body, blocked_text_placeholder(reasons)
    )
    for one in same:
        if one.issued_at:
            digest = entry_of_notice(await blocking.notice_about(tx, one.id)).digest
            one.record_block(Block(sha256=digest, reasons=reasons, blocked_at=tx.now))
        elif one.document_number:  # blocking cancels its schedule
            await release_number(tx, one.id)
            one.document_number = None
        one.block_text(reasons, tx.now)
        await blocking.erase_text(tx, one.id, one.content.body)
        await erase_slip(tx, one.id)
    await _finish_blocking(tx, circular, same, reasons, None)
    return circular


async def block_document(
    tx: Transaction, circular_id: str, document_id: str, reasons: str
) -> Circular:
    """Erase a file of an issued circular, also from its corrections and its copies for missed members.

    This requires a second officer's approval.
    """
    circular, editions = await _lock_for_blocking(tx, circular_id)
    check_not_blocked(circular.blocked, document_id)
    file = await CIRCULAR_FILES.get(tx, document_id, circular_id=circular_id)
    same = {}
    for one in editions:
        for copy in await circulars.documents_of(tx, one.id):
            if copy.sha256 == file.sha256:
                await CIRCULAR_FILES.delete(tx, copy.id)
                about = {"document_id": copy.id, "file_name": copy.title, "sha256": copy.sha256}
                one.record_block(Block(**about, reasons=reasons, blocked_at=tx.now))
                same[one.id] = one
    await _finish_blocking(tx, circular, list(same.values()), reasons, file.title)
    return circular


async def read_circular(db: Reader, circular_id: str, actor: Actor) -> Circular:
    """Return a circular if ``actor`` may read it, or raise ``NotFound``.

    Officers who can approve a request to block the circular may read it while that request is pending.
    """
    if not actor.roles or actor.has(Role.SECRETARY):
        return await visibility.get_circular(db, circular_id, actor)
    if not await blocking.is_block_pending(db, circular_id):
        raise NotFound
    return await visibility.get_any_circular(db, circular_id)


async def _lock_for_blocking(tx: Transaction, circular_id: str) -> tuple[Circular, list[Circular]]:
    editions = await blocking.lock_editions(tx, circular_id)
    circular = next((one for one in editions if one.id == circular_id), None)
    if circular is None:
        raise NotFound
    circular.begin_blocking(tx.now)
    if not (await notices.roster_at_issue(tx)).register_version:
        raise RosterNotReady  # some recipients would not be notified
    return circular, editions


async def _finish_blocking(
    tx: Transaction, circular: Circular, same: Sequence[Circular], reasons: str, file: str | None
) -> None:
    """Save the circulars whose text or ``file`` was erased, notify each recipient once, and require approval.

    The approval request does not include the erased content, because the request is retained.
    """
    for one in same:
        await circulars.save_circular(tx, one)

    issued = [edition for edition in same if edition.issued_at]
    for named, members in await _group_recipients(tx, circular, issued):
        about = _event_fields(named) | {"file_name": file, "reasons": reasons}
        for batch in batch_units(sorted(members), MAX_UNITS_PER_EVENT):
            await tx.publish(CircularBlocked(**about, members=batch))

    sent = [await blocking.notice_about(tx, edition.id) for edition in issued]
    zh = circular.content.title.zh
    en = circular.content.title.en or circular.content.title.zh
    title = (
        Text(
            f"撤回通知{quoted_title(zh, 'zh')}的附件“{file}”",
            f"Withdraw the attachment “{file}” from the circular “{en}”",
        )
        if file
        else Text(
            f"撤回通知{quoted_title(zh, 'zh')}的正文", f"Withdraw the text of the circular “{en}”"
        )
    )
    names = (f"{n.number or civil_day(n.issued_at, tx.zone)} {n.title.zh}" for n in sent)
    changes = tuple(Change(Text("所涉通知", "Circulars affected"), None, name) for name in names)
    roles = frozenset({Role.SECRETARY, Role.REGISTRAR})
    await require_approval(tx, ApprovalQuestion(title=title, changes=changes, roles=roles))


async def _group_recipients(
    tx: Transaction, circular: Circular, issued: Sequence[Circular]
) -> list[tuple[Circular, set[str]]]:
    """Group the recipients of ``issued`` by the circular that their notice names. Each is in one group.

    The notice names ``circular`` throughout its correction chain. Other recipients know only the edition they received.
    """
    chain = {edition.id for edition in await blocking.lock_correction_chain(tx, circular.id)}
    sent = {edition.id: await blocking.notice_about(tx, edition.id) for edition in issued}
    grouped = await blocking.recipient_ids(tx, *(sent[id] for id in chain & sent.keys()))
    groups = [(circular, set(grouped))]

    for edition in issued:
        if edition.id not in chain:
            members = await blocking.recipient_ids(tx, sent[edition.id]) - grouped
            groups.append((edition, members))
            grouped |= members
    return groups


async def notify_of_correction(
    tx: Transaction, corrected: Circular, correction: Notice, mistake: str | None
) -> None:
    """Notify the units that received a circular, but not its correction, of what was wrong.

    They do not receive the corrected text, because the mistake may have been to address them at all. For the same
    reason, an individually named unit is notified only of the correction of a circular that it received itself.
    """
    earlier = [corrected]
    if correction.audience.kind is not AudienceKind.MEMBERS:
        editions = await blocking.lock_correction_chain(tx, corrected.id)
        earlier = [one for one in editions if one.corrected_by]
    recipients = await blocking.recipient_ids(
        tx, *[await blocking.notice_about(tx, e.id) for e in earlier]
    )
    reached = sorted(await blocking.recipient_ids(tx, correction))
    absent = set((await notices.roster_at_issue(tx, reached)).absent)
    recipients -= {unit for index, unit in enumerate(reached) if index not in absent}
    for batch in batch_units(sorted(recipients), MAX_UNITS_PER_EVENT):
        await tx.publish(
            CircularCorrected(**_event_fields(corrected), mistake=mistake, members=batch)
        )


def _event_fields(circular: Circular) -> dict[str, Any]:
    title = circular.content.title
    return {
        "circular_id": circular.id,
        "circular_number": circular.number,
        "title_zh": title.zh,
        "title_en": title.en or title.zh,
    }


async def write_to_those_who_left(tx: Transaction, event: Event) -> None:
    """E-mail the notice about a correcting ``event`` to the former members that received the mistake.

    The e-mail goes to each former member's last contact address.
    """
    wrong = None
    if isinstance(event, BulletinPublished):
        if event.erratum_of is None:
            return
        link = f"/v1/bulletins/{event.erratum_of}"
        wrong = await blocking.notices_with_link(tx, event.type, link)
    notice = await blocking.notice_about(tx, event.aggregate_id, event.type, tx.event_id)
    units = await blocking.recipient_ids(tx, *([notice] if wrong is None else wrong))
    texts = [(notice.title.zh, notice.body.zh), (notice.title.en or "", notice.body.en or "")]
    due_at = (await rulebook_in_force(tx)).office_time(tx.now, tx.zone)
    for row in await blocking.last_addresses(tx, sorted(units), notice.category.value):
        if not await emails.has_former_member_email(tx, notice.id, row.member_id, row.address):
            recipient = {"member_id": row.member_id, "notice_id": notice.id}
            id = new_id("ltr")
            await emails.add_email(
                tx,
                id,
                address=row.address,
                texts=texts,
                link=notice.link,
                due_at=due_at,
                **recipient,
            )

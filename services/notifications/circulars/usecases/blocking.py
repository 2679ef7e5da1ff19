"""Use cases that block (erase) circular content sent by mistake and notify the recipients of a mistake.

Recipients are notified even if they have since changed sector or left.
"""

from collections.abc import Sequence, Set
from dataclasses import dataclass
from typing import Any

from services.notifications.circulars.domain.blocking import (
    BlockingRecord,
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
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text, quoted_title
from shared.kernel.time_limits import civil_day
from shared.stores.approvals.pending import require_approval
from shared.stores.document_numbers import release_number
from shared.stores.rulebook.rulebooks import rulebook_in_force

MAX_UNITS_PER_EVENT = 3_000
"""Maximum number of units per event, so that the event still has room for reasons of the maximum length."""


@dataclass(frozen=True, slots=True)
class _Erasure:
    """An erased file or, without ``file_name``, the erased text, and the circulars that had it."""

    file_name: str | None
    affected: Sequence[Circular]


async def block_text(
    tx: Transaction,
    circular_id: str,
    reasons: str,
    document_ids: Sequence[str] = (),
    *,
    keep_correction: bool = False,
) -> Circular:
    """Erase the text of an issued circular and of any corrections or copies for missed members with the same text.

    The files ``document_ids`` are erased with it. This requires a second officer's approval.
    """
    circular, editions = await _lock_for_blocking(tx, circular_id)
    check_not_blocked(circular.blocked)
    editions, untold = await _spare_correction(tx, circular, editions, keep_correction)

    affected = [
        edition
        for edition in editions
        if edition.content.body == circular.content.body and not edition.is_text_blocked
    ]
    await erase_texts(tx, editions, affected, reasons)

    files = await _erase_files(tx, circular, editions, document_ids, reasons)
    await _finish_blocking(tx, circular, [_Erasure(None, affected), *files], reasons, untold)
    return circular


async def erase_texts(
    tx: Transaction, editions: Sequence[Circular], affected: Sequence[Circular], reasons: str
) -> None:
    """Erase the text that the ``affected`` among a circular's ``editions`` share. The caller saves them."""
    # The API responses that are stored for idempotent retries contain the text too.
    await blocking.erase_responses(
        tx,
        editions=[edition.id for edition in editions],
        erased=[edition.id for edition in affected],
        text=affected[0].content.body,
        placeholder=blocked_text_placeholder(reasons),
    )
    await emails.delete_test_emails(tx, (edition.id for edition in editions))

    for edition in affected:
        if edition.issued_at:
            # Record the notice's hash, as the public log computes it, before the text is erased.
            digest = entry_of_notice(await blocking.notice_about(tx, edition.id)).digest
            edition.record_block(BlockingRecord(sha256=digest, reasons=reasons, blocked_at=tx.now))
        elif edition.document_number:  # blocking cancels its schedule
            await release_number(tx, edition.id)
            edition.document_number = None

        edition.block_text(reasons, tx.now)
        await blocking.erase_text(tx, edition.id, placeholder=edition.content.body)
        await erase_slip(tx, edition.id)


async def block_document(
    tx: Transaction,
    circular_id: str,
    document_id: str,
    reasons: str,
    more_ids: Sequence[str] = (),
    *,
    keep_correction: bool = False,
) -> Circular:
    """Erase a file of an issued circular, also from its corrections and its copies for missed members.

    The files ``more_ids`` are erased with it. This requires a second officer's approval.
    """
    circular, editions = await _lock_for_blocking(tx, circular_id)
    check_not_blocked(circular.blocked, document_id)
    editions, untold = await _spare_correction(tx, circular, editions, keep_correction)

    files = await _erase_files(tx, circular, editions, [document_id, *more_ids], reasons)
    await _finish_blocking(tx, circular, files, reasons, untold)
    return circular


async def _erase_files(
    tx: Transaction,
    circular: Circular,
    editions: Sequence[Circular],
    document_ids: Sequence[str],
    reasons: str,
) -> list[_Erasure]:
    """Erase files of a circular from all its ``editions``.

    A file that is gone already is only named, so that a waiting request can still be approved.
    """
    erasures = []
    for document_id in dict.fromkeys(document_ids):
        gone = {block.document_id: block.file_name for block in circular.blocked}
        if document_id in gone:
            erasures.append(_Erasure(gone[document_id], affected=()))
        else:
            file = await CIRCULAR_FILES.get(tx, document_id, circular_id=circular.id)
            erasures.append(
                _Erasure(file.title, await erase_copies(tx, editions, file.sha256, reasons))
            )
    return erasures


async def erase_copies(
    tx: Transaction, editions: Sequence[Circular], sha256: str, reasons: str
) -> list[Circular]:
    """Erase the files with this hash, and return the editions that had one."""
    affected = {}
    for edition in editions:
        for document in await circulars.documents_of(tx, edition.id):
            if document.sha256 == sha256:
                await CIRCULAR_FILES.delete(tx, document.id)
                block = BlockingRecord(
                    document_id=document.id,
                    file_name=document.title,
                    sha256=document.sha256,
                    reasons=reasons,
                    blocked_at=tx.now,
                )
                edition.record_block(block)
                affected[edition.id] = edition
    return list(affected.values())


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
    """Lock a circular, check that it can be blocked, and return it with its editions.

    The editions are the circular itself and all that are linked to it as corrections or copies.
    """
    editions = await blocking.lock_editions(tx, circular_id)
    circular = next((edition for edition in editions if edition.id == circular_id), None)
    if circular is None:
        raise NotFound

    circular.begin_blocking(tx.now)
    roster = await notices.roster_at_issue(tx)
    if not roster.register_version:
        raise RosterNotReady  # some recipients would not be notified
    return circular, editions


async def _spare_correction(
    db: Reader, circular: Circular, editions: list[Circular], keep_correction: bool
) -> tuple[list[Circular], set[str]]:
    """Return the editions that a block extends to, and the members that are not told of it.

    ``keep_correction`` is for the right content that went to the wrong members. It leaves out the editions from the
    issued correction on, and its recipients.
    """
    if not (keep_correction and circular.corrected_by):
        return editions, set()

    correction = await blocking.notice_about(db, circular.corrected_by)
    earlier = [
        edition
        for edition in editions
        if edition.issued_at and edition.issued_at < correction.issued_at
    ]
    return earlier, await blocking.recipient_ids(db, correction)


async def _finish_blocking(
    tx: Transaction,
    circular: Circular,
    erasures: Sequence[_Erasure],
    reasons: str,
    untold: Set[str],
) -> None:
    """Save the circulars whose text or files were erased, notify their recipients but ``untold``, and require approval.

    The first erasure gives the request its title. The request does not include the erased content, because it is
    retained.
    """
    affected = {edition.id: edition for erasure in erasures for edition in erasure.affected}
    for edition in affected.values():
        await circulars.save_circular(tx, edition)
    for erasure in erasures:
        await _notify_of_erasure(tx, circular, erasure, reasons, untold)

    first, *others = erasures
    changes = [
        RequestedChange(
            Text("一并撤回的附件", "Attachment withdrawn with it"), None, erasure.file_name
        )
        for erasure in others
    ]
    for edition in (edition for edition in affected.values() if edition.issued_at):
        notice = await blocking.notice_about(tx, edition.id)
        name = f"{notice.number or civil_day(notice.issued_at, tx.zone)} {notice.title.zh}"
        changes.append(RequestedChange(Text("所涉通知", "Circulars affected"), None, name))

    question = ApprovalQuestion(
        title=_approval_title(circular, first.file_name),
        changes=tuple(changes),
        roles=frozenset({Role.SECRETARY, Role.REGISTRAR}),
    )
    # If approval is required and still missing, the route rolls back the erasure and stores the request.
    await require_approval(tx, question)


async def _notify_of_erasure(
    tx: Transaction, circular: Circular, erasure: _Erasure, reasons: str, untold: Set[str]
) -> None:
    """Notify each recipient of an erased text or file once."""
    issued = [edition for edition in erasure.affected if edition.issued_at]
    for cited_circular, members in await _group_recipients(tx, circular, issued):
        for batch in batch_units(sorted(members - untold), MAX_UNITS_PER_EVENT):
            await tx.publish(
                CircularBlocked(
                    **_event_fields(cited_circular),
                    file_name=erasure.file_name,
                    reasons=reasons,
                    members=batch,
                )
            )


def _approval_title(circular: Circular, file_name: str | None) -> Text:
    """Return the title of the request to approve erasing a circular's file, or else its text."""
    zh = circular.content.title.zh
    en = circular.content.title.en or zh

    if file_name:
        return Text(
            f"撤回通知{quoted_title(zh, 'zh')}的附件“{file_name}”",
            f"Withdraw the attachment “{file_name}” from the circular “{en}”",
        )
    return Text(
        f"撤回通知{quoted_title(zh, 'zh')}的正文", f"Withdraw the text of the circular “{en}”"
    )


async def _group_recipients(
    tx: Transaction, circular: Circular, issued: Sequence[Circular]
) -> list[tuple[Circular, set[str]]]:
    """Group the recipients of ``issued`` by the circular that their notice names. Each is in one group.

    The notice names ``circular`` throughout its correction chain. Other recipients know only the edition they received.
    """
    chain_ids = {edition.id for edition in await blocking.lock_correction_chain(tx, circular.id)}
    notice_of = {edition.id: await blocking.notice_about(tx, edition.id) for edition in issued}

    chain_notices = [notice_of[edition_id] for edition_id in chain_ids & notice_of.keys()]
    already_grouped = await blocking.recipient_ids(tx, *chain_notices)
    groups = [(circular, set(already_grouped))]

    for edition in issued:
        if edition.id not in chain_ids:
            members = await blocking.recipient_ids(tx, notice_of[edition.id]) - already_grouped
            groups.append((edition, members))
            already_grouped |= members
    return groups


async def notify_of_correction(
    tx: Transaction, corrected: Circular, correction: Notice, mistake: str | None
) -> None:
    """Notify the units that received a circular, but not its correction, of what was wrong.

    They do not receive the corrected text, because the mistake may have been to address them at all. For the same
    reason, an individually named unit is notified only of the correction of a circular that it received itself.
    """
    superseded = [corrected]
    if correction.audience.kind is not AudienceKind.MEMBERS:
        editions = await blocking.lock_correction_chain(tx, corrected.id)
        superseded = [edition for edition in editions if edition.corrected_by]
    superseded_notices = [await blocking.notice_about(tx, edition.id) for edition in superseded]
    recipients = await blocking.recipient_ids(tx, *superseded_notices)

    # Skip the addressees of the correction, unless they are no longer members.
    addressees = sorted(await blocking.recipient_ids(tx, correction))
    roster = await notices.roster_at_issue(tx, addressees)
    absent_indexes = set(roster.absent)
    recipients -= {unit for index, unit in enumerate(addressees) if index not in absent_indexes}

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


async def email_correction_to_former_members(tx: Transaction, event: Event) -> None:
    """E-mail the notice about a correcting ``event`` to the former members that received the mistake.

    The e-mail goes to each former member's last contact address.
    """
    if tx.is_repeat:
        return

    # An erratum goes to the recipients of the bulletin that it corrects. The other events name their recipients.
    wrong_bulletins = None
    if isinstance(event, BulletinPublished):
        if event.erratum_of is None:
            return
        link = f"/v1/bulletins/{event.erratum_of}"
        wrong_bulletins = await blocking.notices_with_link(tx, event.type, link)

    notice = await blocking.notice_about(
        tx, event.aggregate_id, kind=event.type, occasion=tx.event_id
    )
    if wrong_bulletins is None:
        units = await blocking.recipient_ids(tx, notice)
    else:
        units = await blocking.recipient_ids(tx, *wrong_bulletins)

    texts = [(notice.title.zh, notice.body.zh), (notice.title.en or "", notice.body.en or "")]
    rulebook = await rulebook_in_force(tx)
    due_at = rulebook.office_time(tx.now, tx.zone)

    for contact in await blocking.last_addresses(tx, sorted(units), notice.category.value):
        if await emails.has_former_member_email(tx, notice.id, contact.member_id, contact.address):
            continue
        await emails.add_email(
            tx,
            new_id("ltr"),
            address=contact.address,
            texts=texts,
            link=notice.link,
            due_at=due_at,
            member_id=contact.member_id,
            notice_id=notice.id,
        )

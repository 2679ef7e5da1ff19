"""Use cases that draft, schedule, issue and correct circulars, and send acknowledgement reminders."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from math import ceil

from services.notifications.circulars.domain.carried_replies import Rewording
from services.notifications.circulars.domain.circular import (
    Circular,
    CircularContent,
    CircularPreview,
    CircularSubcategory,
    check_roster_version,
    next_reminder,
    with_documents,
)
from services.notifications.circulars.domain.lifecycle import CIRCULAR, CircularAction
from services.notifications.circulars.errors import (
    AcknowledgeByTooEarly,
    NamedUnitsNotMembers,
    RemindedToday,
    RosterNotReady,
)
from services.notifications.circulars.store import circulars, visibility
from services.notifications.circulars.store.addressees import (
    Acknowledgements,
    units_with_status,
)
from services.notifications.circulars.store.blocking import lock_editions
from services.notifications.circulars.store.circulars import copy_documents, documents_of
from services.notifications.circulars.store.replies import find_issued_slip
from services.notifications.circulars.store.visibility import AwaitedAcknowledgement
from services.notifications.circulars.tables import CIRCULAR_FILES
from services.notifications.circulars.usecases.blocking import notify_of_correction
from services.notifications.circulars.usecases.replies import (
    carry_over_replies,
    preview_replies,
    slip_changes_by_circular,
)
from services.notifications.delivery.usecases.issuing import issue_notice
from services.notifications.mail.domain.contents import MailedCircular
from services.notifications.notices.domain.notice import Notice, RosterAtIssue
from services.notifications.notices.domain.numbering import CIRCULARS
from services.notifications.notices.store import notices
from shared.contracts.base import batch_units
from shared.contracts.notifications import (
    AcknowledgementDue,
    CircularNotSentToAll,
    FormerUnit,
    ReplyOnFile,
)
from shared.db.files import StoredFile, Upload
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Subject, subject_of
from shared.kernel.document_numbers import Series
from shared.kernel.ids import new_id
from shared.kernel.time_limits import civil_day, end_of
from shared.kernel.versions import ExpectedVersions, Outdated
from shared.stores.document_numbers import claim_number, release_number
from shared.stores.roster.roster import watermark
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def draft_circular(
    tx: Transaction,
    content: CircularContent,
    slip: str | None = None,
    subcategory: CircularSubcategory | None = None,
) -> Circular:
    """Create a draft circular, which only the secretary can see. ``slip`` is the text of its reply form, if any."""
    await _check_sector(tx, content)

    circular = Circular(
        # ``mistake`` explains a correction, so an ordinary draft has none.
        new_id("cir"),
        replace(content, mistake=None),
        created_at=tx.now,
        updated_at=tx.now,
    )
    circular.set_reply_slip(slip)
    circular.set_subcategory(subcategory)

    await circulars.save_circular(tx, circular)
    return circular


async def copy_circular(tx: Transaction, circular_id: str) -> Circular:
    """Create a draft with the content and files of an issued circular, but without its deadline and former members.

    The draft has no link to the circular, so it is not corrected or blocked with it.
    """
    source = await circulars.lock_circular(tx, circular_id)
    source.check_allows(CircularAction.COPY)
    roster = await notices.roster_at_issue(tx, source.content.audience.member_ids)
    if not roster.register_version:
        raise RosterNotReady

    content = replace(source.content, acknowledge_by=None)
    draft = await draft_circular(tx, content, source.reply_slip, source.subcategory)
    if roster.absent:
        draft.remove_addressees(roster.absent)
        await circulars.save_circular(tx, draft)

    await copy_documents(tx, circular_id, draft.id)
    return draft


async def edit_circular(
    tx: Transaction,
    circular_id: str,
    content: CircularContent,
    expected: ExpectedVersions,
    slip: str | None = None,
    subcategory: CircularSubcategory | None = None,
    *,
    keep_subcategory: bool = True,
    rewordings: Sequence[Rewording] | None = None,
) -> Circular:
    """Replace the content of a draft circular.

    ``slip`` is the new reply slip text. An empty string removes the reply slip, and None leaves it unchanged.
    With ``keep_subcategory``, ``subcategory`` is ignored and the current one stays, unless the category changes.
    ``rewordings`` replaces a correction's decisions on reworded questions, and None leaves them unchanged.
    """
    circular = await _lock_expected(tx, circular_id, expected)
    await _check_sector(tx, content)

    circular.edit(content, tx.now)
    circular.set_reply_slip(circular.reply_slip if slip is None else slip)
    if not keep_subcategory:
        circular.set_subcategory(subcategory)
    if rewordings is not None:
        circular.set_rewordings(rewordings, await find_issued_slip(tx, circular.corrects))

    await circulars.save_circular(tx, circular)
    return circular


async def preview_circular(db: Reader, circular_id: str, on: date | None = None) -> CircularPreview:
    """Return a preview of a circular's notice, with the number of members that would receive it.

    The default deadline counts from ``on``, or else from today.
    """
    reach = await visibility.get_reach(db, circular_id)
    original_id = reach.circular.corrects
    corrected = await find_issued_slip(db, original_id)

    preview = reach.circular.preview(
        register_version=reach.watermark,
        reach=reach.addressed,
        rulebook=await rulebook_in_force(db),
        today=on or reach.today,
        corrected=corrected,
        original=await visibility.get_any_circular(db, original_id) if original_id else None,
    )

    changes = reach.circular.slip_changes(corrected)
    answer_again, dropped_replies = await preview_replies(db, reach.circular)
    titles = [document.title for document in await documents_of(db, circular_id)]
    return replace(
        preview,
        body=with_documents(preview.body, titles),
        by_post=reach.by_post,
        answer_again=answer_again,
        dropped_replies=dropped_replies,
        rewordings=changes.changed,
        asked_again=changes.asked_again if original_id else (),
    )


async def mailed_draft(db: Reader, circular_id: str) -> MailedCircular:
    """Return what the e-mail of a circular that has not been sent would show."""
    circular = await visibility.get_any_circular(db, circular_id)
    issue_on = civil_day(circular.issue_at, db.zone) if circular.issue_at else None
    preview = await preview_circular(db, circular_id, issue_on)

    due_on = preview.acknowledge_by.on if preview.acknowledge_by else None
    is_late = due_on and due_on < (issue_on or await db.read_today())  # only a correction can be

    return MailedCircular(
        title=preview.title,
        body=circular.content.body,
        attachments=tuple(document.title for document in await documents_of(db, circular_id)),
        questions=tuple(question.text for question in preview.questions or ()),
        due_on=None if is_late else due_on,
        number=circular.document_number,
        mistake=circular.content.mistake,
        is_correction=circular.corrects is not None,
    )


async def schedule_circular(
    tx: Transaction,
    circular_id: str,
    issue_at: datetime,
    actor: Actor,
    expected: ExpectedVersions,
    document_number: str | None = None,
    files_seen: Collection[str] | None = None,
) -> Circular:
    """Schedule a circular to be issued at ``issue_at``, to the units that are members at that time.

    An empty ``document_number`` removes the circular's number, and None leaves it unchanged.
    """
    circular = await _lock_expected(tx, circular_id, expected)
    # ``files_seen`` holds the ids of the attachments that the caller has reviewed. None skips the check.
    await _check_files_seen(tx, circular_id, files_seen)
    corrected = await find_issued_slip(tx, circular.corrects)
    circular.check_deadline(civil_day(issue_at, tx.zone), corrected)

    circular.schedule(issue_at, subject_of(actor), tx.now)
    await _set_document_number(tx, circular, document_number)
    await circulars.save_circular(tx, circular)
    return circular


async def unschedule_circular(
    tx: Transaction, circular_id: str, expected: ExpectedVersions
) -> Circular:
    """Turn a scheduled circular back into a draft, and free its document number."""
    circular = await _lock_expected(tx, circular_id, expected)
    circular.unschedule(tx.now)
    await _set_document_number(tx, circular, "")
    await circulars.save_circular(tx, circular)
    return circular


async def discard_circular(
    tx: Transaction, circular_id: str, expected: ExpectedVersions
) -> Circular:
    """Discard a draft circular. If it was a correction, the original circular can then be corrected again."""
    circular = await _lock_expected(tx, circular_id, expected)
    circular.discard(tx.now)
    await _set_document_number(tx, circular, "")
    await circulars.save_circular(tx, circular)

    if circular.corrects is not None:
        corrected = await circulars.lock_circular(tx, circular.corrects)
        corrected.record_correction_discarded(tx.now)
        await circulars.save_circular(tx, corrected)
    return circular


async def correct_circular(
    tx: Transaction, circular_id: str, expected: ExpectedVersions, mistake: str | None = None
) -> Circular:
    """Create and return a draft correction that copies the content and files of an issued circular."""
    circular = await _lock_expected(tx, circular_id, expected)
    correction = circular.open_correction(new_id("cir"), tx.now, tx.zone, mistake)

    await circulars.save_circular(tx, circular)
    await circulars.save_circular(tx, correction)
    await copy_documents(tx, circular_id, correction.id)
    return correction


async def add_document(tx: Transaction, circular_id: str, title: str, upload: Upload) -> StoredFile:
    """Attach a file to a draft circular and return the file's metadata."""
    circular = await circulars.lock_circular(tx, circular_id)
    circular.check_can_add_document(len(await documents_of(tx, circular_id)))
    return await CIRCULAR_FILES.add(tx, title, upload, circular_id=circular_id)


async def delete_document(tx: Transaction, circular_id: str, document_id: str) -> None:
    """Delete a file attached to a draft circular."""
    circular = await circulars.lock_circular(tx, circular_id)
    circular.check_can_add_document(count=0)  # only checks that the circular is a draft
    await CIRCULAR_FILES.delete(tx, document_id, circular_id=circular_id)


async def issue_circular(
    tx: Transaction,
    circular_id: str,
    actor: Actor,
    expected: ExpectedVersions,
    document_number: str | None = None,
    register_version: int | None = None,
    files_seen: Collection[str] | None = None,
) -> Circular:
    """Issue a circular immediately. The latest version of the local member register determines the addressees.

    Raise ``RosterNotReady`` if that is older than ``register_version``. See ``schedule_circular`` for
    ``document_number``.
    """
    circular = await _lock_expected(tx, circular_id, expected)
    CIRCULAR.after(circular.status, CircularAction.ISSUE)  # raises if it cannot be issued
    # ``files_seen`` holds the ids of the attachments that the caller has reviewed. None skips the check.
    await _check_files_seen(tx, circular_id, files_seen)
    if register_version:
        check_roster_version((await watermark(tx)).version, register_version)

    await _set_document_number(tx, circular, document_number)
    await _issue(tx, circular, subject_of(actor))
    return circular


async def _check_files_seen(
    tx: Transaction, circular_id: str, seen: Collection[str] | None
) -> None:
    """Raise ``Outdated`` unless the circular has exactly these files. Attaching one leaves its version unchanged."""
    if seen is None:
        return

    attached_ids = {document.id for document in await documents_of(tx, circular_id)}
    if set(seen) != attached_ids:
        raise Outdated


async def issue_due_circular(tx: Transaction) -> int:
    """Issue the scheduled circular that has been due longest, and return the number of circulars processed (0 or 1).

    Return 0 if no circular is due or the local copy of the member register is not ready. Named units that have left are
    skipped, and the secretary is notified. If no addressee remains, the circular becomes a draft again and records the
    error code.
    """
    circular = await circulars.lock_due_circular(tx)
    if circular is None:
        return 0

    scheduled_content = circular.content
    try:
        async with tx.savepoint():  # a failed issue must not use up a number
            await _remove_former_members(tx, circular)
            await _issue(tx, circular, circular.ordered_by)
    except RosterNotReady:
        return 0
    except (NamedUnitsNotMembers, AcknowledgeByTooEarly) as error:
        circular.content = scheduled_content  # restore the full list of named units
        circular.unschedule(tx.now, refused=error.code)
        await _set_document_number(tx, circular, "")  # removes the number
        await circulars.save_circular(tx, circular)
    return 1


async def _roster_for(tx: Transaction, circular: Circular) -> RosterAtIssue:
    """Return the state of the local member register for issuing ``circular``.

    For a correction, named addressees of the corrected circular are not reported as absent, even if they have left.
    """
    member_ids = circular.content.audience.member_ids
    roster = await notices.roster_at_issue(tx, member_ids)
    if not (roster.absent and circular.corrects):
        return roster

    original = await circulars.lock_circular(tx, circular.corrects)
    original_addressees = original.content.audience.member_ids
    absent = tuple(index for index in roster.absent if member_ids[index] not in original_addressees)
    return replace(roster, absent=absent)


async def _remove_former_members(tx: Transaction, circular: Circular) -> None:
    """Remove the named addressees that are no longer members, and tell the secretary which they were."""
    roster = await _roster_for(tx, circular)
    if not roster.absent:
        return

    removed = circular.remove_addressees(roster.absent)
    names = await notices.names_of(tx, removed)
    await tx.publish(
        CircularNotSentToAll(
            circular_id=circular.id,
            units=[FormerUnit(member_id=unit, **names[unit]) for unit in removed],
        )
    )


async def remind_to_acknowledge(tx: Transaction) -> int:
    """Send the automatic acknowledgement reminder for one circular whose reminder is due.

    Reminders are due three days before the deadline and on the day after it. Return 1 if a circular was processed, or 0
    if no reminder is due or the local copy of the member register is not ready.
    """
    if not (await watermark(tx)).is_whole:
        return 0
    circular = await circulars.lock_circular_to_remind(tx)
    if circular is None:
        return 0

    awaited = await visibility.get_awaited_acknowledgement(tx, circular.id)
    rulebook = await rulebook_in_force(tx)
    circular.remind_on = next_reminder(awaited.due_on, tx.today, rulebook)
    await circulars.save_circular(tx, circular)

    await publish_reminders(tx, circular, awaited)
    return 1


async def remind_of_circular(
    tx: Transaction, circular_id: str, expected: ExpectedVersions
) -> Circular:
    """Send a manual reminder to the members that have not acknowledged a circular.

    Raise ``NotAllowedNow`` if no acknowledgement is expected, and ``RemindedToday`` if a reminder was already sent
    today.
    """
    circular = await _lock_expected(tx, circular_id, expected)
    circular.remind(tx.now)
    if await circulars.was_reminded_today(tx, circular_id):
        midnight = end_of(tx.today, tx.zone)
        raise RemindedToday(retry_after=ceil((midnight - tx.now).total_seconds()))
    await circulars.save_circular(tx, circular)

    awaited = await visibility.get_awaited_acknowledgement(tx, circular_id)
    await publish_reminders(tx, circular, awaited)
    return circular


async def publish_reminders(
    tx: Transaction, circular: Circular, awaited: AwaitedAcknowledgement
) -> None:
    """Publish ``AcknowledgementDue`` events for the members that have not acknowledged the circular.

    Members that replied before a correction get events of their own, which say what is left to do.
    """
    with_status = partial(units_with_status, tx, circular.content.audience.kind, awaited.notice_id)
    outstanding = await with_status(Acknowledgements.OUTSTANDING)
    unanswered = outstanding
    answer_again = set[str]()
    if circular.corrects and circular.reply_slip:
        unanswered = await with_status(Acknowledgements.UNANSWERED)
        answer_again = await with_status(Acknowledgements.ANSWER_AGAIN)

    groups: dict[ReplyOnFile | None, set[str]] = {
        None: unanswered,
        "incomplete": answer_again,
        "complete": outstanding - unanswered - answer_again,
    }
    await tx.publish(
        *(
            AcknowledgementDue(
                circular_id=circular.id,
                circular_number=circular.number,
                acknowledge_by=awaited.due_on,
                members=batch,
                reply_on_file=reply_on_file,
            )
            for reply_on_file, units in groups.items()
            for batch in batch_units(sorted(units))
        )
    )


async def _lock_expected(tx: Transaction, circular_id: str, expected: ExpectedVersions) -> Circular:
    circular = await circulars.lock_circular(tx, circular_id)
    expected.check(circular.version)
    return circular


async def _set_document_number(tx: Transaction, circular: Circular, new_number: str | None) -> None:
    """Replace the number of a circular that has not been issued. An empty text removes it, and None keeps it."""
    if new_number is None:
        return

    if circular.document_number:
        await release_number(tx, circular.id)
    circular.document_number = (
        await claim_number(tx, Series.CIRCULARS, circular.id, new_number) if new_number else None
    )


async def _issue(tx: Transaction, circular: Circular, by: Subject | None) -> None:
    """Number a circular, mark it as issued and send its notice. A correction also supersedes its original."""
    original = None
    if circular.corrects:
        await lock_editions(tx, circular.id)  # also the copies for missed members
        original = await circulars.lock_circular(tx, circular.corrects)

    number = None
    if circular.is_numbered:
        number = (await notices.lock_number(tx, CIRCULARS)).next()
        await notices.save_number(tx, number)

    corrected = await find_issued_slip(tx, circular.corrects)
    changes = await slip_changes_by_circular(tx, circular)
    notice = circular.issue(
        new_id("ntc"),
        number,
        by,
        roster=await _roster_for(tx, circular),
        rulebook=await rulebook_in_force(tx),
        now=tx.now,
        today=tx.today,
        corrected=corrected,
        original=original,
    )
    await circulars.save_circular(tx, circular)

    titles = [document.title for document in await documents_of(tx, circular.id)]
    await issue_notice(tx, replace(notice, body=with_documents(notice.body, titles)))

    if original:
        await carry_over_replies(tx, notice, changes)
        original.record_correction_issued(tx.now)
        await circulars.save_circular(tx, original)
        await notify_of_correction(tx, original, notice, circular.content.mistake)
        await _replace_copies(tx, original.id, notice, circular.content.mistake)


async def _replace_copies(
    tx: Transaction, original_id: str, correction: Notice, mistake: str | None
) -> None:
    """Replace a circular's copies for missed members with its correction."""
    for copy in await circulars.current_copies(tx, original_id):
        copy.replace_copy(correction.about_id, tx.now)
        if not copy.issued_at:
            await _set_document_number(tx, copy, "")
        await circulars.save_circular(tx, copy)

        if copy.issued_at:
            await notify_of_correction(tx, copy, correction, mistake)


async def _check_sector(tx: Transaction, content: CircularContent) -> None:
    if content.audience.sector is not None:
        rulebook = await rulebook_in_force(tx)
        rulebook.check_sectors([content.audience.sector], "/audience/sector")

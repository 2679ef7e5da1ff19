"""A circular as a Word file, its reply slip, and the copies for members without e-mail."""

import asyncio
import math
from collections.abc import Iterator, Sequence
from typing import Annotated

from fastapi import APIRouter, Query, Response

from services.portal.client.notifications.circulars import Circular, Preview
from services.portal.client.notifications.inbox import Message
from services.portal.client.notifications.notices import (
    CIRCULAR_ISSUED,
    MemberWithoutEmail,
    Replies,
)
from services.portal.documents.circular import CircularLetter
from services.portal.documents.circular_papers import CircularPapers
from services.portal.documents.model import Document
from services.portal.views.documents.responses import (
    is_staff,
    not_found,
    office_at,
    send_documents,
    send_word,
)
from services.portal.web.i18n import _, localized
from services.portal.web.page import MAX_MEMBER_IDS, REMEMBERED_DEVICE, Back, CurrentPage, Page
from shared.http.lists.paging import MAX_PAGE_SIZE
from shared.kernel.letter_text import Paragraph

router = APIRouter()

MAX_COPIES = 200
MAX_LINES = 15_000
"""Limits for one print job, so that a browser and Word can still open it. A larger job is split into parts."""

_CHARACTERS_PER_LINE = 28


@router.get("/circulars/{id}.docx")
async def circular_as_word(page: CurrentPage, id: str) -> Response:
    papers = await _load_papers(page, id)
    return await send_word(page, papers.all(), is_allowed=is_staff(page))


@router.get("/circulars/{id}/slip", dependencies=REMEMBERED_DEVICE)
@router.get("/circulars/{id}/slip.docx", dependencies=REMEMBERED_DEVICE)
async def reply_slip(page: CurrentPage, id: str) -> Response:
    papers = await _load_papers(page, id)
    if not papers.has_slip:
        raise not_found()

    slip = papers.slip(localized(page.company.name) if page.company else "")
    back = Back(f"circulars/{id}", papers.circular.title)
    return await send_documents(page, [slip], back, offers_word=True)


@router.get("/notices/{id}/copies")
@router.get("/notices/{id}/copies.docx")
async def copies_by_post(
    page: CurrentPage, id: str, part: Annotated[int, Query(ge=1)] = 1
) -> Response:
    """Show a copy of a circular for each recipient without e-mail. ``part`` selects one of several print jobs."""
    record = await page.api.notices.receipts(id, limit=1)
    if record.kind != CIRCULAR_ISSUED:
        raise not_found()

    papers, members = await asyncio.gather(
        _load_papers(page, record.about_id), recipients_without_email(page, id)
    )
    job_size = copies_per_job([paper.document for paper in papers.all()])
    recipients = members[(part - 1) * job_size : part * job_size]
    if not recipients:
        return page.redirect(f"notices/{id}/letters")

    return await send_documents(
        page,
        [paper for member in recipients for paper in papers.all(member)],
        Back(f"circulars/{record.about_id}", record.title),
        offers_word=True,
        warnings=list(_posting_warnings(papers, recipients)),
        template="documents/copies.html",
        total=len(members),
        part=part,
        parts=math.ceil(len(members) / job_size),
    )


def _posting_warnings(
    papers: CircularPapers, members: Sequence[MemberWithoutEmail]
) -> Iterator[str]:
    if titles := _(", ").join(attachment.title for attachment in papers.issued.attachments):
        yield _(
            "The attachments are not part of this print job. Print and enclose them too: %(titles)s",
            titles=titles,
        )

    unaddressed = (
        member for member in members if not (member.extras and member.extras.postal_address)
    )
    if names := _(", ").join(localized(member.name) for member in unaddressed):
        yield _("These members have no postal address: %(names)s", names=names)


def copies_per_job(copy: Sequence[Document]) -> int:
    """Return how many copies of these documents fit into one print job, by an estimate of their lines."""
    lines = 0
    for document in copy:
        for block in document.body:
            if isinstance(block, Paragraph):
                lines += 1 + len(block.text) // _CHARACTERS_PER_LINE
            else:
                lines += len(block.rows)
    return max(1, min(MAX_COPIES, MAX_LINES // lines))


async def recipients_without_email(page: Page, notice_id: str) -> list[MemberWithoutEmail]:
    """Return the recipients that e-mail has not reached, with their postal addresses."""
    members: list[MemberWithoutEmail] = []
    cursor = None
    while True:
        receipts = await page.api.notices.receipts(
            notice_id, cursor, by_post=True, limit=MAX_MEMBER_IDS
        )
        failures = {receipt.member_id: receipt.email_failure for receipt in receipts.items}
        if failures:
            contacts = await page.api.notices.postal_contacts(list(failures))
            members += (
                MemberWithoutEmail(**dict(member), email_failure=failures[member.id])
                for member in contacts.items
            )

        cursor = receipts.next_cursor
        if not cursor:
            return members


async def read_reply_request(page: Page, circular: Circular) -> Preview | Replies | Message | None:
    """Read the deadline and the questions of a circular, from where this visitor can see them.

    A member gets the message that delivered the circular, if that needs a confirmation or a reply.
    """
    api = page.api
    if "issue" in circular.allowed_actions:
        issue_on = page.formats.local_date(circular.issue_at) if circular.issue_at else None
        return await api.circulars.preview(circular.id, issue_on)
    if not (circular.acknowledgement_required and circular.status == "issued"):
        return None

    if page.has_role("secretary"):
        notices = await api.notices.listing(about_id=circular.id, kind=CIRCULAR_ISSUED)
        notice, *_others = notices.items
        return await api.notices.replies(notice.id, limit=1)

    if page.has_role("member"):
        headings = await page.optional.items(
            api.inbox.listing(about_id=circular.id, limit=MAX_PAGE_SIZE)
        )
        for heading in headings:
            if heading.kind == CIRCULAR_ISSUED:
                return await api.inbox.get(heading.id)
    return None


async def papers_of(
    page: Page, circular: Circular, request: Preview | Replies | Message | None
) -> CircularPapers:
    """Read the data for printing a circular and its reply slip. ``request`` is the result of ``read_reply_request``."""
    api = page.api.circulars
    office, files = await asyncio.gather(
        office_at(page, circular.issued_at), api.documents(circular.id)
    )

    original = await page.optional(api.get(circular.corrects)) if circular.corrects else None
    correction_id = circular.corrected_by
    correction = await page.optional(api.get(correction_id)) if correction_id else None

    due_on = circular.acknowledge_by
    if request and request.acknowledge_by:
        due_on = request.acknowledge_by.on

    # A withdrawn text takes its deadline and its questions with it.
    asks_for_answer = not circular.is_withdrawn
    day = circular.issued_at or circular.issue_at or circular.updated_at
    stated_due_on = circular.due_on_as_issued or due_on
    # A correction can keep a deadline that has passed, which its letter cannot ask members to meet.
    is_late_correction = (
        circular.corrects and stated_due_on and stated_due_on < page.formats.local_date(day)
    )
    issued = CircularLetter(
        office=office,
        circular=circular,
        day=day,
        attachments=files.items,
        questions=request.questions if request and asks_for_answer else (),
        due_on=stated_due_on if asks_for_answer and not is_late_correction else None,
        corrected=original,
    )
    return CircularPapers(issued, circular, due_on, correction.issued_at if correction else None)


async def _load_papers(page: Page, id: str) -> CircularPapers:
    circular = await page.api.circulars.get(id)
    return await papers_of(page, circular, await read_reply_request(page, circular))

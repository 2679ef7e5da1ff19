"""Who has answered a circular, who has not, and the totals of the replies."""

import asyncio
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from services.portal.client.notifications.notices import (
    PhoneContact,
    Receipts,
    Replies,
    ReplyTotals,
    Totals,
)
from services.portal.views.circulars.slip_text import repeated_for
from services.portal.web.i18n import _
from services.portal.web.page import Page

PAGE_SIZE = 50


@dataclass(frozen=True)
class Tally:
    """``figures`` holds the totals of the replies, each with its label. ``files`` counts their attachments."""

    addressed: int
    answered: int
    outstanding: int
    figures: Sequence[tuple[str, int]] = ()
    files: int = 0


@dataclass(frozen=True)
class FollowUp:
    """The tally, and one page of members: their ``replies``, or else their delivery ``record``."""

    tally: Tally
    contacts: dict[str, PhoneContact]
    replies: Replies | None = None
    record: Receipts | None = None


async def read_follow_up(
    page: Page, notice_id: str, slip: str | None, cursor: str | None, *, outstanding: bool, q: str
) -> FollowUp:
    """Read the members that have answered, or the ``outstanding`` ones. ``slip`` is the circular's reply form.

    ``q`` searches the members' names. The tally is always that of all members.
    """
    api = page.api.notices
    if slip and not outstanding:
        replies, totals = await asyncio.gather(
            api.replies(notice_id, cursor, replied=True, q=q, limit=PAGE_SIZE),
            api.reply_totals(notice_id),
        )
        return FollowUp(tally_of(totals, slip), {}, replies=replies)
    status = "outstanding" if outstanding else "acknowledged"
    if slip:
        receipts, totals = await asyncio.gather(
            api.receipts(notice_id, cursor, status=status, q=q, limit=PAGE_SIZE),
            api.reply_totals(notice_id),
        )
        return FollowUp(tally_of(totals, slip), await contacts_of(page, receipts), record=receipts)
    record = await api.record(notice_id, cursor, status=status, q=q, limit=PAGE_SIZE)
    tally = Tally(record.addressed, record.acknowledged, record.outstanding)
    return FollowUp(tally, await contacts_of(page, record) if outstanding else {}, record=record)


async def contacts_of(page: Page, record: Receipts) -> dict[str, PhoneContact]:
    ids = [one.member_id for one in record.items]
    found = await page.optional.items(page.api.notices.phone_contacts(ids)) if ids else []
    return {one.member_id: one for one in found}


def tally_of(totals: ReplyTotals, slip: str | None) -> Tally:
    """If the first question is a choice, the rest is counted for each option: a member that declines may leave names."""
    rows = _("People listed") if repeated_for(slip) == "person" else _("Comments listed")
    if not totals.by_first_answer:
        figures = list(_figures(totals, rows))
    else:
        figures = [(one.option, one.count) for one in totals.questions[0].options]
        figures += [
            (_("%(figure)s (%(option)s)", figure=label, option=group.option), count)
            for group in totals.by_first_answer
            for label, count in _figures(group, rows)
        ]
    return Tally(
        addressed=totals.addressed,
        answered=totals.replied,
        outstanding=totals.outstanding,
        figures=figures,
        files=totals.files,
    )


def _figures(totals: Totals, rows: str) -> Iterator[tuple[str, int]]:
    """Yield the totals that are not zero. ``rows`` is the label for the number of people or comments."""
    if totals.people:
        yield rows, totals.people
    for question in totals.questions:
        if question.sum:
            yield question.text, question.sum
        for one in question.options:
            if one.count:
                label = _("%(question)s: %(option)s", question=question.text, option=one.option)
                yield label, one.count

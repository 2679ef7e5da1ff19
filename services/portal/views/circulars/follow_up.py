"""Who has answered a circular, who has not, and the totals of the replies."""

import asyncio
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal

from services.portal.client.notifications.notices import (
    DeliveryRecord,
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
TO_CALL = ("unanswered", "answer_again")
"""The statuses of the members that are listed with their phone numbers."""


@dataclass(frozen=True)
class ReplyTally:
    """The counts of the members that have and have not answered a circular.

    ``figures`` holds the totals of the replies, each with its label. ``files`` counts their attachments. The
    ``outstanding`` members get reminders: the ``unanswered`` ones, and those that replied before a correction.
    """

    addressed: int
    answered: int
    outstanding: int
    unanswered: int
    answer_again: int = 0
    figures: Sequence[tuple[str, int | Decimal]] = ()
    files: int = 0

    @property
    def unconfirmed(self) -> int:
        """The number of members that have replied, and only have to confirm the correction."""
        return self.outstanding - self.unanswered - self.answer_again


@dataclass(frozen=True)
class FollowUp:
    """The tally, and one page of members: their ``replies``, or else their delivery ``record``. A search has both."""

    tally: ReplyTally
    contacts: dict[str, PhoneContact]
    replies: Replies | None = None
    record: Receipts | None = None


async def read_follow_up(
    page: Page, notice_id: str, slip: str | None, cursor: str | None, *, status: str, q: str
) -> FollowUp:
    """Read the members that have answered, or those with a ``status`` in ``TO_CALL``.

    ``slip`` is the circular's reply form. ``q`` searches the names of all recipients instead. The tally is always that
    of all members.
    """
    if q:
        return await _search(page, notice_id, slip, cursor, q)

    api = page.api.notices
    outstanding = status in TO_CALL
    if slip and not outstanding:
        replies, totals = await asyncio.gather(
            api.replies(notice_id, cursor, replied=True, limit=PAGE_SIZE),
            api.reply_totals(notice_id),
        )
        return FollowUp(tally_of(totals, slip), contacts={}, replies=replies)

    status = status if outstanding else "acknowledged"
    if slip:
        receipts, totals = await asyncio.gather(
            api.receipts(notice_id, cursor, status=status, limit=PAGE_SIZE),
            api.reply_totals(notice_id),
        )
        return FollowUp(tally_of(totals, slip), await contacts_of(page, receipts), record=receipts)

    record = await api.record(notice_id, cursor, status=status, limit=PAGE_SIZE)
    contacts = await contacts_of(page, record) if outstanding else {}
    return FollowUp(_tally_of_record(record), contacts, record=record)


async def _search(
    page: Page, notice_id: str, slip: str | None, cursor: str | None, q: str
) -> FollowUp:
    api = page.api.notices
    record: Receipts
    if slip:
        record, totals = await asyncio.gather(
            api.receipts(notice_id, cursor, q=q, limit=PAGE_SIZE), api.reply_totals(notice_id)
        )
        tally = tally_of(totals, slip)
    else:
        record = await api.record(notice_id, cursor, q=q, limit=PAGE_SIZE)
        tally = _tally_of_record(record)

    ids = [addressee.member_id for addressee in record.items]
    if not ids:
        return FollowUp(tally, contacts={}, record=record)

    contacts, replies = await asyncio.gather(
        contacts_of(page, record), api.replies(notice_id, unit=ids)
    )
    return FollowUp(tally, contacts, replies, record)


def _tally_of_record(record: DeliveryRecord) -> ReplyTally:
    return ReplyTally(
        addressed=record.addressed,
        answered=record.acknowledged,
        outstanding=record.outstanding,
        unanswered=record.unanswered,
    )


async def contacts_of(page: Page, record: Receipts) -> dict[str, PhoneContact]:
    ids = [receipt.member_id for receipt in record.items]
    contacts = await page.optional.items(page.api.notices.phone_contacts(ids)) if ids else []
    return {contact.member_id: contact for contact in contacts}


def tally_of(totals: ReplyTotals, slip: str | None) -> ReplyTally:
    """Return the totals of a circular's replies, each with a label.

    If the first question is a choice, the rest is counted for each option, and then overall: a member that declines may
    leave names.
    """
    rows_label = _("People listed") if repeated_for(slip) == "person" else _("Comments listed")
    if not totals.by_first_answer:
        figures = list(_figures(totals, rows_label))
    else:
        figures = [(choice.option, choice.count) for choice in totals.questions[0].options]
        figures += [
            (_("%(figure)s (%(option)s)", figure=label, option=group.option), count)
            for group in totals.by_first_answer
            for label, count in _figures(group, rows_label)
        ]
        others = totals.model_copy(update={"questions": totals.questions[1:]})
        figures += [
            (_("%(figure)s (total)", figure=label), count)
            for label, count in _figures(others, rows_label, with_zero_sums=True)
        ]

    return ReplyTally(
        addressed=totals.addressed,
        answered=totals.replied,
        outstanding=totals.outstanding,
        unanswered=totals.unanswered,
        answer_again=totals.answer_again,
        figures=figures,
        files=totals.files,
    )


def _figures(
    totals: Totals, rows_label: str, *, with_zero_sums: bool = False
) -> Iterator[tuple[str, int | Decimal]]:
    """Yield the totals that are not zero. ``rows_label`` is the label for the number of people or comments."""
    if totals.people:
        yield rows_label, totals.people
    for question in totals.questions:
        total = question.sum if question.decimal_sum is None else Decimal(question.decimal_sum)
        if total is not None and (total or with_zero_sums):
            yield question.text, total
        for choice in question.options:
            if choice.count:
                label = _("%(question)s: %(option)s", question=question.text, option=choice.option)
                yield label, choice.count

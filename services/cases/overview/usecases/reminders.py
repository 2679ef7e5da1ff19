"""The morning reminders of pending work for case officers, mediators and the secretary."""

from datetime import date, datetime
from typing import cast

from services.cases.docket.domain.work_reminders import (
    OpenWork,
    handler_days_for,
    reminder_days_for,
)
from services.cases.docket.store.alerts import is_notification_published
from services.cases.docket.usecases.recipients import Recipient, staff_of, turn_id_for
from services.cases.overview.store.agenda import open_work
from services.cases.postings.store import unposted_paper_work
from services.cases.reports.store import unposted_letter_work
from services.cases.violations.store import suspended_case_work
from shared.contracts.cases import (
    AccountReminded,
    HandlerRole,
    MediatorMissing,
    OfficerReminded,
    WorkWaits,
)
from shared.db.transaction import Transaction
from shared.kernel.time_limits import morning_of
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def tell_officers(tx: Transaction) -> int:
    """Send each officer role at most one morning reminder a day if work is new, due soon or overdue. Always return
    0.

    If a matter must be hidden from one holder of the role, each of the others gets an e-mail instead.
    """
    if tx.now < morning_of(tx.today, tx.zone):
        return 0

    pending_work = await _pending_work(tx)
    for (role, day), due_on in (await _scheduled_reminders(tx, pending_work)).items():
        notification_id = f"{role}_{day}"
        if day != tx.today or await is_notification_published(tx, notification_id):
            continue
        if role == "secretary":
            await tx.publish(
                MediatorMissing(morning=notification_id, due_on=due_on, has_ended=False)
            )
        else:
            await tx.publish(WorkWaits(morning=notification_id, role=cast("HandlerRole", role)))

    hidden_ids = (await _hidden_matters_by_day(tx, pending_work)).get(tx.today, set())
    await tx.publish(*await _unsent_emails_about(tx, hidden_ids))
    return 0


async def next_morning_at(tx: Transaction) -> datetime | None:
    """Return the time of the officers' next morning reminder, assuming that no one acts before then, or None.

    Reminders for past days are not sent late, so the returned time is never in the past.
    """
    now = await tx.read_clock()
    pending_work = await _pending_work(tx)

    days = set()
    for role, day in await _scheduled_reminders(tx, pending_work):
        if day > tx.today or (
            day == tx.today and not await is_notification_published(tx, f"{role}_{day}")
        ):
            days.add(day)
    for day, hidden_ids in (await _hidden_matters_by_day(tx, pending_work)).items():
        if day > tx.today or (day == tx.today and await _unsent_emails_about(tx, hidden_ids)):
            days.add(day)

    return max(morning_of(min(days), tx.zone), now) if days else None


async def _pending_work(tx: Transaction) -> list[OpenWork]:
    return [
        *await open_work(tx),
        *await suspended_case_work(tx),
        *await unposted_letter_work(tx),
        *await unposted_paper_work(tx),
    ]


async def _scheduled_reminders(
    tx: Transaction, pending_work: list[OpenWork]
) -> dict[tuple[str, date], date]:
    """Return the scheduled morning reminders as a mapping from ``(role, date)`` to the first deadline that each is
    about.
    """
    rulebook = await rulebook_in_force(tx)

    reminders = dict[tuple[str, date], date]()
    for work in pending_work:
        for role_and_day in reminder_days_for(work, rulebook, tx.today, tx.zone):
            reminders.setdefault(role_and_day, work.due_on)
    return reminders


async def _hidden_matters_by_day(
    tx: Transaction, pending_work: list[OpenWork]
) -> dict[date, set[str]]:
    """Return the ids of the matters that the shared inbox is silent about, by the days of their reminders."""
    rulebook = await rulebook_in_force(tx)

    ids_by_day = dict[date, set[str]]()
    for work in pending_work:
        if work.hidden_id:
            for day in handler_days_for(work, rulebook, tx.today, tx.zone):
                ids_by_day.setdefault(day, set()).add(work.hidden_id)
    return ids_by_day


async def _unsent_emails_about(
    tx: Transaction, matter_ids: set[str]
) -> list[OfficerReminded | AccountReminded]:
    """Return today's reminder for each officer who can see one of these matters, and has not had it yet."""
    recipients = set[Recipient]()
    for matter_id in matter_ids:
        recipients |= await staff_of(tx, matter_id)

    emails = (
        recipient.reminder(turn_id_for(tx.today, recipient))
        for recipient in sorted(recipients, key=str)
    )
    return [email for email in emails if not await is_notification_published(tx, email.turn_id)]

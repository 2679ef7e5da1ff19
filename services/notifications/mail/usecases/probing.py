"""Leasing the single e-mails that test the mailbox or a refused text, and holding back the others of such a text."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Any

from services.notifications.mail.domain.blame import GIVEN_UP, address_digest
from services.notifications.mail.domain.refused_texts import (
    NOT_SENT,
    RETRY_INTERVALS,
    Candidate,
    TextRecord,
    TextState,
)
from services.notifications.mail.store.emails import WaitingEmail
from services.notifications.mail.store.refused_texts import changing_texts
from services.notifications.mail.usecases.mail_queue import (
    MailAttempt,
    MailBatch,
    MailQueue,
    QueueName,
)
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from shared.db.transaction import Transaction

Queues = Mapping[QueueName, MailQueue[Any]]
Batches = dict[QueueName, MailBatch[Any]]


async def lease_probe(
    tx: Transaction, queues: Queues, texts: Mapping[str, TextRecord], busy: Collection[str]
) -> Batches | None:
    """Lease the e-mail that best tests the mailbox. It may be in any queue, because all of them wait for it.

    Return None if no due e-mail can be a probe.
    """
    held = {text for text, record in texts.items() if record.is_held}
    due = {
        name: [email for email in await queue.due_emails(tx) if email.text not in held]
        for name, queue in queues.items()
    }
    candidates = _as_candidates(due)
    if not candidates:
        return None

    async with changing_texts(tx, {email.address for email in candidates}) as health:
        alarm = health.mailbox.alarm
        next_probe_at = alarm and alarm.next_probe_at
        if next_probe_at and next_probe_at > tx.now:  # another process has taken this probe
            return {}

        name, email = candidates[health.choose_probe(list(candidates))]
        batch = await queues[name].lease(tx, 1, busy=busy, only=email)
        if next_probe_at and batch.emails:
            health.mailbox.start_probe(tx.now)
    return {name: batch}


async def lease_retry(tx: Transaction, queues: Queues, text: str, busy: Collection[str]) -> Batches:
    """Lease one e-mail of a held text whose retry is due, although that e-mail may have been postponed."""
    candidates = _as_candidates(
        {name: await queue.unsent_emails(tx, text) for name, queue in queues.items()}
    )

    async with changing_texts(tx, {email.address for email in candidates}) as health:
        record = health.records.get(text)
        if record is None or not record.is_retry_due(tx.now):  # another process has taken it
            return {}

        chosen = health.choose_retry(text, list(candidates), tx.now)
        if chosen is None:
            return {}

        name, email = candidates[chosen]
        await queues[name].resume(tx, text, only=email)
        batch = await queues[name].lease(tx, 1, busy=busy, only=email)
        if batch.emails or batch.has_postponed:
            health.start_retry(text, tx.now)
    return {name: batch}


def _as_candidates(
    emails: Mapping[QueueName, Sequence[WaitingEmail]],
) -> dict[Candidate, tuple[QueueName, WaitingEmail]]:
    """Return the e-mails as the rule sees them, each with its queue."""
    candidates: dict[Candidate, tuple[QueueName, WaitingEmail]] = {}
    for name, waiting in emails.items():
        # Dead addresses are often neighbors in a queue. The order of their hashes spreads them out.
        for email in sorted(waiting, key=lambda email: address_digest(email.address)):
            candidate = Candidate(
                address_digest(email.address), email.text, email.is_urgent, email.is_deferred
            )
            candidates.setdefault(candidate, (name, email))
    return candidates


async def without_held_texts(
    tx: Transaction, queue: MailQueue[Any], batch: MailBatch[Any], texts: Mapping[str, TextRecord]
) -> MailBatch[Any]:
    """Postpone or give up the leased e-mails whose text is held, and return the rest of the batch."""
    held = {text: record for text, record in texts.items() if record.is_held}

    for text, record in held.items():
        emails = [email for email in batch.emails if email.text == text]
        if not emails:
            continue

        if record.state is TextState.GIVEN_UP:
            reason = f"{NOT_SENT} {record.refusal}"
            response = AttemptResponse(AttemptOutcome.REFUSED, body=reason.encode())
            attempts = [
                MailAttempt(email, response, tx.now, delay=timedelta(0), duration=timedelta(0))
                for email in emails
            ]
            await queue.record(tx, [(attempt, GIVEN_UP) for attempt in attempts], unsent=[])
        else:
            items = [email.item for email in emails]
            await queue.postpone(tx, items, RETRY_INTERVALS[record.state], record.refusal)

    remaining = [email for email in batch.emails if email.text not in held]
    return replace(
        batch, emails=remaining, dropped=batch.dropped + len(batch.emails) - len(remaining)
    )

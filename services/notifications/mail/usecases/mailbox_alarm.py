"""Raising and clearing the mailbox alarm when no queued e-mail is being sent. The rule is in ``domain/blame.py``."""

from services.notifications.mail.outbound import Mailer
from services.notifications.mail.store.mailbox import changing_health
from services.notifications.mail.store.refused_texts import changing_texts
from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.kernel.mailbox import MailboxFault


async def record_sign_in_result(tx: Transaction, fault: MailboxFault | None) -> None:
    """Record the result of sending a sign-in code. ``fault`` is None if the mail server accepted it."""
    async with changing_texts(tx) as health:
        health.mailbox.record_sign_in(fault, tx.now)
        if fault is None:
            health.record_acceptance(started_at=tx.now, now=tx.now)


async def watch_mailbox(database: Database, mailer: Mailer, sender: str) -> int:
    """Raise the alarm after an hour without an accepted e-mail, or clear it if a login shows that the outage is over.

    Always return 0, as a timer's item count.
    """
    async with database.begin() as tx, changing_health(tx) as health:
        health.review(tx.now)

    if health.alarm is None or not health.alarm.ends_with_login(tx.now):
        return 0

    if await mailer.accepts_sender(sender):
        async with database.begin() as tx, changing_health(tx) as health:
            # An e-mail may have failed at a later step meanwhile.
            if health.alarm is not None and health.alarm.ends_with_login(tx.now):
                health.alarm = None
    return 0

"""The circuit breaker for outgoing e-mail (RFC 5321, section 4.5.4.1) and the related mailbox alarm.

The breaker opens when the association's own mail server rejects a notice. One e-mail at a time then probes the server
while the others wait. The state is stored in the database, so all processes share it. A failed sign-in e-mail only
raises the alarm, because anyone can submit an address on the sign-in page.
"""

from dataclasses import replace

from services.notifications.mail.outbound import Mailer
from services.notifications.mail.store import mailbox
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.kernel.mailbox import LIMITS_END_WITHIN, REJECTED_RECIPIENTS_THRESHOLD, MailboxFault
from shared.logs import get_logger

log = get_logger(__name__)


async def update_breaker(
    database: Database, answer: AttemptResponse, recipient: str
) -> AttemptResponse:
    """Open or close the circuit breaker according to the result of a send attempt, and return the result.

    If the server has rejected e-mails to too many different recipients, the returned result is marked as a mailbox
    failure.
    """
    try:
        async with database.begin() as tx:
            return await _update_breaker(tx, answer, recipient)
    except Exception as error:  # a delivered e-mail must still be recorded as delivered
        log.warning("mailbox_state_not_saved", fault=type(error).__name__)
        return answer


async def _update_breaker(
    tx: Transaction, answer: AttemptResponse, recipient: str
) -> AttemptResponse:
    if answer.outcome is AttemptOutcome.DELIVERED:
        await mailbox.record_mailbox_status(tx, None)
    is_unexplained = answer.is_after_data and not (answer.mailbox_fault or answer.is_missing)
    is_many = (
        is_unexplained
        and await mailbox.record_content_rejection(tx, recipient) >= REJECTED_RECIPIENTS_THRESHOLD
    )
    if is_many:
        answer = replace(answer, mailbox_fault=MailboxFault.SENDER)
    if answer.mailbox_fault:
        await mailbox.record_mailbox_status(tx, answer.mailbox_fault)
        await mailbox.open_breaker(tx, refuses_content=is_many)
    return answer


async def watch_mailbox(database: Database, mailer: Mailer, sender: str) -> int:
    """Clear the mailbox alarm if the mail server accepts our login again. Always return 0, as a timer's item count.

    A sending limit only shows when a complete e-mail is sent, so that alarm lasts a day. An alarm for rejected content
    lasts until an e-mail is delivered.
    """
    async with database.read() as db:
        known = await mailbox.find_mailbox_failure(db)
    if known is None or known.refuses_content:
        return 0
    is_limited = known.fault == MailboxFault.LIMIT and known.age < LIMITS_END_WITHIN
    if not is_limited and await mailer.accepts_sender(sender):
        async with database.begin() as tx:
            await mailbox.clear_alarm(tx)
    return 0

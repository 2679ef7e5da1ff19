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
    database: Database, response: AttemptResponse, recipient: str
) -> AttemptResponse:
    """Open or close the circuit breaker according to the result of a send attempt, and return the result.

    If the server has rejected e-mails to too many different recipients, the returned result is marked as a mailbox
    failure.
    """
    try:
        async with database.begin() as tx:
            return await _update_breaker(tx, response, recipient)
    except Exception as error:  # a delivered e-mail must still be recorded as delivered
        log.warning("mailbox_state_not_saved", fault=type(error).__name__)
        return response


async def _update_breaker(
    tx: Transaction, response: AttemptResponse, recipient: str
) -> AttemptResponse:
    """Resume sending (close the circuit breaker) after a delivered e-mail, or pause it and raise an alarm if our own
    mail account failed. Return ``response``, with ``mailbox_fault`` set in that case.

    Unexplained rejections of the content count as such a failure once they affect enough different recipients.
    """
    if response.outcome is AttemptOutcome.DELIVERED:
        await mailbox.record_mailbox_status(tx, None)

    # The server rejected the message itself (``is_after_data``), and not for an unknown address (``is_missing``).
    is_unexplained = response.is_after_data and not (response.mailbox_fault or response.is_missing)
    refuses_content = False
    if is_unexplained:
        rejected_recipients = await mailbox.record_content_rejection(tx, recipient)
        refuses_content = rejected_recipients >= REJECTED_RECIPIENTS_THRESHOLD
    if refuses_content:
        response = replace(response, mailbox_fault=MailboxFault.SENDER)

    if response.mailbox_fault:
        await mailbox.record_mailbox_status(tx, response.mailbox_fault)
        await mailbox.open_breaker(tx, refuses_content=refuses_content)
    return response


async def watch_mailbox(database: Database, mailer: Mailer, sender: str) -> int:
    """Clear the mailbox alarm if the mail server accepts our login again. Always return 0, as a timer's item count.

    A sending limit only shows when a complete e-mail is sent, so that alarm lasts a day. An alarm for rejected content
    lasts until an e-mail is delivered.
    """
    async with database.read() as db:
        failure = await mailbox.find_mailbox_failure(db)
    if failure is None or failure.refuses_content:
        return 0

    is_limited = failure.fault == MailboxFault.LIMIT and failure.age < LIMITS_END_WITHIN
    if not is_limited and await mailer.accepts_sender(sender):
        async with database.begin() as tx:
            await mailbox.clear_alarm(tx)
    return 0

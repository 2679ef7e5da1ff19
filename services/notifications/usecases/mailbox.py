"""Finds out that the association's own mailbox works again, also while nobody has anything to send."""

from services.notifications.outbound.mail import Mailer
from services.notifications.store.mailbox import find_fault, note_fault
from shared.db.work import Database
from shared.kernel.mailbox import LIMITS_END_WITHIN, MailboxFault


async def watch_mailbox(database: Database, mailer: Mailer, sender: str) -> int:
    """End the alarm if the server lets us sign in. A limit can show only with a whole e-mail, so that alarm lasts a day. Returns 0."""
    async with database.read() as reading:
        known = await find_fault(reading)
    if known is None or (known.fault == MailboxFault.LIMIT and known.age < LIMITS_END_WITHIN):
        return 0
    if await mailer.lets_in(sender):
        async with database.begin() as work:
            await note_fault(work, None)
    return 0

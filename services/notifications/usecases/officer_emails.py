"""Tell officers by e-mail, on the morning of a working day, that something waits for them."""

from datetime import datetime, timedelta

from services.notifications.store import letters, officer_emails
from services.notifications.usecases.letters import HOME, write_at_once
from services.notifications.wording.templates import OFFICER_EMAIL, email_parts
from shared.db.rulebooks import rulebook_in_force
from shared.db.work import Work
from shared.kernel.actor import Actor
from shared.kernel.ids import new_id
from shared.kernel.terms import start_of

AFTER_NOTICES = timedelta(minutes=15)
"""So much later than offices open, because the notices of the morning come first."""


async def write_to(work: Work, actor: Actor, address: str) -> None:
    """Write to an officer at ``address``, from the next working morning on."""
    await officer_emails.set_address(work, actor, address, await _next_morning(work))


async def _next_morning(work: Work) -> datetime:
    rulebook = await rulebook_in_force(work)
    tomorrow = start_of(work.today + timedelta(days=1), work.zone)
    return rulebook.office_time(tomorrow, work.zone) + AFTER_NOTICES


async def write_to_officers(work: Work) -> int:
    """Write to the officers for whom it is time, if they have news. Returns the number of those that were looked at."""
    due = await officer_emails.lock_due(work)
    for row in due:
        if row.has_news:
            await letters.forget_mornings(work, row.subject)  # they all say the same
            texts = email_parts(OFFICER_EMAIL, work.zone, {})
            await write_at_once(work, new_id("ltr"), row.address, texts, HOME, officer=row.subject)
        await officer_emails.note_looked(
            work, row.subject, await _next_morning(work), told=row.has_news
        )
    return len(due)
